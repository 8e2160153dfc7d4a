package scripts.lib.core.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.util.Daemons;

/**
 * The files to which the user's programs print. They are masked last, because the checks need the original text, and
 * because neither the verdict nor the repair of the cluster may wait for it.
 */
public final class CapturedLogs {
    /** This is shorter than the time that Ctrl-C gives an experiment, so that the unmasked files can be named. */
    public static final Duration TIME_AFTER_CTRL_C = Duration.ofSeconds(60);

    public static final Duration TIME_AFTER_SECOND_CTRL_C = Duration.ofSeconds(2);

    private final Output output;
    private final List<Supplier<List<Path>>> sources = new CopyOnWriteArrayList<>();
    private final Set<Path> handled = new HashSet<>();
    private volatile Instant deadline = Instant.MAX;

    CapturedLogs(Output output) {
        this.output = output;
    }

    /** The files needn't exist yet. */
    public void add(Supplier<List<Path>> files) {
        sources.add(files);
    }

    public void giveUpAfter(Duration time) {
        deadline = Instant.now().plus(time);
    }

    /** Masks each file once, and names those that stay unmasked. Its own thread protects it from an interrupt. */
    public synchronized void mask() {
        CompletableFuture.runAsync(this::maskRemaining, task -> Daemons.start("masking", task))
                .join();
    }

    private void maskRemaining() {
        LogMasker masker =
                new LogMasker(output.secrets, idPatterns(), () -> !Instant.now().isBefore(deadline));
        for (Path log : sources.stream().flatMap(files -> files.get().stream()).toList()) {
            try {
                if (handled.add(log)) {
                    masker.mask(log);
                }
            } catch (IOException | RuntimeException | OutOfMemoryError | StackOverflowError e) {
                output.say(
                        "Warning: cannot mask the passwords in %s: %s. Check it before you share it.",
                        log, Failures.reason(e));
            }
        }
    }

    private List<Pattern> idPatterns() {
        return Stream.of("--stored", "--processed")
                .map(output.spec::findOption)
                .filter(Objects::nonNull)
                .map(option -> option.<Pattern>getValue())
                .filter(Objects::nonNull)
                .toList();
    }
}
