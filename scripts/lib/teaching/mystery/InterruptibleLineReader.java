package scripts.lib.teaching.mystery;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.commons.io.input.BoundedInputStream;
import scripts.lib.core.util.Daemons;

/** Reads lines on a background thread, so that Ctrl-C can interrupt a caller that is waiting for input. */
final class InterruptibleLineReader {
    /** No student types this much, so the rest of the input is ignored. */
    private static final int MAX_INPUT_BYTES = 1 << 16;

    /** An empty optional marks the end of the input. */
    private final BlockingQueue<Optional<String>> lines = new LinkedBlockingQueue<>();

    private boolean isAtEnd;

    InterruptibleLineReader(InputStream in) {
        Daemons.start("typed-lines", () -> readAll(in));
    }

    /** Waits for the next line, and returns empty at the end of the input. */
    Optional<String> readLine() throws InterruptedException {
        Optional<String> line = isAtEnd ? Optional.empty() : lines.take();
        isAtEnd = line.isEmpty();
        return line;
    }

    private void readAll(InputStream in) {
        try {
            InputStream limited = BoundedInputStream.builder()
                    .setInputStream(in)
                    .setMaxCount(MAX_INPUT_BYTES)
                    .get();
            BufferedReader reader = new BufferedReader(new InputStreamReader(limited, StandardCharsets.UTF_8));
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                lines.add(Optional.of(line));
            }
        } catch (IOException closed) {
            // A read error counts as the end of the input.
        } finally {
            lines.add(Optional.empty());
        }
    }
}
