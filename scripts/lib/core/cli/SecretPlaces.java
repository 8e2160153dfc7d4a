package scripts.lib.core.cli;

import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the secrets in a command. No list of names can be complete, so an HTTP header, a setting that ends with
 * "key", and a value that looks random are all secret unless they are known to be harmless.
 */
public final class SecretPlaces {
    enum Certainty {
        /** The value only looks random, or its name may mean something else, as CACHE_KEY and AUTH_REALM do. */
        GUESS,
        CERTAIN,
        /** The value is certain, and its quotes show that it doesn't refer to a variable. */
        LITERAL
    }

    /** A secret, or a reference to a variable that contains one. The lead is the text before it. */
    record Found(String lead, String value, Certainty certainty) {}

    /** A name such as PASSWORD_FILE says where a secret is, and its value isn't secret. */
    private static final String NAME = "(?:(?i:password|passwd|passphrase|secret|token|credentials?|bearer"
            + "|signature|webhook|masterauth|(?<!by|com)pass|(?:api|access|private|account|secret)[._-]?key"
            + "|(?<![a-z])(?:pwd|pw|auth|sig))|(?<=[a-z])Pwd)"
            + "(?:\\d+|Value|[_.-][\\w.-]{1,40})?"
            + "(?<!(?i:file|path|dir|url|uri|endpoint|enabled|type|user|name|ms|topic|limit|serializer|field"
            + "|addr|address|host|port|sock|server|location|mechanism|method|mode|protocol|class))";

    /** The exceptions are the keys of records and rows. A plain "key" is secret only in a URL. */
    private static final String KEY = "(?<!(?i:input|output|print|parse|partition|message|record|routing|primary|sort"
            + "|idempotency)[._-]?)(?:(?<=\\w)(?i:[.-]key|_key(?:_?\\d+|_base\\d*|_data|_pem)?)"
            + "|(?<=[a-z])Key|(?<=[?&])key)";

    private static final String SETTING = "(?:" + NAME + "|" + KEY + ")";
    private static final String LOGIN_HEADER = "(?i:authorization|cookies?)";
    private static final String NOT_A_HARMLESS_HEADER =
            "(?!(?i:accept(?:-\\w+)?|content-\\w+|host|user-agent|cache-control|connection|expect|prefer):)";

    /** The scheme, such as "Bearer" or "ApiKey", stays visible. */
    private static final String SCHEME = "(?:[A-Za-z]{2,12} +(?=[^\\s'\"{-]|\\{env\\.))?+";

    /** Each group in the following patterns captures a secret, and only one of them takes part in a match. */
    private static final String QUOTED = "\"((?:[^\"\\\\]++|\\\\.)*+)\"|\\\\?\"([^\"]*?)\\\\?\"|'([^']*)'";

    /** A printed list or object lasts until its closing bracket. A long list may have been cut before that. */
    private static final String BRACKETED =
            "(?:\\[]string|Optional|Some)?" + "(?:\\[[^]\\n]*+]|\\([^)\\n]*+\\)|\\{[^}\\n]*+}|\\[\"?[A-Za-z]+ .*)";

    private static final String PLAIN = "[^\\s'\";&]";
    private static final String VALUE = "(?:b?(?:" + QUOTED + ")|((?:" + BRACKETED + "|" + PLAIN + ")" + PLAIN + "*))";
    private static final String PARAMETER = "[\\w.-]+=(?:\"[^\"\\n]*\"|[^\\s'\";,]*)";
    private static final String SAME_COMMAND = "\\b[^|;&\\n]{0,300}?\\s";
    private static final String HEADER_OPTION = "(?:-[a-zA-Z]{0,5}H|--(?:proxy-)?header)";

