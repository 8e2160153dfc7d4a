package scripts.crashtest.app.config;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The source of a program that the command names, such as app.py. Small programs keep their settings there. */
public record ScriptText(String place, String text) {
    /** Matches the names of the files that are read as scripts. */
    public static final Pattern NAME = Pattern.compile(".*\\.(java|kt|groovy|py|[cm]?[jt]s|rb|php|go|sh)");

    private static final Pattern COMMENT =
            Pattern.compile("(?ms)\"\"\".*?\"\"\"|'''.*?'''|^[ \\t]*/\\*.*?\\*/|(?<![^\\s])(?:#|//)[^\\n]*");

    /** A port may follow a string, as in connect("db", 5432). A shell's assignment needs no quotes. */
    private static final Pattern LITERAL =
            Pattern.compile("([\"'`])([^\"'`]*+)\\1(?:, *(?:port *[=:] *)?(\\d{2,5})\\b)?|(?<=[A-Z]=)([^\\s\"'`(]++)");

    /** Matches the name of a variable or an option. */
    private static final Pattern INPUT_NAME = Pattern.compile("(?<![\\w-])(?:[A-Z][A-Z\\d_]+|--[a-z][\\w-]*)\\b");

    private static final int MAX_LINE_LENGTH = 500;

    /** Returns the names of the variables and the options that the code mentions. */
    Set<String> inputNames() {
        return lines().flatMap(ScriptText::inputNamesIn).collect(Collectors.toSet());
    }

    /**
     * Returns each literal as a setting, whose name is the code before it. A line that mentions a given variable or
     * option is left out, because its literal is only a default.
     */
    List<Setting> literals(Predicate<String> isGiven) {
        return lines().filter(line -> inputNamesIn(line).noneMatch(isGiven))
                .flatMap(line -> LITERAL.matcher(line).results().map(literal -> toSetting(line, literal)))
                .toList();
    }

    private Setting toSetting(String line, MatchResult literal) {
        String value = literal.group(2) == null ? literal.group(4) : literal.group(2);
        String port = literal.group(3) == null ? "" : ":" + literal.group(3);
        return new Setting(line.substring(0, literal.start()), value + port, Optional.empty(), place);
    }

    private Stream<String> lines() {
        return COMMENT.matcher(text).replaceAll("").lines().filter(line -> line.length() <= MAX_LINE_LENGTH);
    }

    private static Stream<String> inputNamesIn(String line) {
        return INPUT_NAME.matcher(line).results().map(MatchResult::group);
    }
}
