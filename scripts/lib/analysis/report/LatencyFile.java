//DEPS org.hdrhistogram:HdrHistogram:2.2.2

package scripts.lib.analysis.report;

import java.io.*;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.nio.file.Path;
import java.util.*;
import java.util.Base64;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;

/**
 * A latency file (.hlog), whoever wrote it, read as far as it goes: its histograms by tag, in microseconds.
 * HdrHistogram's own reader takes a line that it does not understand for the end, and says nothing about units.
 */
public final class LatencyFile {
    public enum State {
        WHOLE,
        DAMAGED,
        FOREIGN,
        NO_UNIT
    }

    private static final Map<String, Double> MICROSECONDS =
            Map.of("ns", 0.001, "us", 1.0, "ms", 1000.0, "s", 1_000_000.0);
    private static final String LEGEND = "\"StartTimestamp\"";
    private static final Pattern INTERVAL = Pattern.compile("(?:Tag=([^,]*),)?([0-9.]+),([0-9.]+),([^,]+),(.+)");
    private static final Pattern TIME = Pattern.compile("#\\[(Start|Base)Time: ([0-9.]+).*");
    private static final Pattern UNIT =
            Pattern.compile("(?i)(?:\\bvalues?\\b[^,;]*?\\bin|\\bunits?\\b\\s*[:=]?(?: is| are)?)"
                    + "\\s+(ns|us|ms|s|(?:nano|micro|milli)?sec(?:ond)?s?)\\b");
    private static final double YEAR_MS = 365 * 86_400_000.0;
    /** Interval_Max has three decimals: what is below this has lost too much of it. */
    private static final double SMALLEST_MAX = 0.02;

    /** How many characters may stand before the first line that tells what it is. */
    private static final int LONGEST_PREAMBLE = 1 << 16;

    private final Map<String, Histogram> byTag = new TreeMap<>();
    private final Map<String, Histogram> raw = new TreeMap<>();
    /** How many values are one of Interval_Max. */
    private final Set<Long> ratios = new HashSet<>();

    private State state = State.FOREIGN;
    private double fromMs = Double.MAX_VALUE;
    private double toMs;
    private double startMs;
    private double baseMs;
    private String unit;
    private boolean isInferred;
    private int foreign;

    private LatencyFile() {}

    /** Reads a file; a given unit, which may be null, holds where the file does not say its own. */
    public static LatencyFile read(Path file, String givenUnit) throws IOException {
        LatencyFile latencies = new LatencyFile();
        try (BufferedReader text = TextFile.newReader(file.toFile())) {
            for (String line; (line = text.readLine()) != null && latencies.goesOn(); ) latencies.line(line);
        }
        if (latencies.state != State.FOREIGN && !latencies.raw.isEmpty()) latencies.convert(givenUnit);
        return latencies;
    }

    /** Returns whether a text begins like such a file, and not like events. */
    static boolean begins(BufferedInputStream text) throws IOException {
        text.mark(1);
        int first = text.read();
        text.reset();
        return first == '#' || first == '"';
    }

    /** Refuses a unit that is not known; null is none. */
    public static void requireUnit(String unit) {
        boolean isKnown = unit == null || MICROSECONDS.containsKey(unit);
        Cli.require(isKnown, "'" + unit + "' isn't a valid value for --unit. Use ns, us, ms or s.");
    }

    public State state() {
        return state;
    }

    public Map<String, Histogram> byTag() {
        return byTag;
    }

    /** Returns when the first interval begins; without an interval, a time after all others. */
    public double fromMs() {
        return fromMs;
    }

    public double toMs() {
        return toMs;
    }

    /**
     * Returns the unit that is assumed, if the file does not say it. Nothing proves it: the library writes Interval_Max
     * as if values were in nanoseconds, whatever they are in.
     */
    public Optional<String> assumedUnit() {
        return isInferred ? Optional.of(unit) : Optional.empty();
    }

    /** Returns what is to be said of that: a wrong unit would not show in the figures. */
    public Optional<ReportTranslator.Text> remark() {
        return assumedUnit().map(assumed -> ReportTranslator.Text.of("note.assumed-unit", assumed));
    }

