package scripts.lib.analysis.outage;

import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.InputParser;

/** An SLO for every fault of a run, such as stall=5s. */
public record OutageObjective(String text, Figure figure, Duration limit) {
    /** The columns of the first table of outages, and the one figure of the whole run. */
    public enum Figure {
        STALL,
        CONTROLLER,
        LEADERS,
        FIRST_WRITABLE,
        ALL_WRITABLE,
        IN_SYNC,
        SLOWEST_RECORD;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Parses one objective of --slo. */
    public static final class Parser implements ITypeConverter<OutageObjective> {
        @Override
        public OutageObjective convert(String given) {
            String text = given.strip();
            for (Figure figure : Figure.values()) {
                // A unit is required, because 5000 could mean seconds or milliseconds.
                if (text.matches(figure + "=\\d.*\\p{Alpha}")) {
                    return new OutageObjective(
                            text, figure, InputParser.parseDuration(text.substring(text.indexOf('=') + 1)));
                }
            }

            String names = Stream.of(Figure.values()).map(Figure::toString).collect(Collectors.joining(", "));
            throw new TypeConversionException("'" + given
                    + "' is not an objective. Give a figure and a limit with a unit, such as stall=5s. The figures are "
                    + names);
        }
    }
}
