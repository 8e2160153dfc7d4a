package scripts.lib.experiments.crash;

import java.util.Collections;
import java.util.Locale;
import java.util.SortedSet;
import java.util.stream.IntStream;
import scripts.lib.checks.output.IdTally;
import scripts.lib.checks.output.OutputAdvice;
import scripts.lib.checks.output.OutputTally;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.app.AppSession;

/** Ends a run early if the output doesn't match the input even without a fault, because the options don't fit then. */
final class BaselineCheck {
    private BaselineCheck() {}

    static void requireProxiedWrites(AppSession session, OutputTally tally) {
        boolean hasOnlyTopics = session.setup.outputCommand().isEmpty();
        if (hasOnlyTopics
                && tally.size() > 0
                && Collections.disjoint(session.traffic.writtenTopics(), session.setup.outputTopics())) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The application's producer bypasses the proxy. Make all of its clients connect to"
                            + " $KAFKA_BOOTSTRAP.");
        }
    }

    static void requireEachIdOnce(AppSession session, IdTally tally) {
        int fed = session.feeder.count();
        long missing =
                IntStream.range(0, fed).filter(index -> !tally.contains(index)).count();
        if (missing > 0) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    String.format(
                            Locale.ROOT,
                            "Even without a fault, %,d of %,d input IDs didn't appear in %s. %s",
                            missing,
                            fed,
                            session.setup.describeOutput(),
                            suggest(session, tally, missing == fed)));
        }

        // A further copy would hide the loss of another.
        if (2 * (tally.size() - fed) > fed) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    String.format(
                            Locale.ROOT,
                            "Even without a fault, %,d input records produced %,d output records. If that is intended,"
                                    + " add --compare records.",
                            fed,
                            tally.size()));
        }
    }

    private static String suggest(AppSession session, IdTally tally, boolean isAllMissing) {
        SortedSet<String> others = session.traffic.writtenTopics();
        others.removeAll(session.setup.outputTopics());
        others.removeIf(topic -> topic.matches(".*-(changelog|repartition)"));

        if (!tally.unmatched().isEmpty()) {
            return OutputAdvice.suggest(session.setup.input(), tally.unmatched());
        }
        if (!others.isEmpty()) {
            return "The application wrote to " + String.join(", ", others) + ". Add --output " + others.first()
                    + " if that is an output, or --compare records if the application filters records.";
        }
        if (!isAllMissing) {
            return "If the application filters records, add --compare records.";
        }
        return session.setup.outputCommand().isPresent()
                ? "The output command printed nothing. Check it, and whether the application accepts the input"
                        + " (--input-value)."
                : "The proxy saw no writes. Either the producer bypasses it and needs $KAFKA_BOOTSTRAP, or the"
                        + " application rejects the input and needs --input-value or --input-file.";
    }
}
