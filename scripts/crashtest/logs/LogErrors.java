package scripts.crashtest.logs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the errors in plain logs, in JSON logs, and in the stack traces of Java, Python and Node.js. */
public final class LogErrors {
    /** An error that occurs several times. The example is its first occurrence. */
    public record Frequency(LogError example, int count) {}

    private static final int MAX_LINE_LENGTH = 2_000;

    private static final Pattern EXCEPTION =
            Pattern.compile("(?:Exception in thread \"[^\"]*\" |(?<cause>Caused by: )| {6})?"
                    + "(?<text>(?:[\\w$]++\\.)*+[\\w$]*(?:Exception|Error|Throwable)(?: \\[\\w+])?(?::.*)?|panic: .*)");

    private static final String LEVEL_NAME = "(?:ERR(?:OR)?|FATAL|FTL|SEVERE|CRIT(?:ICAL)?|^FAIL(?=:)"
            + "|(?<warning>WARN(?:ING)?|WRN)|(?<harmless>INFO?|DEBUG|DBU?G))";

    /** A level is in capitals, in brackets, after "level=", or first on its line. librdkafka's is a number. */
    private static final Pattern LEVEL = Pattern.compile("(?<![\\w.=\"-])(?<word>[Ee]rror|[Ff]atal):"
            + "|\\b(?:(?=[A-Z]+\\b)|(?<=\\[)(?=\\w+ *])|(?<=level=)|^(?=\\w+:))(?i:" + LEVEL_NAME + ")\\b"
            + "|^%[0-3]\\|[\\d.]+\\|");

    /** .NET prints the message on the line after this heading, and indents it and any exception by six spaces. */
    private static final Pattern HEADING = Pattern.compile("(?:fail|crit|warn): \\S+\\[\\d+]");

    /** Python draws this margin beside a group of exceptions. The group's first member counts as its cause. */
    private static final Pattern GROUP_MARGIN = Pattern.compile("^ {2,}(?:\\| ?|\\+ |\\+-.*)");

    /** Matches the punctuation after a level, and the process, the thread and the logger in Spring Boot's format. */
    private static final String MESSAGE_PREFIX = "^[\\s:|\\]-]*(\\d+ --- .*? : )?";

    private static final int MAX_LEVEL_POSITION = 120;
    private static final Pattern FRAME = Pattern.compile("\\s+(at |\\.\\.\\. \\d+ |File \"|Suppressed: ).*");
    private static final Pattern PYTHON_CHAIN =
            Pattern.compile("During handling of the above exception.*|The above exception was the direct cause.*");

    private final List<LogError> errors = new ArrayList<>();

    /** Is true while further lines may still describe the latest error. */
    private boolean isOpen;

    private boolean hasException;
    private boolean isInTraceback;
    private boolean isChained;
    private boolean isGroup;
    private boolean awaitsDescription;

    private LogErrors() {}

    public static List<LogError> in(Stream<String> lines) {
        LogErrors parser = new LogErrors();
        lines.forEach(line -> JsonLogLine.toPlainLines(line).forEach(parser::add));
        return parser.errors;
    }

    /** Returns the most frequent kind first. Warnings count only if there is no error. */
    public static List<Frequency> byFrequency(List<LogError> errors) {
        boolean hasError = errors.stream().anyMatch(error -> !error.isWarning());
        Map<String, Frequency> byKind = new LinkedHashMap<>();
        errors.stream()
                .filter(error -> !hasError || !error.isWarning())
                .forEach(error -> byKind.merge(
                        error.kind(),
                        new Frequency(error, 1),
                        (known, further) -> new Frequency(known.example, known.count + 1)));
        return byKind.values().stream()
                .sorted(Comparator.comparing(Frequency::count).reversed())
                .toList();
    }

    static boolean isFrame(String line) {
        return FRAME.matcher(line).matches();
    }

    private void add(String wholeLine) {
        String line = wholeLine.substring(0, Math.min(wholeLine.length(), MAX_LINE_LENGTH));
        line = GROUP_MARGIN.matcher(line).replaceFirst("");
        if (line.isBlank() || isFrame(line) || (isInTraceback && line.startsWith(" "))) {
            return;
        }

        Matcher exception = EXCEPTION.matcher(line);
        if (isInTraceback) {
            isInTraceback = false;
            // In a chain, Python prints the root cause first.
            if (!isChained) {
                addException(line, false);
            }
            isChained = false;
        } else if (line.endsWith("Traceback (most recent call last):")) {
            isInTraceback = true;
        } else if (PYTHON_CHAIN.matcher(line).matches()) {
            isChained = hasException;
        } else if (exception.matches()) {
            addException(exception.group("text"), exception.group("cause") != null);
        } else {
            addText(line);
        }
    }

    private void addException(String message, boolean isCause) {
        boolean continuesLatest = isCause ? hasException : isOpen && (!hasException || isGroup);
        isGroup = message.contains(" sub-exception");
        String context = continuesLatest ? errors.removeLast().context() + "\n" : "";
        errors.add(new LogError(message.strip(), context + message, false));
        isOpen = true;
        hasException = true;
    }

    /** Spring Boot explains a failed start under a banner, instead of printing a stack trace. */
    private void addText(String line) {
        Matcher level = LEVEL.matcher(line);
        if (awaitsDescription) {
            awaitsDescription = false;
            errors.removeLast();
            String message = "The application failed to start: " + line.strip();
            errors.add(new LogError(message, message, false));
        } else if (line.equals("Description:") && !errors.isEmpty()) {
            awaitsDescription = true;
        } else if (isOpen && HEADING.matcher(errors.getLast().context()).matches()) {
            LogError heading = errors.removeLast();
            errors.add(new LogError(line.strip(), heading.context() + line, heading.isWarning()));
        } else if (level.find()
                && level.start() < MAX_LEVEL_POSITION
                && level.group("harmless") == null
                && !line.startsWith("Fatal Python error")) {
            String message = line.substring(level.end()).replaceFirst(MESSAGE_PREFIX, "");
            errors.add(new LogError(
                    message.isBlank() || level.group("word") != null ? line : message.strip(),
                    line,
                    level.group("warning") != null));
            isOpen = true;
            hasException = false;
        } else {
            isOpen = false;
        }
    }
}
