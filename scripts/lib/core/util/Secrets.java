package scripts.lib.core.util;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Masks the passwords and tokens in a user's commands, because people upload the files of a run. A secret is recognized
 * by its place: after a name such as "password", in a URL, or after an option of a well-known client.
 */
public final class Secrets {
    public static final String MASK = "***";

    /** A shorter value would match unrelated text, so it is masked only after its name. */
    private static final int MIN_SEARCHED_LENGTH = 4;

    /** A name such as PASSWORD_FILE says where a secret is, and its value isn't secret. */
    private static final String NAME = "(?:(?i:password|passwd|passphrase|secret|token|credentials?|(?:db|pg)pass|_key"
            + "|(?:api|access|private|account|secret)[.-]?key|(?<![a-z])(?:pass|pwd|pw|auth))|(?<=[a-z])(?:Pass|Pwd))"
            + "(?:\\d+|Value|[_.-][\\w.-]{1,40})?"
            + "(?<!(?i:file|path|dir|url|uri|endpoint|enabled|type|user|name|ms|topic|limit|serializer|field))";

    /** Such a value is a setting rather than a secret, and is common in other text. */
    private static final Pattern COMMON_VALUE = Pattern.compile("(?i)true|false|none|null|\\d{1,5}");

    private static final String QUOTED = "\\\\?\"(?<double>[^\"]*?)\\\\?\"|'(?<single>[^']*)'";
    private static final String VALUE = "(?:" + QUOTED + "|(?<plain>[^\\s'\";&]+))";
    private static final String SAME_COMMAND = "\\b[^|;&\\n]{0,300}?\\s";

    private static final List<Pattern> PLACES = Stream.of(
                    NAME + "(?:=| += +|: +(?!(?i:bearer|basic|token) ))" + VALUE,
                    NAME + "\\\\?[\"']\\s*:\\s*" + VALUE,
                    "(?<![\\w-])(?!--no-)--?[\\w.-]{0,60}?" + NAME + " +(?!-)" + VALUE,
                    "(?i:authorization|x-api-key|x-auth-token): *(?:(?i:bearer|basic|token) +)?+" + VALUE,
                    "://[^\\s/:@]*:(?:" + QUOTED + "|(?<plain>(?!\\d+/)[^\\s'\"]+))@",
                    "\\w:(?:" + QUOTED + "|(?<plain>[^\\s'\"]+))@tcp\\(",
                    "jdbc:oracle:\\w+:\\w+/(?:" + QUOTED + "|(?<plain>[^\\s@]+))@",
                    "\\bsqlcmd" + SAME_COMMAND + "-P *" + VALUE,
                    "\\b(?:mysql|mariadb)" + SAME_COMMAND + "-p" + VALUE,
                    "\\b(?:redis|valkey)-cli" + SAME_COMMAND + "-a +" + VALUE,
                    "\\b(?:mongosh|mongo|cqlsh|sshpass)" + "(?:" + SAME_COMMAND + ")-p +" + VALUE,
                    "\\bcurl" + SAME_COMMAND + "(?:-[a-zA-Z]*u|--user) *['\"]?[^\\s:]*:" + VALUE)
            .map(Pattern::compile)
            .toList();

    private static final Pattern SECRET_VARIABLE = Pattern.compile("(?!PWD$).*" + NAME);
    private static final Pattern SECRET_OPTION = Pattern.compile("(?!--no-)--?[\\w.-]*" + NAME);
    private static final Pattern SECRET_ASSIGNMENT = Pattern.compile("(?s)([\\w.=-]*?" + NAME + "=)(.+)");
    private static final Pattern SECRET_HEADER =
            Pattern.compile("((?:[\\w.-]*?" + NAME + "|(?i:[\\w-]*(?:authorization|cookie))) *: *)(.+)");
    private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
    private static final Pattern BEFORE_SHELL_LINE = Pattern.compile("-[a-z]*c|--[\\w-]*command|--setup|--companion");