    private static final List<Pattern> PLACES = Stream.of(
                    "(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----(.+?)-----END",
                    inQuotes("", "[\\w-]{0,20}(?i:authorization)[:=] *+" + SCHEME),
                    inQuotes("", "[\\w-]{0,20}(?i:cookie): *+"),
                    inQuotes(
                            "(?<!\\S)" + HEADER_OPTION + "[ =]*",
                            NOT_A_HARMLESS_HEADER + "(?![\\w-]*(?i:authorization))[\\w-]+:(?!//) *+"),
                    "\\b(?:curl|wget)" + SAME_COMMAND + HEADER_OPTION + "[ =]*" + NOT_A_HARMLESS_HEADER + "[\\w-]+:"
                            + VALUE,
                    LOGIN_HEADER + "[:=] *+" + SCHEME + "(" + PARAMETER + "(?:[;,] ?" + PARAMETER + ")++)",
                    "(?i:authorization)[:=] *+" + SCHEME + VALUE,
                    "\\bBearer +((?=[\\w.+/-]*\\d)[^\\s'\";&\\\\]{8,})",
                    "(?i:cookie|x-api-key|x-auth-token)[:=] *+" + VALUE,
                    SETTING + "(?:=| += +|:(?=\\[)|: +(?:(?i:bearer|basic|token) +)?+)(?!(?i:password)\\()" + VALUE,
                    "(?:" + NAME + "|" + LOGIN_HEADER + ")\\\\?[\"']\\s*:\\s*" + VALUE,
                    "(?<![\\w-])(?!--no-)--?[\\w.-]{0,60}?(?:" + SETTING + "|" + LOGIN_HEADER + ") +(?!-)" + VALUE,
                    // In SQL, the literal may have further quotes around it for the shell.
                    "\\b(?i:password|secret|identified(?: +with +\\S+)? +(?:by|as))[ (]+[EeNn]?"
                            + "(?:['\"\\\\]++([^'\"\\\\]+)|(?:\\\\?\\$){2}([^$\\\\]+))",
                    "\\b(?i:identified +by|requirepass|masterauth) +(?![EeNn]?['\"\\\\]|(?i:password))" + VALUE,
                    "://[^\\s/:@]*:(?:" + QUOTED + "|((?!\\d+/)[^\\s'\"]{1,500}))@",
                    "https?://([^\\s/:@'\"]+)@",
                    "\\b(eyJ[\\w-]{10,}+\\.[\\w-]++\\.[\\w-]++)",
                    "\\bcurl" + SAME_COMMAND + "(?:-[a-zA-Z]*u|--user) *['\"]?([^\\s:'\"]+):(?=['\"]?(?:\\s|$))",
                    "\\w:(?:" + QUOTED + "|([^\\s'\"]{1,200}))@tcp\\(",
                    "jdbc:oracle:\\w+:\\w+/(?:" + QUOTED + "|([^\\s@]+))@",
                    "\\bsqlcmd" + SAME_COMMAND + "-P *" + VALUE,
                    "\\b(?:mysql|mariadb)(?:admin|dump|-admin|-dump)?" + SAME_COMMAND + "-p" + VALUE,
                    "\\b(?:redis|valkey)-cli" + SAME_COMMAND + "(?:-a|(?i:auth|requirepass)) +" + VALUE,
                    "\\b(?:mongosh|mongo|cqlsh|sshpass)" + SAME_COMMAND + "-p +" + VALUE,
                    "\\bcurl" + SAME_COMMAND + "-[a-zA-Z]*b +" + VALUE,
                    "\\bcurl" + SAME_COMMAND + "(?:-[a-zA-Z]*[uU]|--(?:proxy-)?user) *['\"]?[^\\s:]*:" + VALUE)
            .map(Pattern::compile)
            .toList();

    /** A broker's login module lists each user's password under the name of that user. */
    private static final Pattern JAAS_USER = Pattern.compile("\\buser_[\\w.-]+ *= *" + VALUE);

    /** A whole word or a whole value. An image's tag and the parts of a path or a class name don't count. */
    private static final Pattern LONG_WORD =
            Pattern.compile("(?<![^\\s=:'\"])(?!-|(?<=\\w:)\\p{XDigit}{40})([\\w+-]{20,}+={0,2})(?![^\\s'\";&,])");

