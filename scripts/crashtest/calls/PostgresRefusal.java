package scripts.crashtest.calls;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes PostgreSQL itself report a deadlock, so that the transaction is in the state that a real one leaves.
 *
 * <p>In the extended protocol, the server skips everything from a failed Execute to the next Sync. A simple query
 * stands in for those messages. The Sync stays, because the Parse or the Bind may fail first.
 */
final class PostgresRefusal extends Refusal {
    private static final int HEADER_BYTES = 5;

    private static final String RAISE =
            "DO $$ BEGIN RAISE EXCEPTION 'deadlock detected' USING ERRCODE = '40P01'; END $$";

    /** A failed COMMIT ends the transaction. The client must not see the ROLLBACK that imitates this. */
    private static final String ROLLBACK_RESPONSE = message('C', "ROLLBACK");

    /** The server sends this after the query and after the Sync, but the client expects it only once. */
    private static final Pattern READY = Pattern.compile("Z\\x00\\x00\\x00\\x05[ITE]");

    // These are the severity of any error, and a part of the context of the injected one.
    private static final String ANY_ERROR = "\0VERROR\0";
    private static final String OWN_ERROR = "inline_code_block";

    private final boolean isExtended;
    private boolean hasFailed;
    private boolean hidesReady;

    private PostgresRefusal(String substitute, boolean isExtended) {
        super(substitute);
        this.isExtended = isExtended;
    }

    /**
     * Returns nothing unless the bytes contain a whole statement that can meet a deadlock.
     *
     * @param requestsOf reads each Query, Parse and Bind message, and returns the statements that it runs
     */
    static Optional<Refusal> of(String bytes, Function<String, List<Request>> requestsOf) {
        List<Request> bound = List.of();
        int replacedStart = -1;
        for (int start = 0; start + HEADER_BYTES <= bytes.length(); ) {
            long end = start + 1 + Math.max(Integer.BYTES, StreamBuffer.bigEndian(bytes, start + 1, Integer.BYTES));
            if (end > bytes.length()) {
                break;
            }

            char type = bytes.charAt(start);
            if (replacedStart < 0) {
                bound = "QPB".indexOf(type) >= 0 ? requestsOf.apply(bytes.substring(start, (int) end)) : bound;
                boolean runsStatement = type == 'Q' || type == 'E';
                replacedStart = runsStatement && bound.stream().anyMatch(Request::canMeetDeadlock) ? start : -1;
            }
            if (replacedStart >= 0 && (type == 'Q' || type == 'S')) {
                String rest = bytes.substring(type == 'S' ? start : (int) end);
                return Optional.of(new PostgresRefusal(
                        bytes.substring(0, replacedStart) + message('Q', failing(bound)) + rest, type == 'S'));
            }
            start = (int) end;
        }
        return Optional.empty();
    }

    private static String failing(List<Request> statements) {
        return switch (statements.get(0).label()) {
            case CallName.BEGIN -> "BEGIN; " + RAISE;
            case "COMMIT", "END" -> "ROLLBACK; " + RAISE;
            default -> RAISE;
        };
    }

    private static String message(char type, String text) {
        int length = Integer.BYTES + text.length() + 1;
        return type + "\0\0" + (char) (length >> Byte.SIZE) + (char) (length & 0xff) + text + "\0";
    }

    @Override
    Output onResponse(String bytes) {
        String visible = hasFailed ? bytes : bytes.replace(ROLLBACK_RESPONSE, "");
        int error = hasFailed ? 0 : visible.indexOf(ANY_ERROR);
        if (!hasFailed && error >= 0) {
            hasFailed = true;
            hidesReady = isExtended && visible.contains(OWN_ERROR);
        }

        Matcher ready = READY.matcher(visible);
        if (hidesReady && ready.find(error)) {
            hidesReady = false;
            visible = visible.substring(0, ready.start()) + visible.substring(ready.end());
        }
        isOver = hasFailed && !hidesReady;
        return new Output("", visible);
    }
}
