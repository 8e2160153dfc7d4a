package scripts.lib.core.cli;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses options that specify a size in bytes. As a size, 16k means 16,384; as a count, it means 16,000. */
public final class ByteSize {
    private static final Pattern SIZE = Pattern.compile("(.*\\d) *([KMG]?)(i?B)?", Pattern.CASE_INSENSITIVE);
    private static final Map<String, Integer> BYTES_PER_UNIT = Map.of("", 1, "K", 1 << 10, "M", 1 << 20, "G", 1 << 30);

    public static final class IntConverter implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            long bytes = parseBytes(text);
            if (bytes > Integer.MAX_VALUE) {
                throw new TypeConversionException("'" + text + "' is too large");
            }
            return (int) bytes;
        }
    }

    /** Parses a size such as 1000, 16k, 16 KiB or 1GB. As in JVM options, all units are powers of 1024. */
    public static long parseBytes(String text) {
        var size = SIZE.matcher(text.strip());
        if (!size.matches()) {
            throw invalidSize(text);
        }

        int bytesPerUnit = BYTES_PER_UNIT.get(size.group(2).toUpperCase(Locale.ROOT));
        try {
            return Math.multiplyExact(Numbers.parseLong(size.group(1)), bytesPerUnit);
        } catch (ArithmeticException | TypeConversionException e) {
            throw invalidSize(text);
        }
    }

    private static TypeConversionException invalidSize(String text) {
        return new TypeConversionException("'" + text + "' is not a size such as 1000, 16KiB or 1GB");
    }
}
