import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Wraps the Javadoc comments that are too wide, which happens when their class is nested in a standalone script. */
final class JavadocLines {
    private static final int COLUMNS = 120;
    private static final Pattern COMMENT = Pattern.compile("(?ms)^( *)/\\*\\*\\s.*?\\*/$");

    private JavadocLines() {}

    static String wrap(String source) {
        return COMMENT.matcher(source)
                .replaceAll(comment -> Matcher.quoteReplacement(wrapComment(comment.group(), comment.group(1))));
    }

    private static String wrapComment(String comment, String indent) {
        if (comment.lines().allMatch(line -> line.length() <= COLUMNS)) {
            return comment;
        }

        String prefix = indent + " * ";
        String lines = comment.contains("\n")
                ? comment
                : indent + "/**\n" + prefix + comment.replaceAll("^ */\\*\\* | \\*/$", "") + "\n" + indent + " */";
        StringBuilder wrapped = new StringBuilder();
        for (String line : lines.split("\n")) {
            String rest = line;
            while (rest.length() > COLUMNS && rest.lastIndexOf(' ', COLUMNS) > prefix.length()) {
                int space = rest.lastIndexOf(' ', COLUMNS);
                wrapped.append(rest, 0, space).append('\n');
                rest = prefix + rest.substring(space + 1);
            }
            wrapped.append(rest).append('\n');
        }
        return wrapped.toString().stripTrailing();
    }
}
