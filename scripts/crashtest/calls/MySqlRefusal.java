package scripts.crashtest.calls;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Imitates a deadlock in MySQL or MariaDB, which rolls back the whole transaction. The server gets a ROLLBACK, and
 * raises the error itself in place of the statement. MariaDB does both in one statement, so earlier responses may still
 * be on their way. MySQL needs two statements, and the response to the first one is hidden.
 */
final class MySqlRefusal extends Refusal {
    private static final int HEADER_BYTES = 4;

    private static final String RAISE = "SIGNAL SQLSTATE '40001' SET MYSQL_ERRNO = 1213,"
            + " MESSAGE_TEXT = 'Deadlock found when trying to get lock; try restarting transaction'";

    private static final String ROLL_BACK_AND_RAISE = "BEGIN NOT ATOMIC ROLLBACK; " + RAISE + "; END";

    private final StreamBuffer responses = new StreamBuffer();

    private MySqlRefusal(String substitute, boolean hidesResponse) {
        super(substitute);
        isOver = !hidesResponse;
    }

    /**
     * Returns nothing unless the first statement in the bytes is whole, and can meet a deadlock.
     *
     * @param queryPrefix precedes the text of a query on this connection
     * @param requestsOf returns the statements that the body of a packet executes
     */
    static Optional<Refusal> of(
            String bytes, String queryPrefix, boolean isMariaDb, Function<String, List<Request>> requestsOf) {
        for (int start = 0; start + HEADER_BYTES < bytes.length(); ) {
            int end = start + HEADER_BYTES + (int) StreamBuffer.littleEndian(bytes, start, 3);
            if (end > bytes.length() || end == start + HEADER_BYTES) {
                break;
            }

            List<Request> statements = requestsOf.apply(bytes.substring(start + HEADER_BYTES, end));
            if (statements.stream().anyMatch(Request::canMeetDeadlock)) {
                String rollback = isMariaDb ? "" : packet(queryPrefix + "ROLLBACK");
                String raise = packet(queryPrefix + (isMariaDb ? ROLL_BACK_AND_RAISE : RAISE));
                String substitute = rollback + bytes.substring(0, start) + raise + bytes.substring(end);
                return Optional.of(new MySqlRefusal(substitute, !isMariaDb));
            }
            if (!statements.isEmpty()) {
                break;
            }
            start = end;
        }
        return Optional.empty();
    }

    private static String packet(String shortBody) {
        return (char) shortBody.length() + "\0\0\0" + shortBody;
    }

    @Override
    Output onResponse(String bytes) {
        responses.add(bytes);
        isOver = responses
                .takeMessage(HEADER_BYTES, header -> StreamBuffer.littleEndian(header, 0, 3), Integer.MAX_VALUE)
                .isPresent();
        return new Output("", isOver ? responses.takeAll() : "");
    }
}
