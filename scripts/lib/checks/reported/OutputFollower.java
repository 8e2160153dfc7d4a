package scripts.lib.checks.reported;

import java.io.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Listens to a program while it runs: to what it prints, or to the log that it writes. */
public final class OutputFollower {
    /** How long a log is left alone before it is read on: lines that come together look as if they were held back. */
    private static final long LOOK_MS = 2;
    /** How often it is asked how many processes the program has. */
    private static final long COUNT_NANOS = 200_000_000;

    private final List<ReportedRecords> said;
    private final List<ProgramOutput> outputs = new ArrayList<>();
    private final List<Thread> readers = new ArrayList<>();
    private volatile boolean hasEnded;
    private volatile boolean hasSeveralWriters;

    public OutputFollower(List<ReportedRecords> said) {
        this.said = said;
    }

    /** Listens to what it prints, and passes that on. */
    void hear(Process program, OutputStream out, OutputStream err) {
        read(new Printed(program, program.getInputStream()), out);
        read(new Printed(program, program.getErrorStream()), err);
    }

    /** Listens to what comes to its log from now on. */
    public void follow(Path log) throws IOException {
        read(new Followed(log, Files.exists(log) ? Files.size(log) : 0), OutputStream.nullOutputStream());
    }

    private void read(InputStream in, OutputStream copy) {
        ProgramOutput output = new ProgramOutput(said, true);
        Thread reader = new Thread(
                () -> {
                    try (in) {
                        output.read(in, copy);
                    } catch (IOException ended) {
                        // with the program
                    }
                },
                "program-output");
        reader.setDaemon(true);
        reader.start();
        outputs.add(output);
        readers.add(reader);
    }

    /** Reads the rest, after the program has ended. What it has left running may print for ever. */
    public void end(long patienceMs) throws InterruptedException {
        hasEnded = true;
        for (Thread reader : readers) {
            reader.join(patienceMs);
        }
    }

    /** Has lines count as lost that a process may have held back: several are known to print. */
    public void noteSeveralWriters() {
        hasSeveralWriters = true;
    }

    /** Returns why the last lines of a program that was killed may be missing; null: they are not. */
    public String whyLinesMayBeLost() {
        if (hasSeveralWriters) {
            return "several processes print: lines of one that was killed may be lost";
        }
        return outputs.stream().allMatch(ProgramOutput::isAtOnce)
                ? null
                : "the program is not seen to write each line at once: if it was killed, its last ones may be lost";
    }

    /** Returns whether several of a program's processes may print: a shell that has started one only waits for it. */
    public static boolean areSeveral(Stream<ProcessHandle> processes) {
        return processes
                        .filter(process -> process.children().findAny().isEmpty())
                        .count()
                > 1;
    }

    /** What a program prints. */
    private final class Printed extends FilterInputStream {
        private final Process program;
        private long counted = System.nanoTime() - COUNT_NANOS;

        Printed(Process program, InputStream in) {
            super(in);
            this.program = program;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            int count = super.read(bytes, from, length);
            if (System.nanoTime() - counted > COUNT_NANOS) {
                counted = System.nanoTime();
                hasSeveralWriters |= areSeveral(program.descendants());
            }
            return count;
        }
    }

    /** A log that is read on as it grows, until the program has ended. */
    private final class Followed extends InputStream {
        private final Path log;
        private final long start;
        private InputStream in;

        Followed(Path log, long start) {
            this.log = log;
            this.start = start;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            while (true) {
                boolean isLast = hasEnded;
                if (in == null && Files.exists(log)) {
                    in = Files.newInputStream(log);
                    in.skipNBytes(start);
                }
                int count = in == null ? -1 : in.read(bytes, from, length);
                if (count > 0 || isLast) {
                    return count;
                }
                try {
                    Thread.sleep(LOOK_MS); // Java cannot wait for a file to grow on all systems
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
