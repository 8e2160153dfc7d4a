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
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Masks the passwords and tokens in a user's commands and in the output of their programs, because people upload the
 * files of a run. {@link SecretPlaces} decides which values are secret.
 */
public final class Secrets {
    public static final String MASK = SecretPlaces.MASK;

    /** A shorter value would match unrelated text, so it is masked only after its name. */
    private static final int MIN_SEARCHED_LENGTH = 4;

    /** Such a value is a setting rather than a secret, and is common in other text. */
    private static final Pattern COMMON_VALUE = Pattern.compile("(?i)true|false|none|null|\\d{1,5}|-----.*-----");

    /** Test servers have passwords such as "postgres" or "test", which are also the names of users and files. */
    private static final Pattern ORDINARY_WORD = Pattern.compile("[A-Za-z][a-z]{0,9}|[A-Z]{1,10}");

    private static final Pattern DEFAULT_PASSWORD =
            Pattern.compile("postgres|mysql|mariadb|redis|kafka|test|root|admin|guest|user|password|secret|example");

    /** A letter before a word doesn't belong to it if it ends a color, an escape or a short option. */
    private static final String WORD_START = "(?:(?<![A-Za-z])|(?<=[\\d\\[]m|\\\\[nrt]|%\\p{XDigit}{2}|-[A-Za-z]))";

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)");
    private static final Pattern LINE_BREAK = Pattern.compile("\\R|(\\\\r)?\\\\n");

    /** A build puts such a value into the names of its files. */
    private static final Pattern BUILD_VARIABLE = Pattern.compile("(?i).*(sha\\d*|commit|revision|version|tag|_id)");

    /** Matches the value of each cookie or parameter in a header. */
    private static final Pattern HEADER_PART = Pattern.compile("(?:^|[;, ])[\\w.-]+=\\\\?\"?([^\\s;,\"\\\\]+)");

    private static final Pattern SCHEME = Pattern.compile("^[A-Za-z]+ (?=\\S+$)");
    private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

    /** The longest values come first, so that a secret which contains another one is masked whole. */
    private final SortedSet<String> values =
            new TreeSet<>(Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    private Secrets() {}

    /** Collects the secrets in a command line, and in the environment that its programs inherit. */
    public static Secrets in(List<String> arguments, Map<String, String> environment) {
        List<String> found = new ArrayList<>();
        SecretPlaces places = new SecretPlaces(found::add);
        places.maskArguments(arguments);

        // Some options are secret only after the name of their program, which is another argument.
        if (arguments.contains("--")) {
            places.maskText(String.join(" ", arguments.subList(arguments.indexOf("--") + 1, arguments.size())));
        }

        // A variable that stands in the place of a secret contains one, whatever its name is.
        Set<String> referenced = found.stream()
                .flatMap(value -> VARIABLE.matcher(value).results())
                .map(reference -> reference.group(1))
                .collect(Collectors.toSet());
        found.removeIf(value -> value.matches("\\$\\{?[A-Z_][A-Z_\\d]*}?|\\$\\(.*"));
        environment.forEach((name, value) -> {
            if (SecretPlaces.isSecretVariable(name)
                    || (referenced.contains(name) && !SecretPlaces.isPlainWords(value))) {
                found.add(value);
            }
            if (!BUILD_VARIABLE.matcher(name).matches()) {
                places.maskText(value);
            }
        });

        Secrets secrets = new Secrets();
        found.forEach(secrets::addWithParts);
        List.copyOf(secrets.values).forEach(secrets::addUrlForms);
        secrets.values.removeIf(value -> value.length() < MIN_SEARCHED_LENGTH
                || COMMON_VALUE.matcher(value).matches());
        return secrets;
    }

    /** A log is masked line by line, and a program may print a single cookie, or a key with other line breaks. */
    private void addWithParts(String value) {
        values.add(value);
        LINE_BREAK.splitAsStream(value).map(String::strip).forEach(values::add);
        values.add(SCHEME.matcher(value).replaceFirst(""));
        HEADER_PART
                .matcher(value)
                .results()
                .map(part -> part.group(1))
                .filter(part -> !SecretPlaces.isPlainWords(part))
                .forEach(values::add);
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
        return new SecretPlaces(secret -> {}).maskText(line);
    }

    /** Masks the secrets in the arguments of a command that doesn't go through a shell. */
    public static List<String> mask(List<String> arguments) {
        return new SecretPlaces(secret -> {}).maskArguments(arguments);
    }

    /** Masks the collected secrets in a text such as a log. An ordinary word isn't masked inside a longer word. */
    public String hide(String text) {
        String hidden = text;
        for (String value : values) {
            if (hidden.contains(value)) {
                hidden = isOrdinaryWord(value)
                        ? hidden.replaceAll(WORD_START + value + "(?![A-Za-z])", MASK)
                        : hidden.replace(value, MASK);
            }
        }
        return hidden;
    }

    /**
     * Masks the secrets that these arguments show by their place, and the collected ones. An ordinary word isn't masked
     * inside a path, and a well-known one only in the place of a secret, because the mask would break the command.
     */
    public List<String> hide(List<String> arguments) {
        List<String> hidden = new ArrayList<>();
        for (String argument : mask(arguments)) {
            boolean isInSecretPlace =
                    !mask(String.join(" ", hidden) + " " + argument).endsWith(argument);
            String text = argument;
            for (String value : values) {
                if (isInSecretPlace || !isOrdinaryWord(value)) {
                    text = text.replace(value, MASK);
                } else if (!DEFAULT_PASSWORD.matcher(value).matches()) {
                    text = text.replaceAll(WORD_START + "(?:" + value + "(?=@)|(?<!/)" + value + "(?![\\w./-]))", MASK);
                }
            }
            hidden.add(text);
        }
        return hidden;
    }

    private static boolean isOrdinaryWord(String value) {
        return ORDINARY_WORD.matcher(value).matches();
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
