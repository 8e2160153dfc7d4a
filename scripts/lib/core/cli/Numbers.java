//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import java.math.BigDecimal;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/** Parses numbers in common notations, such as 1,000,000, 1_000_000, 1e6 or 100k, and rejects ambiguous ones. */
public final class Numbers {
    /** Makes all numeric options of the command line accept these notations. */
    public static void registerConverters(CommandLine commandLine) {
        commandLine.registerConverter(long.class, Numbers::parseLong);
        commandLine.registerConverter(Long.class, Numbers::parseLong);
        commandLine.registerConverter(int.class, Numbers::parseInt);
        commandLine.registerConverter(Integer.class, Numbers::parseInt);
        commandLine.registerConverter(double.class, Numbers::parseDouble);
        commandLine.registerConverter(Double.class, Numbers::parseDouble);
    }

    public static long parseLong(String text) {
        // Depending on the user's locale, 100.000 means either one hundred or one hundred thousand.
        if (text.matches("\\d{1,3}(\\.\\d{3})+")) {
            throw new TypeConversionException("'" + text + "' is ambiguous. Write the number without a period");
        }

        try {
            // Initializing BigDecimal takes 20 ms.
            return text.matches("\\d+") ? Long.parseLong(text) : new BigDecimal(normalize(text)).longValueExact();
        } catch (ArithmeticException | NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a whole number");
        }
    }

    private static int parseInt(String text) {
        long value = parseLong(text);
        if (value != (int) value) {
            throw new TypeConversionException("'" + text + "' is too large");
        }
        return (int) value;
    }

    private static double parseDouble(String text) {
        try {
            return Double.parseDouble(normalize(text));
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a number");
        }
    }

    /** Removes thousands separators, and replaces the suffixes k and M with exponents. */
    private static String normalize(String text) {
        boolean hasSeparators = text.matches("[1-9]\\d{0,2}([,_' ]\\d{3})+");
        String number = hasSeparators ? text.replaceAll("\\D", "") : text.strip();
        return number.replaceFirst("(?i)(?<=\\d) ?k$", "e3").replaceFirst("(?i)(?<=\\d) ?m$", "e6");
    }
}
