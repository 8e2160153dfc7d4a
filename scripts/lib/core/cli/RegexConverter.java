//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Compiles an option's regular expression, and reports a syntax error in a single line. */
public final class RegexConverter implements ITypeConverter<Pattern> {
    @Override
    public Pattern convert(String text) {
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new TypeConversionException(
                    "'" + text + "' is not a valid regular expression: " + e.getDescription());
        }
    }
}
