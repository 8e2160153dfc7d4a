/** Encodes and decodes records with Avro, Protobuf and JSON Schema, and serves the built-in schema registry. */
package scripts.crashtest.input.schema;
