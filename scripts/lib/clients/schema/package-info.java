/** Converts between JSON and Avro or Protobuf, and serves and uses the API of a schema registry. */
package scripts.lib.clients.schema;
