package scripts.lib.steps.perftest;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses one objective of --slo. */
public class ObjectiveParser implements ITypeConverter<Objective> {
    private static final Map<String, Double> MILLIS_PER_UNIT = Map.of("us", 1e-3, "ms", 1.0, "s", 1e3);
    private static final String NUMBER = "(\\d+(?:\\.\\d+)?)";
    private static final Pattern RATE = Pattern.compile("(throughput|mb|failed)=" + NUMBER);
    private static final Pattern LATENCY = Pattern.compile(
            "(?:(service|response|e2e|commit)-)?(avg|max|p\\d\\d?(?:\\.\\d+)?)=" + NUMBER + "(us|ms|s)");

    @Override
    public Objective convert(String given) {
        String text = given.trim();
        Matcher rate = RATE.matcher(text);
        Matcher latency = LATENCY.matcher(text);
        if (rate.matches()) {
            return new Objective(text, null, rate.group(1), Double.parseDouble(rate.group(2)));
        } else if (!latency.matches()) {
            throw new TypeConversionException(
                    "'" + given + "' is not an objective such as p99=50ms, e2e-max=1s or throughput=9000");
        }

        String name = latency.group(1);
        LatencyKind kind = name == null ? null : LatencyKind.valueOf(name.toUpperCase(Locale.ROOT));
        double limitMs = Double.parseDouble(latency.group(3)) * MILLIS_PER_UNIT.get(latency.group(4));
        return new Objective(text, kind, latency.group(2), limitMs);
    }
}
