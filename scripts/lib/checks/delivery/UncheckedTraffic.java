package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;

/**
 * Traffic in a witness ledger that reads, writes or commits records in a way that no check covers.
 *
 * @param kind selects the message, and is the {@code kind} of the {@code unchecked} event
 * @param subject a group, a topic or a type of request
 */
public record UncheckedTraffic(String kind, String subject) {
    /** The proxy writes these kinds to the ledger. The other kinds follow from the ledger's deliveries and commits. */
    private static final Set<String> PROXY_KINDS = Set.of("share-group", "reset", "request");

    public static List<UncheckedTraffic> find(List<File> ledgers) throws IOException {
        return List.copyOf(find(ConsumerLedger.read(ledgers)));
    }

    public String describe(Messages messages) {
        return messages.text("unchecked." + kind, Cli.printable(subject));
    }

    /**
     * Returns an inconclusive verdict without a group or a topic, if this traffic could hide a loss.
     *
     * @param needsCommit accepts the topics whose reads are what the user wants to have checked
     */
    static Optional<ConsumerVerdict> verdict(ConsumerLedger ledger, Predicate<String> needsCommit) {
        List<String> reasons = find(ledger).stream()
                .filter(traffic -> traffic.preventsPass(needsCommit))
                .map(UncheckedTraffic::toClause)
                .toList();
        if (reasons.isEmpty()) {
            return Optional.empty();
        }

        Findings<ConsumerAnomaly> noFindings = new Findings<>(EnumSet.allOf(ConsumerAnomaly.class));
        var outcome = new Verdict.Outcome<>(Result.INCOMPLETE, noFindings, Set.of(), reasons, false);
        return Optional.of(new ConsumerVerdict(outcome, "", "", List.of(), 0, 0));
    }

    /** The input and the output of a relay are each checked. Only its author knows how they should be related. */
    private boolean preventsPass(Predicate<String> needsCommit) {
        return switch (kind) {
            case "input-and-output" -> false;
            case "reads" -> needsCommit.test(subject);
            default -> true;
        };
    }

    private String toClause() {
        String sentence = describe(Diagnosis.ENGLISH);
        return sentence.substring(0, 1).toLowerCase(Locale.ROOT) + sentence.substring(1, sentence.length() - 1);
    }

    static Set<UncheckedTraffic> find(ConsumerLedger ledger) {
        Set<UncheckedTraffic> found = new LinkedHashSet<>();
        for (var recorded : ledger.unchecked) {
            String kind = PROXY_KINDS.contains(recorded.getKey()) ? recorded.getKey() : "request";
            found.add(new UncheckedTraffic(kind, recorded.getValue()));
        }
        boolean hasInput = found.stream().anyMatch(traffic -> traffic.kind.equals("share-group"));

        for (ConsumerLedger.Consumer consumer : ledger.consumers) {
            for (String topic : consumer.topicsWithDeliveries()) {
                hasInput = true;
                if (!isCommitted(ledger, consumer, topic) && !ledger.isInternal(topic)) {
                    found.add(new UncheckedTraffic("reads", topic));
                }
            }
        }

        for (ConsumerLedger.GroupCommits commits : ledger.commits()) {
            if (!new CommitChecker(commits, ledger).checksAll(commits.confirmed.keySet())) {
                found.add(new UncheckedTraffic("commits", commits.group));
            }
        }

        if (hasInput && ledger.hasProducers) {
            found.add(new UncheckedTraffic("input-and-output", ""));
        }
        return found;
    }

    private static boolean isCommitted(ConsumerLedger ledger, ConsumerLedger.Consumer consumer, String topic) {
        return ledger.commits().stream()
                .filter(commits -> commits.topic.equals(topic) && !commits.confirmed.isEmpty())
                .anyMatch(commits -> consumer.groups().contains(commits.group)
                        || (consumer.mayReadFor(commits.group) && mayHaveNamelessReader(ledger, commits)));
    }

    /**
     * A transactional producer may commit for a consumer that has never named the group. Kafka Streams may restore a
     * table from its input topic with such a consumer.
     */
    private static boolean mayHaveNamelessReader(ConsumerLedger ledger, ConsumerLedger.GroupCommits commits) {
        return ledger.streamsGroups.contains(commits.group)
                || ledger.consumers.stream()
                        .noneMatch(consumer -> consumer.groups().contains(commits.group)
                                && consumer.topicsWithDeliveries().contains(commits.topic));
    }
}
