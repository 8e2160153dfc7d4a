package scripts.lib.core.cli;

import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an option that is a number of bytes: 16k is 16384 there, and 16000 in a count. */
public final class ByteSize implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        long bytes = bytes(text);
        if (bytes > Integer.MAX_VALUE) {
            throw new TypeConversionException("'" + text + "' is too large");
        }
        return (int) bytes;
    }

    /** Parses a size in bytes: 1000, 16k, 16 KiB or 1GB; units are of 1024, as in Java's own options. */
    public static long bytes(String text) {
        var size = Pattern.compile("(.*\\d) *([KMG]?)(i?B)?", Pattern.CASE_INSENSITIVE)
                .matcher(text.strip());
        try {
            if (size.matches()) {
                int unit = " KMG"
                        .indexOf((size.group(2) + " ").toUpperCase(Locale.ROOT).charAt(0));
                return Math.multiplyExact(Numbers.whole(size.group(1)), 1L << 10 * unit);
            }
        } catch (ArithmeticException | TypeConversionException e) {
            // as below
        }
        throw new TypeConversionException("'" + text + "' is not a size such as 1000, 16KiB or 1GB");
    }
}
