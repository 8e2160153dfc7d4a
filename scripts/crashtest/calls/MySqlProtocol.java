package scripts.crashtest.calls;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Labels the text queries and the prepared statements of the protocol of MySQL and MariaDB. */
final class MySqlProtocol extends Protocol {
    /** A packet starts with a length of three bytes, and with a sequence number that is 0 for a command. */
    private static final int HEADER_BYTES = 4;

    private static final int TLS_FLAG = 0x800;
    private static final int ZLIB_FLAG = 0x20;
    private static final int ZSTD_FLAG = 0x4000000;

    /** If both sides set this flag, each query starts with the number of its attributes. */
    private static final int ATTRIBUTES_FLAG = 0x8000000;

    /** In the greeting, the upper half of the flags follows the server's version after this many bytes. */
    private static final int UPPER_FLAGS_DISTANCE = 19;

    private static final char QUERY = 0x03;
    private static final char PREPARE = 0x16;
    private static final char EXECUTE = 0x17;
    private static final char SEND_PARAMETER = 0x18;
    private static final char CLOSE_STATEMENT = 0x19;
    private static final char EXECUTE_BATCH = 0xfa;

    /** These are QUIT, INIT_DB, STATISTICS, PING, CHANGE_USER, STMT_RESET, SET_OPTION and RESET_CONNECTION. */
    private static final Set<Integer> HOUSEKEEPING = Set.of(0x01, 0x02, 0x09, 0x0e, 0x11, 0x1a, 0x1b, 0x1f);

    /** MariaDB's clients can execute the latest statement with this ID, before they know the real one. */
    private static final long LATEST_STATEMENT = 0xffffffffL;

    // These are the sequence number and the first byte of a response.
    private static final String OK = "\1\0";
    private static final String FILE_REQUEST = "\1\u00fb";

    private static final List<Request> UNKNOWN = List.of(Request.UNKNOWN);

    private final Map<Long, List<Request>> preparedStatements = new HashMap<>();
    private Optional<List<Request>> statementWithoutId = Optional.empty();
    private long sharedFlags;
    private boolean isMariaDb;
    private boolean hasLoggedIn;
    private boolean awaitsResponse;
    private boolean isSendingFile;
    private boolean mayHaveUncommittedWork;

    @Override
    boolean readRequest(List<Request> found) {
        Optional<String> packet = fromClient.takeMessage(
                HEADER_BYTES, header -> StreamBuffer.littleEndian(header, 0, 3), SqlLabels.KEPT_BYTES);
        if (packet.isEmpty()) {
            return false;
        }

        // The other packets continue a login, or a command of 16 MB.
        String body = packet.get().substring(HEADER_BYTES);
        if (!hasLoggedIn) {
            logIn(StreamBuffer.littleEndian(body, 0, Integer.BYTES));
        } else if (isSendingFile) {
            isSendingFile = !body.isEmpty();
        } else if (packet.get().charAt(HEADER_BYTES - 1) == 0 && !body.isEmpty()) {
            readCommand(body.charAt(0), body.substring(1)).forEach(request -> report(request, found));
        }
        return true;
    }

    private void logIn(long flags) {
        hasLoggedIn = true;
        sharedFlags &= flags;
        if ((flags & TLS_FLAG) != 0) {
            switchTo(new TlsProtocol());
        } else if ((flags & (ZLIB_FLAG | ZSTD_FLAG)) != 0) {
            switchTo(new OpaqueProtocol());
        }
    }

    private List<Request> readCommand(char command, String argument) {
        boolean isFirstInPipeline = !awaitsResponse;
        awaitsResponse |= command != CLOSE_STATEMENT && command != SEND_PARAMETER;
        long statementId = StreamBuffer.littleEndian(argument, 0, Integer.BYTES);
        return switch (command) {
            case QUERY -> readQuery(argument);
            case PREPARE -> {
                List<Request> statement = SqlLabels.of(SqlDialect.MYSQL, argument);
                preparedStatements.put(LATEST_STATEMENT, statement);
                // Behind another command, the ID is somewhere in the responses, and the executions get no label.
                if (isFirstInPipeline) {
                    statementWithoutId = Optional.of(statement);
                }
                yield List.of();
            }
            case EXECUTE, EXECUTE_BATCH -> preparedStatements.getOrDefault(statementId, UNKNOWN);
            case CLOSE_STATEMENT -> {
                preparedStatements.remove(statementId);
                yield List.of();
            }
            case SEND_PARAMETER -> List.of();
            default -> HOUSEKEEPING.contains((int) command) ? List.of() : UNKNOWN;
        };
    }

    /** A newer client starts with the number of its query attributes, whose values must not be read as SQL. */
    private static List<Request> readQuery(String argument) {
        if (!argument.startsWith("\1", 1)) {
            return SqlLabels.of(SqlDialect.MYSQL, argument);
        }
        return argument.charAt(0) == 0 ? SqlLabels.of(SqlDialect.MYSQL, argument.substring(2)) : UNKNOWN;
    }

    /** Drivers and pools also enable autocommit after a login or a COMMIT, when that changes nothing. */
    private void report(Request request, List<Request> found) {
        if (mayHaveUncommittedWork || !request.label().equals(CallName.IMPLICIT_COMMIT)) {
            found.add(request);
        }
        mayHaveUncommittedWork = !CallName.endsTransaction(request.label());
    }

    /** MariaDB's driver executes a statement without waiting for its preparation, in a separate write. */
    @Override
    boolean isBetweenRequests() {
        return (isMariaDb || !awaitsResponse) && !isSendingFile;
    }

    @Override
    Optional<Refusal> planRefusal(String bytes) {
        String queryPrefix = QUERY + ((sharedFlags & ATTRIBUTES_FLAG) == 0 ? "" : "\0\1");
        return MySqlRefusal.of(bytes, queryPrefix, isMariaDb, body -> switch (body.charAt(0)) {
            case QUERY -> readQuery(body.substring(1));
            case EXECUTE, EXECUTE_BATCH ->
                preparedStatements.getOrDefault(StreamBuffer.littleEndian(body, 1, Integer.BYTES), UNKNOWN);
            default -> List.of();
        });
    }

    @Override
    boolean readResponse() {
        if (!hasLoggedIn) {
            String greeting = fromServer.peek(StreamBuffer.MAX_WAITING_BYTES);
            isMariaDb |= greeting.contains("MariaDB");
            int position = greeting.indexOf('\0', HEADER_BYTES) + UPPER_FLAGS_DISTANCE;
            sharedFlags = StreamBuffer.littleEndian(greeting, position, 2) << Short.SIZE;
        }
        if (!awaitsResponse) {
            return super.readResponse();
        }

        int idPosition = HEADER_BYTES + 1;
        String start = fromServer.peek(idPosition + Integer.BYTES);
        boolean isOk = start.startsWith(OK, HEADER_BYTES - 1);
        if (start.length() < idPosition + (isOk && statementWithoutId.isPresent() ? Integer.BYTES : 0)) {
            return false;
        }

        if (isOk && statementWithoutId.isPresent()) {
            preparedStatements.put(
                    StreamBuffer.littleEndian(start, idPosition, Integer.BYTES), statementWithoutId.get());
        }
        statementWithoutId = Optional.empty();
        awaitsResponse = false;
        isSendingFile = start.startsWith(FILE_REQUEST, HEADER_BYTES - 1);
        return super.readResponse() && !isSendingFile;
    }
}
