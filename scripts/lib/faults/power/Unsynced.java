//DEPS info.picocli:picocli:4.7.7

package scripts.lib.faults.power;

import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.InputParser;

/**
 * How much of what was not flushed is lost: a share of it, or what is younger than an age, as the operating system
 * writes it back after some 30 s.
 */
public record Unsynced(double share, Duration age) {
    static final Unsynced ALL = new Unsynced(1, null);

    /** Parses all, half, or a duration. */
    public static final class Converter implements ITypeConverter<Unsynced> {
        @Override
        public Unsynced convert(String text) {
            return switch (text) {
                case "all" -> ALL;
                case "half" -> new Unsynced(0.5, null);
                default -> new Unsynced(1, age(text));
            };
        }

        private static Duration age(String text) {
            try {
                return InputParser.parseDuration(text);
            } catch (TypeConversionException e) {
                throw new TypeConversionException("'" + text + "' is not all, half or a duration such as 30s");
            }
        }
    }
}