    // ---- Lines ----

    /** Returns whether to read on: what does not begin like such a file is none, however long it is. */
    private boolean goesOn() {
        return state != State.DAMAGED && (state != State.FOREIGN || foreign <= LONGEST_PREAMBLE);
    }

    private void line(String line) {
        foreign += line.length() + 1;
        boolean isLegend = line.startsWith(LEGEND);
        if (isLegend || line.startsWith("#[Histogram log format")) state = State.WHOLE;
        if (line.startsWith("#")) {
            comment(line);
        } else if (state == State.WHOLE && !isLegend && !line.isBlank()) {
            interval(line.trim());
        }
    }

    private void comment(String line) {
        Matcher time = TIME.matcher(line);
        if (time.matches()) {
            double ms = Double.parseDouble(time.group(2)) * 1000;
            if (time.group(1).equals("Start")) {
                startMs = ms;
            } else {
                baseMs = ms;
            }
            return;
        }
        Matcher name = UNIT.matcher(line);
        if (unit == null && name.find()) unit = symbol(name.group(1).toLowerCase(Locale.ROOT));
    }

    private static String symbol(String name) {
        if (MICROSECONDS.containsKey(name)) return name;
        return switch (name.charAt(0)) {
            case 'n' -> "ns";
            case 'm' -> name.startsWith("micro") ? "us" : "ms";
            default -> "s";
        };
    }

    private void interval(String line) {
        Matcher fields = INTERVAL.matcher(line);
        if (!fields.matches()) {
            state = State.DAMAGED;
            return;
        }
        try {
            byte[] compressed = Base64.getDecoder().decode(fields.group(5));
            Histogram values = Histogram.decodeFromCompressedByteBuffer(ByteBuffer.wrap(compressed), 0);
            double max = Double.parseDouble(fields.group(4));
            double beginMs = absolute(Double.parseDouble(fields.group(2)) * 1000);
            double lengthMs = Double.parseDouble(fields.group(3)) * 1000;
            add(fields.group(1) == null ? "service" : fields.group(1), values);
            if (max >= SMALLEST_MAX) ratios.add(ratio(values.getMaxValue() / max));
            fromMs = Math.min(fromMs, beginMs);
            toMs = Math.max(toMs, beginMs + lengthMs);
        } catch (DataFormatException | RuntimeException e) {
            state = State.DAMAGED;
        }
    }

    private void add(String tag, Histogram values) {
        int digits = Math.max(3, values.getNumberOfSignificantValueDigits());
        raw.computeIfAbsent(tag, t -> new Histogram(digits)).add(values);
    }

    /** Intervals count from the base time, or from the start when they are much earlier, or from 1970. */
    private double absolute(double ms) {
        if (baseMs > 0) return baseMs + ms;
        return ms < startMs - YEAR_MS ? startMs + ms : ms;
    }

    // ---- Units ----

    /** Returns a thousand or a million if a ratio is about that, else 0. */
    private static long ratio(double ratio) {
        for (long known : new long[] {1_000, 1_000_000}) {
            if (Math.abs(ratio / known - 1) < 0.06) return known;
        }
        return 0;
    }

    /**
     * The file's own unit holds, then the given one, then that in which Interval_Max is in milliseconds, as is usual.
     */
    private void convert(String givenUnit) {
        if (unit == null) unit = givenUnit;
        if (unit == null && ratios.size() == 1 && !ratios.contains(0L)) {
            isInferred = true;
            unit = ratios.contains(1_000L) ? "us" : "ns";
        }
        if (unit != null) {
            double factor = MICROSECONDS.get(unit);
            raw.forEach((tag, values) -> byTag.put(tag, factor == 1 ? values : scaled(values, factor)));
        } else if (state == State.WHOLE) {
            state = State.NO_UNIT;
        }
    }

    private static Histogram scaled(Histogram from, double factor) {
        Histogram to = new Histogram(from.getNumberOfSignificantValueDigits());
        for (HistogramIterationValue value : from.recordedValues()) {
            to.recordValueWithCount(Math.round(value.getValueIteratedTo() * factor), value.getCountAtValueIteratedTo());
        }
        return to;
    }
}
