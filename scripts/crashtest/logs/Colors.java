package scripts.crashtest.logs;

import java.util.regex.Pattern;

/** Removes the escape sequences with which a program colors its log. */
public final class Colors {
    private static final Pattern SEQUENCE = Pattern.compile("\033\\[[\\d;]*m");

    private Colors() {}

    public static String remove(String line) {
        return SEQUENCE.matcher(line).replaceAll("");
    }
}
