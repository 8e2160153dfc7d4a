package scripts.lib.checks.reported;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Follows a running program's stdout and stderr, or its log file, and collects the records that it reports. */
public final class OutputFollower {
    /** This must be short, because reading several lines at once makes the program look as if it buffers its output. */
    private static final long POLL_INTERVAL_MS = 2;

    private static final long PROCESS_COUNT_INTERVAL_NANOS = 200_000_000;

    private final List<ReportedRecords> collectors;
    private final List<ProgramOutput> outputs = new ArrayList<>();
    private final List<Thread> readers = new ArrayList<>();
    private volatile boolean hasProgramExited;
    private volatile boolean hasSeveralWriters;

    public OutputFollower(List<ReportedRecords> collectors) {
        this.collectors = collectors;
    }

    /** Follows the program's stdout and stderr, and copies them to the given streams. */
    void followOutput(Process program, OutputStream out, OutputStream err) {
        startReader(new ProcessStream(program, program.getInputStream()), out);
        startReader(new ProcessStream(program, program.getErrorStream()), err);
    }

    /** Follows the lines that are appended to the log file from now on. The file doesn't have to exist yet. */
    public void followLog(Path log) throws IOException {
        long startPosition = Files.exists(log) ? Files.size(log) : 0;
        startReader(new GrowingFileStream(log, startPosition), OutputStream.nullOutputStream());
    }

    private void startReader(InputStream in, OutputStream copy) {
        ProgramOutput output = new ProgramOutput(collectors, ProgramOutput.Source.LIVE);
        Runnable readToEnd = () -> {
            try (in) {
                output.read(in, copy);
            } catch (IOException ignored) {
                // The stream closes when the program exits.
            }
        };

        Thread reader = new Thread(readToEnd, "program-output");
        reader.setDaemon(true);
        reader.start();
        outputs.add(output);
        readers.add(reader);
    }

    /**
     * Reads the remaining output after the program has exited.
     *
     * @param timeoutMs limits the wait for each stream, because a leftover child process may keep printing forever
     */
    public void finish(long timeoutMs) throws InterruptedException {
        hasProgramExited = true;
        for (Thread reader : readers) {
            reader.join(timeoutMs);
        }
    }

    /** Records that several processes write to the output. Any one of them may have buffered lines and lost them. */
    public void recordSeveralWriters() {
        hasSeveralWriters = true;
    }

    /** Returns why a killed program's last lines may be missing, or null if every line was written immediately. */
    public String whyLinesMayBeLost() {
        if (hasSeveralWriters) {
            return "several processes print: lines of one that was killed may be lost";
        }
        return outputs.stream().allMatch(ProgramOutput::isUnbuffered)
                ? null
                : "the program is not seen to write each line at once: if it was killed, its last ones may be lost";
    }

    /** Returns true if more than one process may print. A parent, such as a shell, is assumed only to wait. */
    public static boolean maySeveralPrint(Stream<ProcessHandle> processes) {
        long leafProcesses = processes
                .filter(process -> process.children().findAny().isEmpty())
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

    /** Reads a growing file, like {@code tail -f}, until the program has exited. */
    private final class GrowingFileStream extends InputStream {
        private final Path file;
        private final long startPosition;
        private InputStream in;

        GrowingFileStream(Path file, long startPosition) {
            this.file = file;
            this.startPosition = startPosition;
        }

        @Override
        public int read() throws IOException {
            byte[] singleByte = new byte[1];
            return read(singleByte, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(singleByte[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            while (true) {
                // Check the flag before reading, so that the last attempt sees all of the program's output.
                boolean isLastAttempt = hasProgramExited;
                if (in == null && Files.exists(file)) {
                    in = Files.newInputStream(file);
                    in.skipNBytes(startPosition);
                }

                int bytesRead = in == null ? -1 : in.read(bytes, offset, length);
                if (bytesRead > 0 || isLastAttempt) {
                    return bytesRead;
                }

                // Java has no portable way to wait for a file to grow.
                try {
                    Thread.sleep(POLL_INTERVAL_MS);
                } catch (InterruptedException e) {
                    return -1;
                }
            }
        }

        @Override
        public void close() throws IOException {
            if (in != null) {
                in.close();
            }
        }
    }
}