    private static final Pattern LETTERS_AND_DIGITS = Pattern.compile("[A-Za-z\\d]{16,}");
    private static final Pattern CLASS_NAME = Pattern.compile("(?:[A-Z][a-z]{2,}+|[A-Z]?\\d++)++");

    /** A random text changes between digits, small letters and capitals about every second character. */
    private static final double MIN_RANDOM_CHANGES = 0.35;

    /** A reference such as $PASSWORD reveals nothing, and keeps a repeated command working. */
    private static final Pattern REFERENCE = Pattern.compile("(?s)\\$[A-Z_{(].*");

    private static final String PLACEHOLDERS = "(?:\\{(?:id|key|uuid|instance|env\\.\\w+)}[:,})\\]]*)+";

    /** A placeholder reveals nothing either, even after a scheme or the name of a cookie. */
    private static final Pattern NOT_A_SECRET = Pattern.compile(
            "(?i:(?:bearer|basic|apikey|token) +|[a-z_-]+=)?" + PLACEHOLDERS + "|(?i:bearer|basic|apikey)? *");

    /** Matches the text before a value if it plainly says that the value is a secret. */
    private static final Pattern PLAIN_NAME = Pattern.compile(
            "(?i)^://|(?:\\s-[a-z]*u|user) *['\"]?[^\\s:]*:\\W*$|(?:secret|token)_(?:prod|dev|test|ci|value)"
                    + "|pass|pwd|-cli\\s|authorization|cookie|-----BEGIN|(?:secret|token"
                    + "|credentials?|bearer|masterauth"
                    + "|(?:api|access|private|account|secret)[._-]?key(?:_base)?)\\d*\\W*$");

    /** Any other name with these words, and any other header, may just as well precede a topic's name. */
    private static final Pattern VAGUE_NAME = Pattern.compile("(?i:key|auth|sig|webhook|secret|token|credential|bearer)"
            + "[\\w.-]*+\\W*$|(?<!\\S)" + HEADER_OPTION + "[ ='\"\\\\]*+[\\w-]+:\\W*$");

    /** Matches a server without credentials or a path, or the placeholder of a dependency. */
    private static final Pattern ADDRESS =
            Pattern.compile("\\w+://[\\w.-]+(?::\\d+)?/?|(?:\\w+://)?\\{[a-z][\\w.-]*}(?:/[a-z/-]*)?"
                    + "|(?:localhost|\\[[\\p{XDigit}:]+]|(?:[a-z\\d-]{1,20}\\.){2,5}[a-z\\d]{1,8})(?::\\d+)?");

    private static final Pattern SECRET_VARIABLE =
            Pattern.compile("(?!PWD$).*(?:" + SETTING + "|" + LOGIN_HEADER + ")");
    private static final Pattern SECRET_OPTION =
            Pattern.compile("(?!--no-)--?[\\w.-]*(?:" + SETTING + "|" + LOGIN_HEADER + ")");
    private static final Pattern SECRET_ASSIGNMENT =
            Pattern.compile("(?s)([\\w.=-]*?(?:" + SETTING + "|" + LOGIN_HEADER + ")=)(.+)");

    /** The headers of the input are mostly data, such as an event's type, so only their names can mark them. */
    private static final Pattern SECRET_INPUT_HEADER =
            Pattern.compile("([\\w.-]*?(?:" + SETTING + "|" + LOGIN_HEADER + "|(?i:session(?:-?id)?)) *: *)(.+)");

    private static final Pattern SECRET_HTTP_HEADER =
            Pattern.compile(NOT_A_HARMLESS_HEADER + "([A-Za-z][\\w-]*: *+)(?!//|\\d+$)(.+)");

    private final Consumer<Found> listener;

    SecretPlaces(Consumer<Found> listener) {
        this.listener = listener;
    }

    /** Matches a quoted header, whose value lasts until the closing quote. */
    private static String inQuotes(String before, String start) {
        return before + "(?:'" + start + "([^'\\n]+)'|\\\\?\"" + start + "([^\\n]+?)\\\\?\"(?![^\\s;|&)<>]))";
    }

