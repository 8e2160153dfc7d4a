package scripts.lib.steps.perftest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import org.HdrHistogram.HistogramLogWriter;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.os.EarlierResult;

/** Writes an HdrHistogram log, if it has been opened. It stops at an error, because a gap would go unnoticed. */
final class LatencyLog {
    static final String TITLE = "[kraft-lab perf";

    private Path file;
    private PrintStream out;
    private HistogramLogWriter writer;

    Optional<EarlierResult> open(Path file, long startMs) {
        this.file = file;
        return ResultFiles.write("--hdr-log", file, Optional.empty(), stream -> {
            out = new PrintStream(stream, false, UTF_8);
            writer = new HistogramLogWriter(out);
            writer.outputComment(TITLE + ": values in microseconds, Interval_Max in milliseconds]");
            writer.outputLogFormatVersion();
            writer.outputStartTime(startMs);
            writer.outputLegend();
            ResultFiles.requireWritten(out);
        });
    }

    void append(Latencies interval, double fromSeconds, double toSeconds) {
        if (out != null && !out.checkError()) {
            interval.forEach((kind, us) -> {
                us.setTag(kind == LatencyKind.SERVICE ? null : kind.tag);
                writer.outputIntervalHistogram(fromSeconds, toSeconds, us, Latencies.MICROS_PER_MS);
            });
        }
    }

    /** Returns an explanation if the log is incomplete. */
    Optional<String> close() {
        try {
            if (out != null) {
                out.close();
                ResultFiles.requireWritten(out);
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(Failures.notWritten("--hdr-log " + file, e));
        }
    }
}
