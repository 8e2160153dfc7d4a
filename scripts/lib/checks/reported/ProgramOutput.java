package scripts.lib.checks.reported;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.regex.Pattern;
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
    private static final int BUFFER_BYTES = 128 * 1024;

    /** Matches colors and other control sequences, hyperlinks and character set switches. */
    private static final Pattern INVISIBLE_TEXT =
            Pattern.compile("\\e\\[[0-?]*[ -/]*[@-~]|\\e\\][^\\a\\e]*(?:\\a|\\e\\\\)|\\e[()][0-9A-Z]");

    /** Matches UTF-16 or UTF-32 that was decoded as another encoding. */
    private static final Pattern WIDE_TEXT = Pattern.compile("(?:[ -~]\\x00{1,3}){8}");

    /** Matches the signatures of zip, bzip2, xz and Zstandard, as {@link LenientText} decodes them. */
    private static final Pattern ARCHIVE_SIGNATURE =
            Pattern.compile("PK\\x03\\x04|BZh[1-9]1AY&SY|\\xfd7zXZ|\\(\\xb5/\\xfd");

    private final String name;
    private final List<ReportedRecords> collectors;
    private final Source source;

    private final OutputBursts bursts = new OutputBursts();

    /** The number of lines in the current chunk that reported records. */
    private int reportingLines;

    private long lastReadNanos;

    /** The number of reads that reported records and looked like unbuffered output. */
    private long unbufferedReads;

    /** The total size of the reads that reported records. */
    private long reportingBytes;

    /** @param name the name of the file or stream in messages */
    ProgramOutput(String name, List<ReportedRecords> collectors, Source source) {
        this.name = name;
        this.collectors = collectors;
        this.source = source;
    }

    /** Reads a finished log file, starting at the given byte position. */
    public static void readLog(Path log, long startPosition, ReportedRecords reported) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(startPosition);
            readRecorded(log.toString(), in, reported);
        }
    }

    static void readRecorded(String name, InputStream in, ReportedRecords reported) {
        ProgramOutput output = new ProgramOutput(name, List.of(reported), Source.RECORDED);
        try {
            output.read(in, OutputStream.nullOutputStream());
        } catch (IOException e) {
            output.markStopped(TextFile.describeError(e));
        }
    }

    /** Reads the stream to its end, and writes every chunk to {@code copy} as soon as it arrives. */
    void read(InputStream in, OutputStream copy) throws IOException {
        LineSplitter lines = newSplitter();
        byte[] buffer = new byte[BUFFER_BYTES];
        int bytesRead;
        while ((bytesRead = in.read(buffer, 0, buffer.length)) >= 0) {
            copy.write(buffer, 0, bytesRead);
            copy.flush();
            accept(lines, buffer, bytesRead);
        }
        lines.finish();
    }

    /** Returns a splitter that passes its lines to this output. Each file of a rotated log needs its own. */
    LineSplitter newSplitter() {
        return new LineSplitter(
                this::processLine,
                () -> markPartlyRead(name + " has a line of more than 1 MB, which was not searched"));
    }

    synchronized void accept(LineSplitter lines, byte[] bytes, int length) {
        long arrivalMs = System.currentTimeMillis();
        reportingLines = 0;
        lines.accept(bytes, length);
        trackBuffering(length);
        if (length > 0 && reportingBytes > 0) {
            bursts.addRead(arrivalMs, System.currentTimeMillis(), length, bytes[length - 1] == '\n');
        }
    }

    void markPartlyRead(String reason) {
        collectors.forEach(collector -> collector.markPartlyRead(reason));
    }

    void markLinesDestroyed(String reason) {
        collectors.forEach(collector -> collector.markLinesDestroyed(reason));
    }

    void markStopped(String cause) {
        markPartlyRead(name + " couldn't be read to the end (" + cause + ")");
    }

    /** Returns true if the output is demonstrably unbuffered, or if this stream hasn't reported any records. */
    synchronized boolean isUnbuffered() {
        long maxReadsIfBuffered = MAX_INCONCLUSIVE_READS + reportingBytes / MIN_BUFFERED_BLOCK_BYTES;
        return reportingBytes == 0 || unbufferedReads > maxReadsIfBuffered;
    }

    /** Returns true if the program demonstrably flushes the lines of each batch itself. */
    synchronized boolean flushesInStepWith(NavigableSet<Long> commitTimesMs) {
        return bursts.areInStepWith(commitTimesMs, MIN_BUFFERED_BLOCK_BYTES);
    }

    private synchronized void processLine(String line, boolean isTerminated) {
        if (line.indexOf(0) >= 0 && WIDE_TEXT.matcher(line).find()) {
            markPartlyRead(name
                    + " mixes encodings, or uses UTF-32 or UTF-16 without a byte order mark (convert it to UTF-8)");
        }
        if (ARCHIVE_SIGNATURE.matcher(line).lookingAt()) {
            markPartlyRead(name + " is compressed in a format other than gzip (decompress it first)");
        }

        String text = LenientText.simplify(line);
        if (text.indexOf('\u001b') >= 0) {
            text = INVISIBLE_TEXT.matcher(text).replaceAll("");
        }
        long printedAtMs = source == Source.LIVE ? System.currentTimeMillis() : ReportedRecords.UNKNOWN_TIME;

        boolean reportsRecord = false;
        for (ReportedRecords collector : collectors) {
            reportsRecord |= collector.acceptLine(text.stripTrailing(), printedAtMs, isTerminated);
        }
        if (reportsRecord) {
            reportingLines++;
        }
    }

    private void trackBuffering(int bytesRead) {
        long nowNanos = System.nanoTime();
        boolean isBackToBack = nowNanos - lastReadNanos < BACK_TO_BACK_READ_NANOS;
        lastReadNanos = nowNanos;
        if (reportingLines == 0) {
            return;
        }

        reportingBytes += bytesRead;
        if (reportingLines == 1 || isBackToBack) {
            unbufferedReads++;
        }
    }
}