    void searchVariable(String name, String value) {
        if (SECRET_VARIABLE.matcher(name).matches()) {
            report(name + "=", value, certaintyAfter(name));
        }
    }

    private static Certainty certaintyAfter(String name) {
        return VAGUE_NAME.matcher(name).find() && !PLAIN_NAME.matcher(name).find()
                ? Certainty.GUESS
                : Certainty.CERTAIN;
    }

    /** Returns false if the value is harmless despite its place. */
    private boolean report(String lead, String value, Certainty certainty) {
        if (NOT_A_SECRET.matcher(value).matches()
                || (certainty == Certainty.GUESS && ADDRESS.matcher(value).matches())) {
            return false;
        }

        listener.accept(new Found(lead, value, certainty));
        return true;
    }

    /** Without a shell, a secret lasts until the end of its argument. */
    void searchArgument(String previous, String argument) {
        maskText(argument);
        if (SECRET_OPTION.matcher(previous).matches() && !argument.startsWith("-")) {
            report(previous + " ", argument, certaintyAfter(previous));
            return;
        }

        Pattern named = SECRET_ASSIGNMENT;
        if (previous.equals("--input-header")) {
            named = SECRET_INPUT_HEADER;
        } else if (previous.matches(HEADER_OPTION) && argument.matches("[\\w-]+:.*")) {
            named = SECRET_HTTP_HEADER;
        }

        Matcher parts = named.matcher(argument);
        if (parts.matches()) {
            // The scheme of a header is already known not to be secret.
            boolean hasScheme = parts.group(1).matches("(?i).*authorization: *");
            String value = hasScheme ? parts.group(2).replaceFirst("^" + SCHEME, "") : parts.group(2);
            String lead = argument.substring(0, argument.length() - value.length());
            report(lead, value, certaintyAfter((named == SECRET_HTTP_HEADER ? "-H " : "") + parts.group(1)));
        }
    }

    String maskText(String text) {
        String masked = text.contains("LoginModule") ? mask(text, JAAS_USER) : text;
        for (Pattern place : PLACES) {
            masked = mask(masked, place);
        }
        return mask(masked, LONG_WORD);
    }

    private String mask(String text, Pattern place) {
        Matcher match = place.matcher(text);
        StringBuilder result = new StringBuilder();
        int copiedUpTo = 0;
        while (match.find()) {
            int group = IntStream.rangeClosed(1, match.groupCount())
                    .filter(number -> match.group(number) != null)
                    .findFirst()
                    .orElseThrow();
            String value = match.group(group);
            if (place == LONG_WORD && !looksRandom(value)) {
                continue;
            }

            boolean isReference = REFERENCE.matcher(value).matches();
            boolean isSingleQuoted = text.startsWith("'", match.start(group) - 1);
            Certainty certainty = certaintyAfter(text.substring(match.start(), match.start(group)));
            if (place == LONG_WORD) {
                certainty = Certainty.GUESS;
            } else if (isReference && isSingleQuoted) {
                certainty = Certainty.LITERAL;
            }

            boolean isSecret = report(SecretValue.leadOf(text, match.start(group)), value, certainty);
            if (isSecret && (!isReference || isSingleQuoted)) {
                result.append(text, copiedUpTo, match.start(group)).append(Secrets.MASK);
                copiedUpTo = match.end(group);
            }
        }
        return result.append(text, copiedUpTo, text.length()).toString();
    }

    private static boolean looksRandom(String word) {
        return LETTERS_AND_DIGITS.matcher(word).results().anyMatch(match -> {
            String run = match.group();
            long changes = IntStream.range(1, run.length())
                    .filter(i -> Character.getType(run.charAt(i)) != Character.getType(run.charAt(i - 1)))
                    .count();
            return !CLASS_NAME.matcher(run).matches()
                    && run.chars().filter(Character::isDigit).count() > 1
                    && changes >= MIN_RANDOM_CHANGES * run.length();
        });
    }
}
