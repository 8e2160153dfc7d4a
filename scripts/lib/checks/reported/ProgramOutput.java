package scripts.lib.checks.reported;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;

/**
 * Reads one output stream of a program, forwards it immediately, and searches each line for reported records.
 *
 * <p>It also detects whether the program buffers its output, because a killed program loses its buffered lines. A
 * buffering program writes blocks of at least 4096 bytes, or flushes on a timer. An unbuffered program's output arrives
 * one line per read or, if the program is faster than the reader, in reads that follow each other immediately.
 */
public final class ProgramOutput {
    /** Live output is read as the program prints it, so its lines get timestamps. Lines of recorded output don't. */
    enum Source {
        LIVE,
        RECORDED
    }

    private static final int MIN_BUFFERED_BLOCK_BYTES = 4096;

    /** A buffering program also flushes when it exits, so a few small writes don't prove that it is unbuffered. */
    private static final int MAX_INCONCLUSIVE_READS = 10;

    private static final long BACK_TO_BACK_READ_NANOS = 5_000_000;
    private static final int INITIAL_BUFFER_BYTES = 128 * 1024;
    private static final int MAX_LINE_BYTES = 1024 * 1024;

    private final List<ReportedRecords> collectors;
    private final Source source;

    /** Starts with the incomplete last line, which is {@link #pendingBytes} long. */
    private byte[] buffer = new byte[INITIAL_BUFFER_BYTES];

    private int pendingBytes;
    private boolean hasReportedRecords;
    private long lastReadNanos;

    /** The number of reads that reported records and looked like unbuffered output. */
    private long unbufferedReads;

    /** The total size of the reads that reported records. */
    private long reportingBytes;

    ProgramOutput(List<ReportedRecords> collectors, Source source) {
        this.collectors = collectors;
        this.source = source;
    }

    /** Reads a finished log file, starting at the given byte position. */
    public static void readLog(Path log, long startPosition, ReportedRecords reported) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(startPosition);
            readRecorded(in, reported);
        }
    }

    /** Reads a finished log file, or stdin if the file's name is "-". */
    public static void readLog(File log, ReportedRecords reported) {
        try (InputStream in = log.getPath().equals("-") ? TextFile.decode(System.in) : TextFile.open(log)) {
            readRecorded(in, reported);
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + Cli.printable(log) + ": " + TextFile.describeError(e) + ".");
        }
    }

    private static void readRecorded(InputStream in, ReportedRecords reported) throws IOException {
        new ProgramOutput(List.of(reported), Source.RECORDED).read(in, OutputStream.nullOutputStream());
    }

    /** Reads the stream to its end, and writes every chunk to {@code copy} as soon as it arrives. */
    void read(InputStream in, OutputStream copy) throws IOException {
        int bytesRead;
        while ((bytesRead = in.read(buffer, pendingBytes, buffer.length - pendingBytes)) >= 0) {
            copy.write(buffer, pendingBytes, bytesRead);
            copy.flush();
            processChunk(bytesRead);
        }

        if (pendingBytes > 0) {
            processLine(RecordId.decode(buffer, 0, pendingBytes));
        }
    }

    /** Returns true if the output is demonstrably unbuffered, or if this stream hasn't reported any records. */
    synchronized boolean isUnbuffered() {
        long maxReadsIfBuffered = MAX_INCONCLUSIVE_READS + reportingBytes / MIN_BUFFERED_BLOCK_BYTES;
        return !hasReportedRecords || unbufferedReads > maxReadsIfBuffered;
    }

    private synchronized void processChunk(int bytesRead) {
        int end = pendingBytes + bytesRead;
        int lineStart = 0;
        int reportingLines = 0;
        for (int i = pendingBytes; i < end; i++) {
            if (buffer[i] != '\n') {
                continue;
            }
            if (processLine(RecordId.decode(buffer, lineStart, i - lineStart))) {
                reportingLines++;
            }
            lineStart = i + 1;
        }

        keepIncompleteLine(lineStart, end);
        trackBuffering(bytesRead, reportingLines);
    }

    /** Returns true if the line reports at least one record. */
    private boolean processLine(String line) {
        long printedAtMs = source == Source.LIVE ? System.currentTimeMillis() : ReportedRecords.UNKNOWN_TIME;
        boolean reportsRecord = false;
        for (ReportedRecords collector : collectors) {
            reportsRecord |= collector.acceptLine(line.stripTrailing(), printedAtMs);
        }
        return reportsRecord;
    }

    private void keepIncompleteLine(int lineStart, int end) {
        pendingBytes = end - lineStart;
        System.arraycopy(buffer, lineStart, buffer, 0, pendingBytes);

        if (pendingBytes >= MAX_LINE_BYTES) {
            // A line of this length isn't a report about a record, so discard it.
            pendingBytes = 0;
        } else if (pendingBytes == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * pendingBytes);
        }
    }

    private void trackBuffering(int bytesRead, int reportingLines) {
        long nowNanos = System.nanoTime();
        boolean isBackToBack = nowNanos - lastReadNanos < BACK_TO_BACK_READ_NANOS;
        lastReadNanos = nowNanos;
        if (reportingLines == 0) {
            return;
        }

        hasReportedRecords = true;
        reportingBytes += bytesRead;
        if (reportingLines == 1 || isBackToBack) {
            unbufferedReads++;
        }
    }
}
