package scripts.lib.checks.reported;

import java.io.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;

/**
 * Reads what a program prints: passes it on as it comes, and looks in each line for what is said of records.
 *
 * <p>It also finds out whether lines are written at once. A program that holds them back writes blocks of 4096 bytes or
 * more, or what has come together in some time; if it is killed, the last lines are lost. One that does not is read a
 * line at a time, or, where it is faster than we are, several times in a row.
 */
public final class ProgramOutput {
    private static final int BLOCK = 4096;
    /** So few writes prove nothing: a program that holds lines back may have ended as often. */
    private static final int FEW = 10;

    private static final long IN_A_ROW_NANOS = 5_000_000;

    private static final int LONGEST_LINE = 1 << 20;

    private final List<ReportedRecords> said;
    private final boolean isLive;
    private byte[] buffer = new byte[1 << 17];
    private int length;
    private boolean hasSaid;
    /** When something was read last. */
    private long lastRead;
    /** How often something was read as it is if lines are written at once. */
    private long atOnce;
    /** How many bytes say something. */
    private long bytes;

    /** @param isLive whether it is printed while it is read */
    ProgramOutput(List<ReportedRecords> said, boolean isLive) {
        this.said = said;
        this.isLive = isLive;
    }

    /** Reads what was written to a log after it had so many bytes. */
    public static void readLog(Path log, long start, ReportedRecords said) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(start);
            new ProgramOutput(List.of(said), false).read(in, OutputStream.nullOutputStream());
        }
    }

    /** Reads a log that was written. @param log - is stdin */
    public static void readLog(File log, ReportedRecords said) {
        try (InputStream in = log.getPath().equals("-") ? TextFile.plain(System.in) : TextFile.open(log)) {
            new ProgramOutput(List.of(said), false).read(in, OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + Cli.printable(log) + ": " + TextFile.reason(e) + ".");
        }
    }

    /** Reads to the end. @param copy gets everything as it comes */
    void read(InputStream in, OutputStream copy) throws IOException {
        for (int count; (count = in.read(buffer, length, buffer.length - length)) >= 0; ) {
            copy.write(buffer, length, count);
            copy.flush();
            take(count);
        }
        if (length > 0) {
            take(RecordId.text(buffer, 0, length));
        }
    }

    private synchronized void take(int count) {
        int start = 0;
        int saying = 0;
        for (int i = length; i < length + count; i++) {
            if (buffer[i] != '\n') {
                continue;
            }
            if (take(RecordId.text(buffer, start, i - start))) {
                saying++;
            }
            start = i + 1;
        }
        length += count - start;
        System.arraycopy(buffer, start, buffer, 0, length);
        if (length >= LONGEST_LINE) {
            length = 0; // no line that says anything
        } else if (length == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * length);
        }
        long now = System.nanoTime();
        boolean isInARow = now - lastRead < IN_A_ROW_NANOS;
        lastRead = now;
        if (saying == 0) {
            return;
        }
        hasSaid = true;
        bytes += count;
        if (saying == 1 || isInARow) {
            atOnce++;
        }
    }

    private boolean take(String line) {
        long at = isLive ? System.currentTimeMillis() : 0;
        boolean isSaid = false;
        for (ReportedRecords one : said) {
            isSaid |= one.accept(line.stripTrailing(), at);
        }
        return isSaid;
    }

    /** Returns whether lines are proved to be written at once, or nothing was said here. */
    synchronized boolean isAtOnce() {
        return !hasSaid || atOnce > FEW + bytes / BLOCK;
    }
}
