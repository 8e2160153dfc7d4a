package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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
                .anyMatch(commits -> consumer.groups().contains(commits.group));
    }
}
