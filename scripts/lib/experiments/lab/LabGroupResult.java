package scripts.lib.experiments.lab;

import java.nio.file.Path;
import java.util.*;
import java.util.stream.Collectors;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * What the check of the consumer group came to. The lab's own says what it processed; of the user's own, a witness saw
 * what it was delivered and what it committed.
 *
 * @param group its name
 * @param verdicts of a program that writes as well, also those on what it wrote
 */
record LabGroupResult(String group, List<? extends Verdict<?>> verdicts) {
    static LabGroupResult of(ProcessingVerdict processing) {
        return new LabGroupResult(processing.head().group(), List.of(processing));
    }

    /** Returns the worst verdict: pass, incomplete or fail. */
    String verdict() {
        return Verdict.worst(verdicts).word();
    }

    boolean hasFailed() {
        return verdict().equals("fail");
    }

    /** Returns the last line of a lab whose group has failed. */
    String failure(Messages words, String counts, Path ledger) {
        if (meaning().equals("unsaid")) {
            return words.text("verdict.fail-processed", unsaid(), counts);
        }
        return verdicts.get(0) instanceof ProcessingVerdict
                ? words.text("verdict.fail-processing", counts, ledger)
                : (words.text("verdict.fail-group", counts, ledger) + " " + reasons(words)).strip();
    }

    /** Returns which text says what it came to: the verdict, or what the program's own word adds to it. */
    String meaning() {
        var said = verdicts.stream().collect(Collectors.partitioningBy(ReportedVerdict.class::isInstance));
        if (said.get(true).isEmpty() || verdict().equals("incomplete")) {
            return verdict();
        }
        if (!hasFailed()) {
            return "said";
        }
        return Verdict.worst(said.get(false)).word().equals("fail") ? "fail" : "unsaid";
    }

    /** Returns how many records were committed that the program does not say to be processed. */
    private long unsaid() {
        return verdicts.stream()
                .filter(ReportedVerdict.class::isInstance)
                .mapToLong(verdict -> ((ReportedVerdict) verdict).count(ReportedAnomaly.NOT_PROCESSED))
                .sum();
    }

    /** Returns why records are lost that a program of the user's own wrote; empty if none are, or it is not known. */
    String reasons(Messages words) {
        List<DeliveryVerdict> written = verdicts.stream()
                .filter(DeliveryVerdict.class::isInstance)
                .map(DeliveryVerdict.class::cast)
                .toList();
        return new LabDelivery(written).reasonsOfFailure(words);
    }

    /** Returns why not everything is proved. */
    List<String> incomplete() {
        return verdicts.stream()
                .flatMap(verdict -> verdict.incomplete().stream())
                .toList();
    }

    /** Returns the counts as a part of the last line. */
    String counts(Messages words) {
        return verdicts.stream()
                .map(verdict -> counts(verdict, words))
                .filter(counts -> !counts.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static String counts(Verdict<?> verdict, Messages words) {
        if (verdict instanceof ProcessingVerdict processing) {
            return words.text(
                    "verdict.processing",
                    processing.counts().processed(),
                    processing.count(ProcessingAnomaly.SKIPPED),
                    processing.count(ProcessingAnomaly.TWICE));
        }
        if (verdict instanceof ConsumerVerdict consumers) {
            long skipped = consumers.count(ConsumerAnomaly.SKIPPED);
            return words.text("verdict.group", consumers.committed(), skipped);
        }
        if (verdict instanceof ReportedVerdict said) {
            return words.text("verdict.processed", said.said());
        }
        return "";
    }

    /** Adds it to verdict.json. */
    void addTo(EventFields json) {
        if (verdicts.get(0) instanceof ProcessingVerdict processing) {
            json.with("processing", processing.fields());
        } else {
            json.with("consumers", verdicts.stream().map(Verdict::fields).toList());
        }
    }
}
