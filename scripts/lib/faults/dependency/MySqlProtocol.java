package scripts.lib.faults.dependency;

import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Labels the text queries and the prepared statements of the protocol of MySQL and MariaDB. */
final class MySqlProtocol implements Protocol {
    /** A packet starts with a length of three bytes, and with a sequence number that is 0 for a command. */
    private static final int HEADER_BYTES = 4;

    private static final int LENGTH_MASK = 0xffffff;
    private static final char PROTOCOL_VERSION = 10;
    private static final int TLS_FLAG = 0x800;
    private static final int COMPRESSION_FLAG = 0x20;

    private static final char QUERY = 0x03;
    private static final char PREPARE = 0x16;
    private static final char EXECUTE = 0x17;
    private static final char EXECUTE_BATCH = 0xfa;

    private final MessageFramer framer =
            new MessageFramer(HEADER_BYTES, header -> HEADER_BYTES + (intAt(header, 0) & LENGTH_MASK));
    private final Map<Integer, Optional<String>> preparedLabels = new HashMap<>();

    /** MariaDB's clients can execute the latest statement before they know its ID. */
    private Optional<String> latestPrepared = Optional.of(UNKNOWN);

    private boolean awaitsStatementId;
    private boolean hasLoggedIn;
    private boolean isUnreadable;

    static boolean isGreeting(String bytes) {
        return bytes.length() > HEADER_BYTES
                && bytes.charAt(HEADER_BYTES - 1) == 0
                && bytes.charAt(HEADER_BYTES) == PROTOCOL_VERSION;
    }

    private static int intAt(String bytes, int position) {
        return bytes.length() < position + Integer.BYTES
                ? 0
                : MessageFramer.toBuffer(bytes.substring(position, position + Integer.BYTES))
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .getInt();
    }

    @Override
    public Optional<String> onRequest(String bytes) {
        if (!hasLoggedIn) {
            hasLoggedIn = true;
            isUnreadable = (intAt(bytes, HEADER_BYTES) & (TLS_FLAG | COMPRESSION_FLAG)) != 0;
            if (isUnreadable) {
                return Optional.empty();
            }
        }
        return isUnreadable
                ? Protocol.labelUnknown(bytes)
                : SqlLabels.ofPipeline(
                        framer.read(bytes).stream().map(this::label).toList());
    }

    private Optional<String> label(String packet) {
        if (packet.length() == HEADER_BYTES || packet.charAt(HEADER_BYTES - 1) != 0) {
            return Optional.empty();
        }

        String argument = packet.substring(HEADER_BYTES + 1);
        return switch (packet.charAt(HEADER_BYTES)) {
            case QUERY -> labelQuery(argument);
            case PREPARE -> {
                latestPrepared = SqlLabels.of(argument);
                awaitsStatementId = true;
                yield Optional.empty();
            }
            case EXECUTE, EXECUTE_BATCH -> preparedLabels.getOrDefault(intAt(argument, 0), latestPrepared);
            default -> Optional.empty();
        };
    }

    /** A newer client starts with the number of its query attributes, whose values must not be read as SQL. */
    private static Optional<String> labelQuery(String argument) {
        boolean hasAttributes = argument.length() > 1 && argument.charAt(0) != 0 && argument.charAt(1) == 1;
        return hasAttributes ? Optional.of(UNKNOWN) : SqlLabels.of(argument);
    }

    @Override
    public void onResponse(String bytes) {
        if (awaitsStatementId) {
            awaitsStatementId = false;
            preparedLabels.put(intAt(bytes, HEADER_BYTES + 1), latestPrepared);
        }
    }
}
