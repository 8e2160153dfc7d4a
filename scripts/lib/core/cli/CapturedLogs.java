package scripts.lib.core.cli;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.util.Daemons;
import scripts.lib.core.util.ExitCodes;

/**
 * Captures the output of the user's programs, so that only masked text ever reaches the run directory.
 *
 * <p>A program prints to a private file, which a thread of this class follows. A pipe would block a program that prints
 * faster than it is masked, and would break for the children of a process that has exited. The checks also need the
 * original text. This class is thread-safe.
 */
public final class CapturedLogs {
    /** This is shorter than the time that Ctrl-C gives an experiment, so that the originals are still deleted. */
    public static final Duration TIME_AFTER_CTRL_C = Duration.ofSeconds(60);

    public static final Duration TIME_AFTER_SECOND_CTRL_C = Duration.ofSeconds(2);

    private static final long POLL_INTERVAL_MS = 100;

    private final Output output;
    private final Map<Path, CapturedLog> logs = new ConcurrentHashMap<>();
    private final Set<CapturedLog> growing = ConcurrentHashMap.newKeySet();
    private volatile Instant deadline = Instant.MAX;

    // These two fields are null unless a log is open.
    private ScratchDirectory originals;
    private ScheduledExecutorService copier;

    CapturedLogs(Output output) {
        this.output = output;
    }

    /** Returns the log that is appended to this file, and creates it on the first call. */
    public synchronized CapturedLog open(Path file) {
        try {
            if (originals == null) {
                originals = ScratchDirectory.create();
                copier = Executors.newSingleThreadScheduledExecutor(Daemons.named("masking"));
                copier.scheduleWithFixedDelay(
                        () -> growing.forEach(this::catchUp), 0, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
            }

            Path key = file.toAbsolutePath().normalize();
            if (!logs.containsKey(key)) {
                new FileOutputStream(file.toFile(), true).close();
                Path original = originals.newFile(file.getFileName().toString());
                logs.put(key, new CapturedLog(file, original, new LogMasker(output.secrets, idPatterns())));
                growing.add(logs.get(key));
            }
            return logs.get(key);
        } catch (IOException e) {
            throw new ExitCodes.Exit(
                    ExitCodes.FAILED, "Cannot capture the output for " + file + ": " + Failures.reason(e) + ".");
        }
    }

    public void giveUpAfter(Duration time) {
        deadline = Instant.now().plus(time);
    }

    /** Completes the masked logs, and deletes the originals. Call this after the programs and the checks have ended. */
    public synchronized void close() {
        if (originals == null) {
            return;
        }

        copier.shutdown();
        for (CapturedLog log : growing) {
            catchUp(log);
            finish(log);
        }
        logs.clear();

        try {
            originals.close();
        } catch (IOException e) {
            output.say("Warning: cannot delete the unmasked logs in %s: %s.", originals, Failures.reason(e));
        }
        originals = null;
    }

    /** Stops at the current end of the original, because a program may print faster than its output is masked. */
    private void catchUp(CapturedLog log) {
        long end = log.original().toFile().length();
        try {
            while (growing.contains(log) && log.copyBlock(end)) {
                if (!Instant.now().isBefore(deadline)) {
                    abandon(log, "there wasn't enough time after Ctrl-C");
                }
            }
        } catch (IOException | RuntimeException | OutOfMemoryError | StackOverflowError e) {
            abandon(log, Failures.reason(e));
        }
    }

    private void finish(CapturedLog log) {
        try {
            if (growing.contains(log)) {
                log.finish();
                growing.remove(log);
            }
        } catch (IOException | RuntimeException | OutOfMemoryError | StackOverflowError e) {
            abandon(log, Failures.reason(e));
        }
    }

    private void abandon(CapturedLog log, String reason) {
        if (growing.remove(log)) {
            output.say("Warning: %s lacks the end of the output: %s.", log.path(), reason);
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
