import com.palantir.javaformat.java.Formatter;
import com.palantir.javaformat.java.FormatterException;
import com.palantir.javaformat.java.ImportOrderer;
import com.palantir.javaformat.java.JavaFormatterOptions;
import com.palantir.javaformat.java.RemoveUnusedImports;
import com.palantir.javaformat.java.StringWrapper;

/**
 * A faster form of {@link Formatter#formatSourceAndFixImports}. That method's last step wraps long strings and indents
 * text blocks, and formats the whole file twice more even if it changes nothing. This class repeats the earlier steps,
 * and calls the method only if a string needs to change. Compare the steps when you upgrade the library.
 */
final class FormatterPass {
    private static final JavaFormatterOptions OPTIONS = JavaFormatterOptions.builder()
            .style(JavaFormatterOptions.Style.PALANTIR)
            .build();

    private FormatterPass() {}

    static String apply(String source) throws FormatterException {
        Formatter formatter = Formatter.createFormatter(OPTIONS);
        String withOrderedImports = ImportOrderer.reorderImports(source, OPTIONS.style());
        String formatted = formatter.formatSource(RemoveUnusedImports.removeUnusedImports(withOrderedImports));

        return hasStringToChange(formatted) ? formatter.formatSourceAndFixImports(source) : formatted;
    }

    private static boolean hasStringToChange(String source) throws FormatterException {
        int columns = OPTIONS.maxLineLength();
        boolean hasLongLine = source.lines().anyMatch(line -> line.length() > columns);
        if (!hasLongLine && !source.contains(StringWrapper.TEXT_BLOCK_DELIMITER)) {
            return false;
        }

        return StringWrapper.getReflowReplacements(columns, source).asMapOfRanges().entrySet().stream()
                .anyMatch(replacement -> {
                    int start = replacement.getKey().lowerEndpoint();
                    int end = replacement.getKey().upperEndpoint();
                    return !source.substring(start, end).equals(replacement.getValue());
                });
    }
}
