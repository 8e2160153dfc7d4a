package scripts.lib.steps.watchisr;

import static java.util.stream.Collectors.joining;
import static scripts.lib.core.util.ExitCodes.MISSED;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeSet;
import scripts.lib.core.cli.Output;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.core.util.Phrases;

/** Describes a snapshot, or the change between two, in phrases that fit on a line. */
final class StateText {
    /** No list in a line has more items than this, however large the cluster is. */
    static final int MAX_LISTED = 5;

    private StateText() {}

    static List<String> describe(Snapshot now) {
        Map<String, ReplicaCounts> counts = now.countsByTopic();
        List<String> topics = now.topicsWorstFirst().stream()
                .map(name ->
                        counts.get(name).partitions() == 0 ? "no topic " + name : name + " " + inSync(counts.get(name)))
                .toList();
        String worst = topics.isEmpty() ? "no topics" : Output.printable(Phrases.firstOf(topics, MAX_LISTED));

        List<String> parts = describeCluster(now);
        parts.add("in-sync replicas " + inSync(now.total()) + " (" + worst + ")");
        stillListed(now).ifPresent(parts::add);
        return parts;
    }

    private static List<String> describeCluster(Snapshot now) {
        List<String> parts = new ArrayList<>(List.of(describeQuorum(now.quorum())));
        if (now.nodesWith(Snapshot.Port.ANSWERS).size() < now.nodes().size()) {
            parts.add(new TreeSet<>(now.nodes().values())
                    .stream()
                            .map(port -> port + " " + commas(now.nodesWith(port)))
                            .collect(joining(", ", "ports: ", "")));
        }
        if (!now.controllers().isEmpty()) {
            parts.add("dedicated controllers " + commas(now.controllers()));
        }

        ReplicaCounts total = now.total();
        parts.add((now.alive() ? "" : "last known: ") + "brokers " + commas(now.brokers()));
        parts.add("online " + total.online() + " of " + total.partitions());
        parts.add("URP " + total.underReplicated());
        return parts;
    }

    static String describeQuorum(Snapshot.Quorum quorum) {
        String suffix = quorum.mayBeEarlier() ? " or before" : "";
        return switch (quorum.status()) {
            case ACTIVE -> "controller " + quorum.controller() + " epoch " + quorum.epoch();
            case NO_LEADER -> "no active controller since " + Output.timestamp(quorum.since()) + suffix;
            case LOST -> "quorum lost, metadata frozen since " + Output.timestamp(quorum.since()) + suffix;
            case NOT_SHOWN -> "controller not shown";
            case FAILED -> "controller unknown (the request failed)";
            case UNKNOWN -> "controller unknown (no response yet)";
            case DENIED -> "controller not shown (the principal needs DESCRIBE on the cluster)";
            case UNSUPPORTED -> "no KRaft quorum reported";
        };
    }

    /** Returns phrases such as "broker 2 left 16 ISRs". */
    static List<String> isrMoves(Snapshot before, Snapshot now) {
        Map<Integer, Integer> gains = now.isrs();
        before.isrs().forEach((id, count) -> gains.merge(id, -count, Integer::sum));

        List<String> moves = new ArrayList<>();
        gains.forEach((id, gain) -> {
            if (gain != 0 && !before.equals(Snapshot.EMPTY)) {
                moves.add("broker " + id + (gain < 0 ? " left " : " joined ") + Phrases.countOf(Math.abs(gain), "ISR"));
            }
        });
        return moves;
    }

    /** Lays out a change for a terminal. The parts that don't fit move to further lines, so that none is cut off. */
    static List<String> news(Snapshot before, Snapshot now, int width) {
        List<String> parts = isrMoves(before, now);
        if (!now.countsByTopic().equals(before.countsByTopic())) {
            parts.add("in-sync replicas " + inSync(now.total()));
        }
        parts.addAll(describeCluster(now));
        if (!before.equals(Snapshot.EMPTY)) {
            parts.removeAll(describeCluster(before));
        }
        boolean doAllAnswer =
                now.nodesWith(Snapshot.Port.ANSWERS).size() == now.nodes().size();
        if (doAllAnswer
                && before.nodesWith(Snapshot.Port.ANSWERS).size()
                        < before.nodes().size()) {
            parts.add("ports: answers " + commas(now.nodesWith(Snapshot.Port.ANSWERS)));
        }

        if (parts.isEmpty()) {
            new Findings(now).headline().forEach(finding -> parts.add(finding.text()));
        }
        if (parts.isEmpty()) {
            parts.add("in-sync replicas " + inSync(now.total()));
        }

        String time = now.ts().replaceFirst(".*T(.*\\.\\d{3}).*", "$1 ");
        List<String> lines = new ArrayList<>();
        String line = time + withoutDates(parts.remove(0));
        for (String part : parts.stream().map(StateText::withoutDates).toList()) {
            if ((line + " | " + part).length() <= width) {
                line += " | " + part;
            } else {
                lines.add(line);
                line = " ".repeat(time.length()) + part;
            }
        }
        lines.add(line);
        return lines;
    }

    /** Lists the reasons why the cluster isn't in sync, or else its whole state. */
    static Exit missed(String problem, Snapshot now) {
        ReplicaCounts total = now.total();
        StringJoiner reasons = new StringJoiner("; ").setEmptyValue(String.join("; ", describe(now)));
        if (now.quorum().isLeaderless() || now.quorum().status() == QuorumStatus.UNKNOWN) {
            reasons.add(describeQuorum(now.quorum()));
        }
        if (!now.isUnderstood()) {
            reasons.add("unknown, because the metadata doesn't follow Apache Kafka's rules");
        }
        if (!now.missingTopics().isEmpty()) {
            reasons.add("topic " + Phrases.firstOf(now.missingTopics(), MAX_LISTED) + " doesn't exist");
        }
        if (!now.reassigned().isEmpty()) {
            reasons.add("a reassignment is moving "
                    + Phrases.countOf(now.reassigned().size(), "partition"));
        }
        if (total.underReplicated() > 0) {
            reasons.add("in-sync replicas " + inSync(total));
        }
        if (total.offline() > 0) {
            reasons.add("online partitions " + total.online() + " of " + total.partitions());
        }
        for (int id : now.failedNodes()) {
            String failure = switch (now.nodes().getOrDefault(id, Snapshot.Port.ANSWERS)) {
                case REFUSES -> " refuses connections";
                case SILENT -> now.rejecting().contains(id) ? " rejects the credentials or TLS" : " doesn't respond";
                case ANSWERS -> " is fenced";
            };
            reasons.add("node " + id + failure);
        }
        return new Exit(MISSED, problem + ". Current state: " + reasons + ".");
    }

    static String withoutDates(String text) {
        return text.replaceAll("\\d{4}-\\d\\d-\\d\\dT([\\d:]{8})\\S*Z", "$1");
    }

    /** Other tools show the metadata as it is, so this explains why their counts differ. */
    static Optional<String> stillListed(Snapshot now) {
        ReplicaCounts listed = now.listed();
        return Optional.of("metadata still lists " + listed.online() + " online, " + listed.inSync() + " in sync")
                .filter(text -> !listed.equals(now.total()));
    }

    static String inSync(ReplicaCounts counts) {
        return counts.partitions() == 0 ? "none" : counts.inSync() + " of " + counts.replicas();
    }

    static String commas(Collection<Integer> ids) {
        return ids.isEmpty() ? "none" : ids.stream().map(String::valueOf).collect(joining(","));
    }
}
