package scripts.lib.crashtest.calls;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Imitates a deadlock in MySQL or MariaDB, which rolls back the whole transaction. The server gets a ROLLBACK, whose
 * response is hidden, and raises the error itself in place of the statement.
 */
final class MySqlRefusal implements Refusal {
    private static final int HEADER_BYTES = 4;

    private static final String RAISE = "SIGNAL SQLSTATE '40001' SET MYSQL_ERRNO = 1213,"
            + " MESSAGE_TEXT = 'Deadlock found when trying to get lock; try restarting transaction'";

    private final String substitute;
    private final StreamBuffer responses = new StreamBuffer();
    private boolean isOver;

    private MySqlRefusal(String substitute) {
        this.substitute = substitute;
    }

    /**
     * Returns nothing unless the first statement in the bytes is whole, and can meet a deadlock.
     *
     * @param queryPrefix precedes the text of a query on this connection
     * @param requestsOf returns the statements that the body of a packet executes
     */
    static Optional<Refusal> of(String bytes, String queryPrefix, Function<String, List<Request>> requestsOf) {
        for (int start = 0; start + HEADER_BYTES < bytes.length(); ) {
            int end = start + HEADER_BYTES + (int) StreamBuffer.littleEndian(bytes, start, 3);
            if (end > bytes.length() || end == start + HEADER_BYTES) {
                break;
            }

            List<Request> statements = requestsOf.apply(bytes.substring(start + HEADER_BYTES, end));
            if (statements.stream().anyMatch(Request::canMeetDeadlock)) {
                return Optional.of(new MySqlRefusal(packet(queryPrefix + "ROLLBACK")
                        + bytes.substring(0, start)
                        + packet(queryPrefix + RAISE)
                        + bytes.substring(end)));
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
    public Output start() {
        return new Output(substitute, "");
    }

    @Override
    public Output onResponse(String bytes) {
        responses.add(bytes);
        isOver = responses
                .takeMessage(HEADER_BYTES, header -> StreamBuffer.littleEndian(header, 0, 3), Integer.MAX_VALUE)
                .isPresent();
        return new Output("", isOver ? responses.takeAll() : "");
    }

    @Override
    public boolean isOver() {
        return isOver;
    }
}
