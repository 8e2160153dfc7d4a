package scripts.crashtest.app.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The source of a program that the command names, such as app.py. Small programs keep their settings there. */
public record ScriptText(String place, String text) {
    /** Matches the names of the files that are read as scripts. */
    public static final Pattern NAME = Pattern.compile(".*\\.(java|kt|groovy|py|[cm]?[jt]s|rb|php|go|sh)");

    private static final Pattern COMMENT =
            Pattern.compile("(?ms)\"\"\".*?\"\"\"|'''.*?'''|^[ \\t]*/\\*.*?\\*/|(?<![^\\s])(?:#|//)[^\\n]*");

    /** A port may follow a string, as in connect("db", 5432). A colon after it makes it a key. */
    private static final Pattern LITERAL =
            Pattern.compile("([\"'`])(?<text>[^\"'`]*+)\\1(?:, *(?:port *[=:] *)?(?<port>\\d{2,5})\\b|(?<colon>:))?");

    /** Matches the name of a variable or an option. */
    private static final Pattern INPUT_NAME = Pattern.compile("(?<![\\w-])(?:[A-Z][A-Z\\d_]+|--[a-z][\\w-]*)\\b");

    /** Matches the code between such a name and its default value. */
    private static final Pattern BEFORE_DEFAULT =
            Pattern.compile("[\"']\\s*,\\s*|[\"'\\])]*\\s*(\\|\\||\\?\\?|\\?:|or)\\s*|.*default\\w*\\s*[=:(]\\s*");

    /** After any other code, such as a comma, the preceding word isn't the literal's name. */
    private static final Pattern NAMING_CODE = Pattern.compile(".*([=:(\\[]|[\"'],|\\|\\||\\?\\?|\\bor)\\s*");

    private static final int MAX_LINE_LENGTH = 500;

    /** A shell script consists of commands, which may set variables and options like the user's own command. */
    public Optional<String> commands() {
        return place.endsWith(".sh") ? Optional.of(code()) : Optional.empty();
    }

    /** Returns the names of the variables and the options that the code mentions. */
    Set<String> inputNames() {
        return INPUT_NAME.matcher(code()).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    /** Returns each string as a setting whose name is the code before it, unless it is a given input's default. */
    List<Setting> literals(Predicate<String> isGiven) {
        List<Setting> literals = new ArrayList<>();
        String call = "";
        for (String line :
                code().lines().filter(text -> text.length() <= MAX_LINE_LENGTH).toList()) {
            for (MatchResult literal : LITERAL.matcher(line).results().toList()) {
                String before = call + line.substring(0, literal.start());
                if (literal.group("colon") == null && !isDefault(before, isGiven)) {
                    String port = literal.group("port") == null ? "" : ":" + literal.group("port");
                    String name = NAMING_CODE.matcher(before).matches() ? before : before + " item";
                    literals.add(new Setting(name, literal.group("text") + port, Optional.empty(), place));
                }
            }

            // The arguments of a call may be on the following lines.
            boolean continues = line.endsWith(",") && !call.isEmpty() && call.length() < MAX_LINE_LENGTH;
            call = line.endsWith("(") || continues ? call + line : "";
        }
        return literals;
    }

    private static boolean isDefault(String before, Predicate<String> isGiven) {
        return INPUT_NAME
                .matcher(before)
                .results()
                .reduce((earlier, later) -> later)
                .filter(name -> isGiven.test(name.group()))
                .filter(name ->
                        BEFORE_DEFAULT.matcher(before.substring(name.end())).matches())
                .isPresent();
    }

    private String code() {
        return COMMENT.matcher(text).replaceAll("");
    }
}
