package scripts.lib.checks.reported;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.os.Platform;
import scripts.lib.core.util.Daemons;

/** Follows a running program's stdout and stderr, or its log file, and collects the records that it reports. */
public final class OutputFollower {
    /** This must be short, because reading several lines at once makes the program look as if it buffers its output. */
    private static final long POLL_INTERVAL_MS = 2;

    private static final long PROCESS_COUNT_INTERVAL_NANOS = 200_000_000;

    private interface ReadAction {
        void run() throws IOException, InterruptedException;
    }

    private record Reader(ProgramOutput output, Thread thread) {}

    private final List<ReportedRecords> collectors;
    private final List<Reader> readers = new ArrayList<>();
    private volatile boolean hasProgramExited;
    private volatile boolean hasSeveralWriters;

    public OutputFollower(List<ReportedRecords> collectors) {
        this.collectors = collectors;
    }

    /** Follows the program's stdout and stderr, and copies them to the given streams. */
    public void followOutput(Process program, OutputStream out, OutputStream err) {
        followStream("the program's stdout", new ProcessStream(program, program.getInputStream()), out);
        followStream("the program's stderr", new ProcessStream(program, program.getErrorStream()), err);
    }

    void followStream(String name, InputStream in, OutputStream copy) {
        ProgramOutput output = new ProgramOutput(name, collectors, ProgramOutput.Source.LIVE);
        startReader(output, () -> {
            try (in) {
                output.read(in, copy);
            }
        });
    }

    /** Follows the lines that are appended to the log file from now on. The file doesn't have to exist yet. */
    public void followLog(Path log) throws IOException {
        ProgramOutput output = new ProgramOutput(log.toString(), collectors, ProgramOutput.Source.LIVE);
        if (Files.exists(log) && !Files.isRegularFile(log)) {
            startReader(output, () -> readPipe(log, output));
            return;
        }

        RotatingLog rotatingLog = new RotatingLog(log, output);
        startReader(output, () -> readUntilExit(rotatingLog));
    }

    private void readUntilExit(RotatingLog log) throws IOException, InterruptedException {
        try (log) {
            while (!hasProgramExited) {
                log.poll();

                // Java has no portable way to wait for a file to grow.
                Thread.sleep(POLL_INTERVAL_MS);
            }

            log.finish();
        }
    }

    /** A named pipe ends whenever its last writer closes it, but the program may open it again. */
    private void readPipe(Path pipe, ProgramOutput output) throws IOException, InterruptedException {
        try (InputStream in = Files.newInputStream(pipe)) {
            while (!hasProgramExited) {
                output.read(in, OutputStream.nullOutputStream());
                Thread.sleep(POLL_INTERVAL_MS);
            }
            output.read(in, OutputStream.nullOutputStream());
        }
    }

    private void startReader(ProgramOutput output, ReadAction action) {
        Runnable readToEnd = () -> {
            try {
                action.run();
            } catch (IOException e) {
                output.markStopped(TextFile.describeError(e));
            } catch (InterruptedException e) {
                output.markStopped("interrupted");
            }
        };

        // A regular expression can overflow the stack on a long line.
        Thread thread = Daemons.named("program-output").newThread(readToEnd);
        thread.setUncaughtExceptionHandler((ignored, error) -> output.markStopped(error.toString()));
        thread.start();
        readers.add(new Reader(output, thread));
    }

    /**
     * Reads the remaining output after the program has exited.
     *
     * @param timeoutMs limits the wait for each stream, because a leftover child process may keep printing forever
     */
    public void finish(long timeoutMs) throws InterruptedException {
        hasProgramExited = true;
        for (Reader reader : readers) {
            reader.thread.join(timeoutMs);
            if (reader.thread.isAlive()) {
                reader.output.markStopped("it was still open after the program had exited");
            }
        }
        collectors.forEach(ReportedRecords::stopCollecting);
    }

    /** Records that several processes write to the output. Any one of them may have buffered lines and lost them. */
    public void recordSeveralWriters() {
        hasSeveralWriters = true;
    }

    /** Returns why a killed program's last lines may be missing, or null if every line was written immediately. */
    public String whyLinesMayBeLost(List<CommittedOffsets> commits) {
        if (hasSeveralWriters) {
            return "several processes write to the program's output, so lines from a killed process may be missing";
        }

        NavigableSet<Long> commitTimesMs = new TreeSet<>();
        commits.forEach(offsets -> commitTimesMs.addAll(offsets.commitTimesMs()));
        boolean isFlushed = readers.stream()
                .allMatch(reader -> reader.output.isUnbuffered() || reader.output.flushesInStepWith(commitTimesMs));
        return isFlushed
                ? null
                : "the program may buffer its output, so the check can't tell unprocessed records from lines that a"
                        + " killed process never wrote (print and flush one line at a time)";
    }

    /** Returns true if more than one process may print. A parent, such as a shell, is assumed only to wait. */
    public static boolean maySeveralPrint(Stream<ProcessHandle> processes) {
        long leafProcesses = processes
                .filter(process -> !Platform.isConsoleHost(process))
                .filter(process -> process.children().allMatch(Platform::isConsoleHost))
                .count();
        return leafProcesses > 1;
    }

    /** A program's stdout or stderr. While it is read, it periodically checks how many processes may write to it. */
    private final class ProcessStream extends FilterInputStream {
        private final Process program;
        private long lastCountNanos = System.nanoTime() - PROCESS_COUNT_INTERVAL_NANOS;

        ProcessStream(Process program, InputStream in) {
            super(in);
            this.program = program;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int bytesRead = super.read(bytes, offset, length);

            if (System.nanoTime() - lastCountNanos > PROCESS_COUNT_INTERVAL_NANOS) {
                lastCountNanos = System.nanoTime();
                hasSeveralWriters |= maySeveralPrint(program.descendants());
            }
            return bytesRead;
        }
    }
}
