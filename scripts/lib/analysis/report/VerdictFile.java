package scripts.lib.analysis.report;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import scripts.lib.checks.stored.ResultReader;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.events.Event;

/**
 * The contents of {@code verdict.json}, which the lab writes at the end of a run, even if the run was aborted.
 *
 * @param answers the student's answers; empty if the run had no mystery
 */
record VerdictFile(Result verdict, Event json, List<GivenAnswer> answers) {
    private static final int MAX_BYTES = 1_000_000;

    /** Reads the file in a run's directory. A missing or invalid file is ignored, because the events are sufficient. */
    static Optional<VerdictFile> read(Path runDirectory) {
        Path file = runDirectory.resolve("verdict.json");
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }

        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            Event json = new Event(JSON.std.mapFrom(in.readNBytes(MAX_BYTES)));
            List<GivenAnswer> answers =
                    json.objects("answers").stream().map(GivenAnswer::fromJson).toList();
            return ResultReader.verdictOf(json).map(verdict -> new VerdictFile(verdict, json, answers));
        } catch (IOException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns the run's summary. Earlier releases wrote only "text", which starts with the outcome in upper case. */
    String message() {
        return json.text("sentence", json.text("text", ""));
    }

    /** Returns the explanations that follow the summary. */
    List<String> details() {
        return json.list("details").stream().map(String::valueOf).toList();
    }

    String scenario() {
        return json.text("scenario", "");
    }

    String acks() {
        return json.text("acks", "");
    }

    String loadAcks() {
        return json.object("load").map(load -> load.text("acks", "")).orElse("");
    }

    Optional<Double> durationSeconds() {
        return json.value("tookMs") instanceof Number ms ? Optional.of(ms.doubleValue() / 1000) : Optional.empty();
    }

    /** Returns true if any step of the run didn't complete. */
    boolean isAborted() {
        return json.objects("steps").stream().anyMatch(step -> step.denies("complete"));
    }
}
