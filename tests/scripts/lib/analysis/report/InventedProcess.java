package scripts.lib.analysis.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scripts.lib.core.cli.Output;

/** One command of an invented pipeline, with its own clock and its numbered events. */
final class InventedProcess {
    private static final Instant START = Instant.parse("2027-01-05T00:00:00Z");

    /** @param at the true time at which the line was written */
    record Line(double at, Map<String, Object> event) {}

    final String source;
    final String name;
    final List<Line> lines = new ArrayList<>();

    private final double clockError;

    InventedProcess(String source, String name, double clockError) {
        this.source = source;
        this.name = name;
        this.clockError = clockError;
    }

    Instant clockAt(double seconds) {
        return START.plusNanos(Math.round((seconds + clockError) * 1e6) * 1000);
    }

    void emit(double at, String type, Object fields) {
        var event = Output.ordered("ts", Output.timestamp(clockAt(at)), "source", source, "type", type);
        ((Map<?, ?>) fields).forEach((field, value) -> event.put(field.toString(), value));
        event.putAll(Output.ordered("process", name, "line", lines.size() + 1));
        lines.add(new Line(at, event));
    }
}
