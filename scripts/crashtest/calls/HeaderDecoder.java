//DEPS org.apache.httpcomponents.core5:httpcore5-h2:5.5.1

package scripts.crashtest.calls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http2.hpack.HPackDecoder;
import org.apache.hc.core5.http2.hpack.HPackException;

/** Decodes the compressed request headers of one HTTP/2 connection. */
final class HeaderDecoder {
    /**
     * A server may allow more than the default of 4 KB. It does no harm to keep entries that the client has evicted.
     */
    private static final int MAX_TABLE_BYTES = 16 << 20;

    private final HPackDecoder decoder = new HPackDecoder(MAX_TABLE_BYTES, ISO_8859_1);
    private boolean hasLostTrack;

    /** Returns no headers for a malformed block, and for all later ones, because they may refer to it. */
    Map<String, String> decode(String block) {
        Map<String, String> headers = new LinkedHashMap<>();
        try {
            for (Header header : decoder.decodeHeaders(ISO_8859_1.encode(block))) {
                headers.put(header.getName(), header.getValue() == null ? "" : header.getValue());
            }
        } catch (HPackException | IllegalArgumentException malformed) {
            hasLostTrack = true;
        }
        return hasLostTrack ? Map.of() : headers;
    }
}
