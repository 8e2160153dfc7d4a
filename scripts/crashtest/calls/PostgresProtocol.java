package scripts.crashtest.calls;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Labels the simple and the prepared statements of PostgreSQL's protocol. */
final class PostgresProtocol extends Protocol {
    /** A startup message begins with its length and the protocol's version. */
    private static final int STARTUP_HEADER_BYTES = 8;

    private static final int MAJOR_VERSION = 3;

    /** A request for encryption has this in place of the major version. */
    private static final int NEGOTIATION = 1234;

    /** Any other message starts with its type, and with a length that doesn't count the type. */
    private static final int HEADER_BYTES = 5;

    private static final Request COPY = Request.of("COPY", Set.of());
    private static final Request SYNC = Request.of("SYNC", Set.of());

    private final Map<String, List<Request>> preparedStatements = new HashMap<>();
    private boolean hasStarted;
    private boolean isCopying;

    /** The portal that was just bound. Its first execution belongs to the same request. */
    private Optional<String> boundPortal = Optional.empty();

    private boolean hasUnsyncedStatement;
    private boolean hasUnsyncedResponse;

    @Override
    boolean readRequest(List<Request> found) {
        if (!hasStarted) {
            return readStartup();
        }

        Optional<String> message = fromClient.takeMessage(
                HEADER_BYTES, header -> StreamBuffer.bigEndian(header, 1, 4) - Integer.BYTES, SqlLabels.KEPT_BYTES);
        if (message.isEmpty()) {
            return false;
        }

        for (Request request : read(message.get())) {
            isCopying = request.label().equals(COPY.label());
            found.add(request);
        }
        return true;
    }

    private boolean readStartup() {
        if (fromClient.size() < STARTUP_HEADER_BYTES) {
            return false;
        }

        String header = fromClient.peek(STARTUP_HEADER_BYTES);
        long version = StreamBuffer.bigEndian(header, Integer.BYTES, 2);
        if (!header.startsWith("\0\0") || (version != MAJOR_VERSION && version != NEGOTIATION)) {
            switchTo(new TlsProtocol());
            return true;
        }

        hasStarted = version == MAJOR_VERSION;
        fromClient.takeStart(Math.max(STARTUP_HEADER_BYTES, StreamBuffer.bigEndian(header, 0, 4)), 0);
        return true;
    }

    private static String[] fieldsOf(String message) {
        return (message.substring(HEADER_BYTES) + "\0").split("\0", 3);
    }

    private List<Request> read(String message) {
        String[] fields = fieldsOf(message);
        return switch (message.charAt(0)) {
            case 'Q', 'P' -> statementsOf(message.charAt(0), fields, preparedStatements);
            case 'B' -> bind(fields[0], statementsOf('B', fields, preparedStatements));
            case 'E' -> execute(fields[0]);
            case 'S' -> sync();
            case 'C' -> {
                if (fields[0].startsWith("S")) {
                    preparedStatements.remove(fields[0].substring(1));
                }
                yield List.of();
            }
            case 'd', 'c', 'f' -> List.of(COPY);
            // These are a password, Describe, Flush and Terminate.
            case 'p', 'D', 'H', 'X' -> List.of();
            default -> List.of(Request.UNKNOWN);
        };
    }

    /** Returns the statements that a Query, Bind or Parse message runs. */
    private static List<Request> statementsOf(char type, String[] fields, Map<String, List<Request>> prepared) {
        return switch (type) {
            case 'Q' -> SqlLabels.of(SqlDialect.POSTGRES, fields[0]);
            case 'B' -> prepared.getOrDefault(fields[1], List.of(Request.UNKNOWN));
            default -> {
                // Parsing a statement changes nothing. Only binding it makes the call.
                prepared.put(fields[0], SqlLabels.of(SqlDialect.POSTGRES, fields[1]));
                yield List.of();
            }
        };
    }

    private List<Request> bind(String portal, List<Request> requests) {
        boundPortal = Optional.of(portal);
        hasUnsyncedStatement |= !requests.isEmpty();
        return requests;
    }

    private List<Request> execute(String portal) {
        boolean isReported = boundPortal.equals(Optional.of(portal));
        boundPortal = Optional.empty();
        return isReported ? List.of() : List.of(Request.UNKNOWN);
    }

    /** Sync commits the statements before it, so it is a call if the client has first waited for their results. */
    private List<Request> sync() {
        boolean isSeparate = hasUnsyncedResponse;
        boundPortal = Optional.empty();
        hasUnsyncedStatement = false;
        hasUnsyncedResponse = false;
        return isSeparate ? List.of(SYNC) : List.of();
    }

    @Override
    Optional<Refusal> planRefusal(String bytes) {
        // A pipeline may define the unnamed statement several times.
        Map<String, List<Request>> statements = new HashMap<>(preparedStatements);
        return PostgresRefusal.of(bytes, message -> statementsOf(message.charAt(0), fieldsOf(message), statements));
    }

    @Override
    boolean readResponse() {
        hasUnsyncedResponse = hasUnsyncedStatement;
        boolean asksForRows = fromServer.takeAll().startsWith("G") && isCopying;
        return !asksForRows;
    }
}
