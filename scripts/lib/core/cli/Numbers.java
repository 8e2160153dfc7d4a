//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import java.math.BigDecimal;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/** Reads numbers as people write them: 1,000,000, 1_000_000, 1e6, 100k or 1M, where that can mean only one. */
public final class Numbers {
    /** Has the numeric options of a command line read so. */
    public static void readBy(CommandLine line) {
        for (var type : List.of(long.class, Long.class)) {
            line.registerConverter(type, Numbers::whole);
        }
        for (var type : List.of(int.class, Integer.class)) {
            line.registerConverter(type, Numbers::small);
        }
        for (var type : List.of(double.class, Double.class)) {
            line.registerConverter(type, Numbers::number);
        }
    }

    public static long whole(String text) {
        if (text.matches("\\d{1,3}(\\.\\d{3})+")) {
            throw new TypeConversionException("'" + text + "' may be two numbers: leave out the point");
        }
        try {
            return new BigDecimal(plain(text)).longValueExact();
        } catch (ArithmeticException | NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a whole number");
        }
    }

    private static int small(String text) {
        if (whole(text) == (int) whole(text)) {
            return (int) whole(text);
        }
        throw new TypeConversionException("'" + text + "' is too large");
    }

    private static double number(String text) {
        try {
            return Double.parseDouble(plain(text));
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a number");
        }
    }

    private static String plain(String text) {
        boolean isGrouped = text.matches("[1-9]\\d{0,2}([,_' ]\\d{3})+");
        String digits = isGrouped ? text.replaceAll("\\D", "") : text.strip();
        return digits.replaceFirst("(?i)(?<=\\d) ?k$", "e3").replaceFirst("(?i)(?<=\\d) ?m$", "e6");
    }
}
