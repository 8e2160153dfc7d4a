package scripts.lib.clients.schema;

/** The schema types, under the names that a registry uses. */
public enum SchemaFormat {
    AVRO,
    PROTOBUF,
    /** A record with a JSON Schema is JSON already, so it needs no codec. */
    JSON
}
