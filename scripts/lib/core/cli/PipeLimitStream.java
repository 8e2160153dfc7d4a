package scripts.lib.core.cli;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Rejects a pipe that doesn't end, for a command that can answer only after it has read everything. */
public final class PipeLimitStream extends FilterInputStream {
    private static final long MAX_BYTES = 1L << 30;
    private static final long MAX_LINES = 10_000_000;

    private long bytes;
    private long lines;

    public PipeLimitStream(InputStream pipe) {
        super(pipe);
    }

    @Override
    public int read() throws IOException {
        byte[] buffer = new byte[1];
        return read(buffer, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(buffer[0]);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = in.read(buffer, offset, length);
        for (int i = offset; i < offset + count; i++) {
            lines += buffer[i] == '\n' ? 1 : 0;
        }

        bytes += Math.max(0, count);
        if (bytes > MAX_BYTES || lines > MAX_LINES) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "The piped input has more than 1 GB or 10 million lines. Save it to a file, and pass that file.");
        }
        return count;
    }
}
