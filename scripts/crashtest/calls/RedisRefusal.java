package scripts.crashtest.calls;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers one command as Redis does while it loads its data. The server gets an unknown command instead, and its error
 * is reworded. That keeps the order in a pipeline, and dooms an open MULTI as the real error does.
 */
final class RedisRefusal extends Refusal {
    private static final String NAME = "crashtestrefusal";
    private static final String COMMAND = "*1\r\n$" + NAME.length() + "\r\n" + NAME + "\r\n";
    private static final String LOADING = "-LOADING Redis is loading the dataset in memory\r\n";

    private static final Pattern UNKNOWN_COMMAND = Pattern.compile("(?i)-[A-Z]+ [^\r\n]*" + NAME + "[^\r\n]*\r\n");
    private static final Pattern ARRAY = Pattern.compile("\\*(\\d{1,9})\r\n");
    private static final Pattern STRING = Pattern.compile("\\$(\\d{1,9})\r\n");

    /** Redis accepts some of these while it loads, and the others fail only because of an earlier command. */
    private static final Pattern TRANSACTION = Pattern.compile("(?i)MULTI|EXEC|DISCARD|WATCH|UNWATCH");

    private RedisRefusal(String substitute) {
        super(substitute);
    }

    /** Returns nothing unless the bytes contain a whole command that uses the data. */
    static Optional<Refusal> of(String bytes, Predicate<String> isHousekeeping) {
        Matcher array = ARRAY.matcher(bytes);
        Matcher string = STRING.matcher(bytes);
        for (int start = 0; array.region(start, bytes.length()).lookingAt(); ) {
            int end = array.end();
            String name = "";
            for (int argument = 0; argument < Integer.parseInt(array.group(1)); argument++) {
                if (!string.region(end, bytes.length()).lookingAt()) {
                    return Optional.empty();
                }

                end = string.end() + Integer.parseInt(string.group(1)) + "\r\n".length();
                if (end > bytes.length()) {
                    return Optional.empty();
                }
                name += argument < 2 ? " " + bytes.substring(string.end(), end - "\r\n".length()) : "";
            }

            String command = name.strip();
            if (!isHousekeeping.test(command)
                    && !TRANSACTION.matcher(command.split(" ", 2)[0]).matches()) {
                return Optional.of(new RedisRefusal(bytes.substring(0, start) + COMMAND + bytes.substring(end)));
            }
            start = end;
        }
        return Optional.empty();
    }

    @Override
    Output onResponse(String bytes) {
        Matcher error = UNKNOWN_COMMAND.matcher(bytes);
        isOver = error.find();
        return new Output("", isOver ? error.replaceFirst(LOADING) : bytes);
    }
}
