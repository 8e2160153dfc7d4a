package scripts.lib.checks.reported;

import org.apache.kafka.common.header.Headers;

/** The parts of a record that can contain its ID. The key and the value may be null. */
final class RecordContent {
    final byte[] key;
    final byte[] value;
    final Headers headers;

    RecordContent(byte[] key, byte[] value, Headers headers) {
        this.key = key;
        this.value = value;
        this.headers = headers;
    }
}
