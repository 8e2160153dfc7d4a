package scripts.lib.faults.dependency;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Labels the simple and the prepared statements of PostgreSQL's protocol. */
final class PostgresProtocol implements Protocol {
    private static final int STARTUP_HEADER_BYTES = 8;
    private static final int MAJOR_VERSION = 3;

    /** A request for TLS or for GSSAPI encryption has this in place of the major version. */
    private static final int NEGOTIATION = 1234;

    /** A message starts with its type, and with a length that doesn't count the type. */
    private static final int HEADER_BYTES = 5;

    private final MessageFramer framer = new MessageFramer(
            HEADER_BYTES, header -> 1L + MessageFramer.toBuffer(header).getInt(1));
    private final Map<String, Optional<String>> preparedLabels = new HashMap<>();
    private boolean hasStarted;
    private boolean isEncrypted;

    static boolean isStartup(String bytes) {
        return bytes.length() >= STARTUP_HEADER_BYTES
                && MessageFramer.toBuffer(bytes).getInt() == bytes.length()
                && Set.of(MAJOR_VERSION, NEGOTIATION).contains(versionOf(bytes));
    }

    private static int versionOf(String startup) {
        return MessageFramer.toBuffer(startup).getShort(Integer.BYTES);
    }

    @Override
    public Optional<String> onRequest(String bytes) {
        if (!hasStarted && !isEncrypted && isStartup(bytes)) {
            hasStarted = versionOf(bytes) == MAJOR_VERSION;
            return Optional.empty();
        }

        isEncrypted |= !hasStarted;
        return isEncrypted
                ? Protocol.labelUnknown(bytes)
                : SqlLabels.ofPipeline(
                        framer.read(bytes).stream().map(this::label).toList());
    }

    private Optional<String> label(String message) {
        String[] fields = (message.substring(HEADER_BYTES) + "\0").split("\0", 3);
        return switch (message.charAt(0)) {
            case 'Q' -> SqlLabels.of(fields[0]);
            case 'P' -> {
                // Parsing a statement changes nothing. Only binding it makes the call.
                preparedLabels.put(fields[0], SqlLabels.of(fields[1]));
                yield Optional.empty();
            }
            case 'B' -> preparedLabels.getOrDefault(fields[1], Optional.of(UNKNOWN));
            default -> Optional.empty();
        };
    }
}
