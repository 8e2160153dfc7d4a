package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.MinIsrCap;
import scripts.lib.core.kafka.MinIsrs;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PartitionState;
import scripts.lib.core.util.Phrases;

/**
 * The topics that the principal can describe.
 *
 * @param gaps the effects that describe missing evidence
 * @param unclean the topics that allow unclean elections
 * @param unlisted the in-sync brokers that have no address for this client
 */
record TopicForecast(
        List<PartitionReplicas> partitions, List<Effect> gaps, Set<String> unclean, Set<Integer> unlisted) {
    private static final int MAX_LISTED_TOPICS = 10;

    /** Queries the topics, and checks that none is hidden on the nodes that are about to fail. */
    static TopicForecast query(Admin admin, List<Integer> liveBrokers, List<Integer> failing, int timeoutMs)
            throws ExecutionException, InterruptedException {
        // Kafka silently omits the topics that the principal can't describe, but it lists their log directories.
        Set<String> hidden = ClusterNodes.topicsOnDisk(
                admin, liveBrokers.stream().filter(failing::contains).toList());
        Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        hidden.removeAll(names);

        List<Effect> gaps = new ArrayList<>();
        if (!hidden.isEmpty()) {
            String topics = hidden.size() + (hidden.size() == 1 ? " topic" : " topics");
            String sentence = "The impact on " + topics + " is unknown, because the principal lacks DESCRIBE.";
            gaps.add(new Effect(Effect.Risk.HARM, sentence, "hidden", List.of(hidden.size())));
        }

        MinIsrs minIsrs = withDefaults(admin, MinIsrs.query(admin, names, timeoutMs), liveBrokers, gaps);
        List<PartitionReplicas> partitions = new ArrayList<>();
        Set<Integer> unlisted = new TreeSet<>();
        for (TopicDescription topic :
                new TreeMap<>(admin.describeTopics(names).allTopicNames().get()).values()) {
            for (var partition : topic.partitions()) {
                partitions.add(PartitionReplicas.of(topic.name(), partition));
                partition.isr().stream()
                        .filter(node -> node.isEmpty() && partition.isr().size() > 1)
                        .forEach(node -> unlisted.add(node.id()));
            }
        }

        MinIsrCap cap = minIsrs.queryCap(admin, partitions, timeoutMs);
        partitions.replaceAll(partition -> minIsrs.applyTo(partition, cap));
        return new TopicForecast(partitions, gaps, minIsrs.topicsWith(MinIsrs.Policy::allowsUncleanElection), unlisted);
    }

    /** Any live broker may become a leader, so a topic without its own value gets the highest default. */
    private static MinIsrs withDefaults(Admin admin, MinIsrs minIsrs, List<Integer> liveBrokers, List<Effect> gaps)
            throws ExecutionException, InterruptedException {
        if (!minIsrs.failures().isEmpty()) {
            ExecutionException failure = minIsrs.failures().values().iterator().next();
            if (failure.getCause() instanceof AuthorizationException) {
                String reason = "the principal needs DESCRIBE_CONFIGS on the topics to read their min ISR";
                throw new ExecutionException(new AuthorizationException(reason));
            }
            throw failure;
        }

        try {
            return minIsrs.withHighestDefault(admin, liveBrokers);
        } catch (ExecutionException e) {
            String sentence = "A broker may have a higher min ISR, because the brokers' settings couldn't be read.";
            gaps.add(new Effect(Effect.Risk.NONE, sentence, "defaults-unknown", List.of()));
            return minIsrs;
        }
    }

    /** Returns the effect on the partitions, followed by anything that makes it uncertain. */
    List<Effect> effects(ImpactModel before, ImpactModel after) {
        Effect expected = effect(before, after);
        Effect worstCase = effect(before, after.withSlowLinksCut());

        List<Effect> effects = new ArrayList<>(List.of(expected));
        if (!worstCase.equals(expected)) {
            String sentence = "Slow links may stop writes to more partitions.";
            effects.add(new Effect(
                    worstCase.isHarmful() ? Effect.Risk.HARM : Effect.Risk.NONE, sentence, "slow-links", List.of()));
        }
        uncleanElections(before, after).ifPresent(effects::add);
        effects.addAll(gaps);
        return effects;
    }

    Optional<Effect> unreachableLeaders(ImpactModel after, List<Integer> failing, List<Integer> outOfReach) {
        List<TopicPartition> atRisk = partitions.stream()
                .filter(each -> !Collections.disjoint(each.isr(), failing))
                .filter(each -> nextLeaderOf(each, after, outOfReach)
                        .filter(next -> next != each.leader() && (outOfReach.contains(next) || unlisted.contains(next)))
                        .isPresent())
                .map(PartitionReplicas::partition)
                .toList();
        String names = Phrases.firstOf(atRisk, MAX_LISTED_TOPICS);
        String sentence = "This client can't reach the next leader of " + names + ".";
        return Optional.of(new Effect(Effect.Risk.HARM, sentence, "unreachable-leader", List.of(names)))
                .filter(unused -> !atRisk.isEmpty());
    }

    /**
     * Kafka keeps a leader, or replaces it with the first in-sync replica, whether or not clients can reach that
     * broker.
     * The metadata omits a leader that has no address for this client.
     */
    private Optional<Integer> nextLeaderOf(PartitionReplicas each, ImpactModel after, List<Integer> outOfReach) {
        Stream<Integer> current = each.leader() < 0 ? unlisted.stream() : Stream.of(each.leader());
        return Stream.concat(current, each.replicas().stream())
                .filter(id -> each.isr().contains(id)
                        && (outOfReach.contains(id) || !after.downBrokers().contains(id)))
                .findFirst();
    }

    private Optional<Effect> uncleanElections(ImpactModel before, ImpactModel after) {
        List<TopicPartition> atRisk = partitions.stream()
                .filter(each -> unclean.contains(each.topic()) && each.leavesOnlyStaleReplicas(before, after))
                .map(PartitionReplicas::partition)
                .toList();
        String names = Phrases.firstOf(atRisk, MAX_LISTED_TOPICS);
        String sentence = "Acknowledged records may be lost in " + names
                + ", because an unclean election can promote a replica that is behind.";
        return atRisk.isEmpty()
                ? Optional.empty()
                : Optional.of(new Effect(Effect.Risk.HARM, sentence, "unclean", List.of(names)));
    }

    private Effect effect(ImpactModel before, ImpactModel after) {
        List<Effect.StoppedPartition> stopped = new ArrayList<>();
        for (PartitionReplicas partition : partitions) {
            if (partition.minIsr() == PartitionReplicas.UNKNOWN_MIN_ISR) {
                return Effect.unknown("the broker doesn't report min.insync.replicas");
            } else if (partition.isOnlineIn(before) && !partition.isOnlineIn(after)) {
                stopped.add(new Effect.StoppedPartition(partition.partition(), PartitionState.NO_LEADER));
            } else if (partition.isWritableIn(before) && !partition.isWritableIn(after)) {
                stopped.add(new Effect.StoppedPartition(partition.partition(), PartitionState.UNDER_MIN_ISR));
            }
        }
        stopped.sort(Comparator.comparing(Effect.StoppedPartition::state));

        int total = partitions.size();
        int offline = (int) stopped.stream()
                .filter(each -> each.state() == PartitionState.NO_LEADER)
                .count();
        int under = stopped.size() - offline;
        List<String> stopping = stopped.stream()
                .map(each -> each.partition().topic())
                .distinct()
                .sorted()
                .toList();
        boolean isFrozen = after.controller() == ImpactModel.NONE;
        String sentence = "Of " + total + (total == 1 ? " partition, " : " partitions, ")
                + under + (under == 1 ? " falls" : " fall") + " under min ISR and "
                + offline + (offline == 1 ? " goes" : " go") + " offline"
                + (isFrozen ? ", according to the last known metadata." : ".");
        if (!stopping.isEmpty()) {
            String names = stopping.stream().limit(MAX_LISTED_TOPICS).collect(joining(", "))
                    + (stopping.size() > MAX_LISTED_TOPICS ? " and others" : "");
            String count = stopping.size() + (stopping.size() == 1 ? " topic" : " topics");
            sentence += " Writes with acks=all stop in " + count + ": " + names + ".";
        }

        Effect.Risk lesserRisk = under > 0 ? Effect.Risk.UNDER_MIN_ISR : Effect.Risk.NONE;
        Effect.Risk worst = offline > 0 ? Effect.Risk.OFFLINE : lesserRisk;
        return new Effect(worst, sentence, isFrozen ? "frozen" : "partitions", List.of(total, under, offline), stopped);
    }
}
