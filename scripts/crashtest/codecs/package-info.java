/** Encodes and decodes Avro and Protobuf. {@code CodecLibraries} compiles these classes when a run needs them. */
package scripts.crashtest.codecs;
