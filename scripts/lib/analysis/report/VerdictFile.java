package scripts.lib.analysis.report;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import scripts.lib.core.events.Event;

/**
 * How the lab says that its run ended: what {@code verdict.json} has, also of a run that came to no verdict.
 *
 * @param answers about a mystery; empty if there was none
 */
record VerdictFile(Event json, List<GivenAnswer> answers) {
    private static final int MOST_BYTES = 1_000_000;
    private static final Set<String> OUTCOMES = Set.of("pass", "incomplete", "fail");

    /** Reads the file of a run's folder, if there is one that can be read: the page has its events without it. */
    static Optional<VerdictFile> read(Path folder) {
        Path file = folder.resolve("verdict.json");
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            Event json = new Event(JSON.std.mapFrom(in.readNBytes(MOST_BYTES)));
            List<GivenAnswer> answers =
                    json.objects("answers").stream().map(GivenAnswer::of).toList();
            return Optional.of(new VerdictFile(json, answers)).filter(end -> OUTCOMES.contains(end.verdict()));
        } catch (IOException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    String verdict() {
        return json.text("verdict");
    }

    /** Returns what it says of the run; of earlier releases, that begins with the outcome in capitals. */
    String sentence() {
        return json.text("sentence", json.text("text", ""));
    }

    String scenario() {
        return json.text("scenario", "");
    }

    String acks() {
        return json.text("acks", "");
    }

    String acksOfLoad() {
        return json.object("load").map(load -> load.text("acks", "")).orElse("");
    }

    Optional<Double> seconds() {
        return json.value("tookMs") instanceof Number ms ? Optional.of(ms.doubleValue() / 1000) : Optional.empty();
    }

    /** Returns whether a step did not end. */
    boolean brokeOff() {
        return json.objects("steps").stream().anyMatch(step -> step.denies("complete"));
    }
}
