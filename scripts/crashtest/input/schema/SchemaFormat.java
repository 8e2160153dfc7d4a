package scripts.crashtest.input.schema;

/** The schema types, under the names that a registry uses. */
public enum SchemaFormat {
    AVRO,
    PROTOBUF,
    JSON
}
