package scripts.lib.checks.reported;

import org.apache.kafka.common.header.Headers;

/** The parts of a record that can contain its ID. The key and the value may be null. */
record RecordContent(byte[] key, byte[] value, Headers headers) {}