    /** The longest values come first, so that a secret which contains another one is masked whole. */
    private final SortedSet<String> values =
            new TreeSet<>(Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    private Secrets() {}

    /** Collects the secrets in a command line, and in the environment that its programs inherit. */
    public static Secrets in(List<String> arguments, Map<String, String> environment) {
        Secrets secrets = new Secrets();
        maskArguments(arguments, secrets.values::add);
        environment.forEach((name, value) -> {
            if (SECRET_VARIABLE.matcher(name).matches()) {
                secrets.values.add(value);
            }
            maskPlaces(value, secrets.values::add);
        });

        List.copyOf(secrets.values).forEach(secrets::addUrlForms);
        secrets.values.removeIf(value -> value.length() < MIN_SEARCHED_LENGTH
                || COMMON_VALUE.matcher(value).matches());
        return secrets;
    }

    /** A program may log the decoded password of a URL, or a URL that it has built from a plain password. */
    private void addUrlForms(String value) {
        values.add(URLEncoder.encode(value, UTF_8));
        if (!INVALID_ESCAPE.matcher(value).find()) {
            values.add(URLDecoder.decode(value, UTF_8));
            values.add(URLDecoder.decode(value.replace("+", "%2B"), UTF_8));
        }
    }

    /** Masks the secrets in a shell command, or in a line that quotes one. */
    public static String mask(String line) {
        return maskPlaces(line, secret -> {});
    }

    /** Masks the secrets in the arguments of a command that doesn't go through a shell. */
    public static List<String> mask(List<String> arguments) {
        return maskArguments(arguments, secret -> {});
    }

    private static List<String> maskArguments(List<String> arguments, Consumer<String> found) {
        List<String> masked = new ArrayList<>();
        String previous = "";
        for (String argument : arguments) {
            boolean isWholeCommand = previous.equals("--") && masked.size() == arguments.size() - 1;
            boolean isShellLine =
                    isWholeCommand || BEFORE_SHELL_LINE.matcher(previous).matches();
            Matcher assignment = SECRET_ASSIGNMENT.matcher(argument);
            Matcher header = SECRET_HEADER.matcher(argument);

            String partlyMasked = maskPlaces(argument, found);
            if (SECRET_OPTION.matcher(previous).matches() && !argument.startsWith("-")) {
                found.accept(argument);
                masked.add(MASK);
            } else if (previous.equals("--input-header") && header.matches()) {
                Stream.of(header.group(2), header.group(2).replaceFirst("^\\S+?[ =]", ""))
                        .forEach(found);
                masked.add(header.group(1) + MASK);
            } else if (!isShellLine && assignment.matches()) {
                found.accept(assignment.group(2));
                masked.add(assignment.group(1) + MASK);
            } else {
                masked.add(partlyMasked);
            }
            previous = argument;
        }
        return masked;
    }

    private static String maskPlaces(String text, Consumer<String> found) {
        String masked = text;
        for (Pattern place : PLACES) {
            Matcher match = place.matcher(masked);
            StringBuilder result = new StringBuilder();
            int copiedUpTo = 0;
            while (match.find()) {
                String group = Stream.of("double", "single", "plain")
                        .filter(name -> match.group(name) != null)
                        .findFirst()
                        .orElseThrow();

                // A reference such as $PASSWORD reveals nothing, and keeps a repeated command working.
                boolean isReference =
                        !group.equals("single") && match.group(group).matches("\\$[A-Z_{(].*");
                if (!isReference && !match.group(group).isEmpty()) {
                    found.accept(match.group(group));
                    result.append(masked, copiedUpTo, match.start(group)).append(MASK);
                    copiedUpTo = match.end(group);
                }
            }
            masked = result.append(masked, copiedUpTo, masked.length()).toString();
        }
        return masked;
    }

    /** Masks the collected secrets wherever they appear, such as in the log of a program. */
    public String hide(String text) {
        String hidden = text;
        for (String value : values) {
            hidden = hidden.replace(value, MASK);
        }
        return hidden;
    }

    /** Masks the secrets that these arguments show by their place, and the collected ones. */
    public List<String> hide(List<String> arguments) {
        return mask(arguments).stream().map(this::hide).toList();
    }

    /** Rewrites a file that contains a collected secret. All other bytes stay as they are. */
    public void hideIn(Path file) throws IOException {
        if (values.isEmpty() || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }

        // Latin-1 maps each byte to one character and back.
        Secrets asBytes = new Secrets();
        values.forEach(value -> asBytes.values.add(new String(value.getBytes(UTF_8), ISO_8859_1)));
        Path copy = Files.createTempFile(file.toAbsolutePath().getParent(), "masking", ".tmp");
        try {
            if (asBytes.copyHidden(file, copy)) {
                try (OutputStream original = Files.newOutputStream(file)) {
                    Files.copy(copy, original);
                }
            }
        } finally {
            Files.delete(copy);
        }
    }

    /** Returns true if the copy differs. */
    private boolean copyHidden(Path source, Path target) throws IOException {
        boolean differs = false;
        try (Scanner lines = new Scanner(source, ISO_8859_1).useDelimiter("(?<=\n)");
                Writer out = Files.newBufferedWriter(target, ISO_8859_1)) {
            while (lines.hasNext()) {
                String line = lines.next();
                String hidden = hide(line);
                differs |= !hidden.equals(line);
                out.write(hidden);
            }
        }
        return differs;
    }
}
