package scripts.lib.teaching.mystery;

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.*;

/** Lines of a stream, read by a thread of its own: whoever waits for one can be interrupted, as by Ctrl-C. */
final class InterruptibleLineReader {
    /** An empty one is the end. */
    private final BlockingQueue<Optional<String>> lines = new LinkedBlockingQueue<>();

    private boolean isOver;

    InterruptibleLineReader(InputStream in) {
        Thread reader = new Thread(() -> read(in), "typed-lines");
        reader.setDaemon(true);
        reader.start();
    }

    private void read(InputStream in) {
        try {
            BufferedReader reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                lines.add(Optional.of(line));
            }
        } catch (IOException closed) {
            // is an end as well
        } finally {
            lines.add(Optional.empty());
        }
    }

    /** Waits for the next line. Returns nothing after the last one. */
    Optional<String> next() throws InterruptedException {
        Optional<String> line = isOver ? Optional.empty() : lines.take();
        isOver = line.isEmpty();
        return line;
    }
}
