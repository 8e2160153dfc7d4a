package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import scripts.lib.core.forecast.Impact;
import scripts.lib.core.forecast.StopForecast;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.PartitionState;
import scripts.lib.core.util.Phrases;

/** Turns a forecast into sentences, and marks those for which a fault is refused. */
final class ForecastText {
    private static final int MAX_NAMES = 10;

    private ForecastText() {}

    static Effect aboutQuorum(ImpactModel after) {
        long left = after.connectedVoters();
        int voters = after.voters().size();
        String obstacle =
                after.links().cut().isEmpty() ? " able to reach each other" : " connected despite the cut links";
        String remaining = "With this fault, " + left + " of " + voters + " voters remain" + (left == 1 ? "s" : "")
                + (left < after.remainingVoters().size() ? obstacle : "");

        if (after.controller() == ImpactModel.ZOOKEEPER) {
            return Effect.note("zookeeper", "The cluster reports no KRaft quorum.");
        } else if (voters == 0) {
            return Effect.harm("no-voters", "The active controller and the voters are unknown.");
        } else if (after.controller() == ImpactModel.NONE) {
            return Effect.harm("no-controller", "No active controller was found. " + remaining + ".", left, voters);
        } else if (!after.hasQuorum()) {
            return Effect.harm("lost", remaining + ", so the quorum is lost.", left, voters);
        } else if (!after.withSlowLinksCut().hasQuorum()) {
            return Effect.harm("slow", remaining + ", but slow links may cost the quorum.", left, voters);
        }
        return Effect.note("holds", remaining + ", so the quorum holds.", left, voters);
    }

    /** Returns the impact on the partitions, followed by anything that could make it worse. */
    static List<Effect> aboutPartitions(StopForecast forecast, int total) {
        List<Effect> effects = new ArrayList<>();
        List<Impact> already = forecast.impacts.stream()
                .filter(each -> each.kind() == Impact.Kind.ALREADY)
                .toList();
        if (!already.isEmpty()) {
            String sentence = "Writes with acks=all already fail in " + Phrases.countOf(already.size(), "partition")
                    + " of " + topicsOf(already) + ", which would lose another replica.";
            effects.add(Effect.note("already-stopped", sentence, already.size(), topicsOf(already)));
        }
        effects.add(countCaused(forecast, total, already.isEmpty() ? "" : " more"));

        if (forecast.ifSlowLinksFail.blocksWrites()) {
            effects.add(risk(forecast.ifSlowLinksFail, "slow-links", "Slow links may stop writes to more partitions."));
        }
        if (forecast.ifDoubtfulFail.blocksWrites()) {
            String brokers = Phrases.firstOf(forecast.doubtful, MAX_NAMES);
            String outcome = forecast.ifDoubtfulFail == PartitionState.NO_LEADER ? "go offline" : "reject writes";
            String sentence = "More partitions may " + outcome + ", because the state of "
                    + (forecast.doubtful.size() == 1 ? "broker " : "brokers ") + brokers + " is unknown.";
            effects.add(risk(forecast.ifDoubtfulFail, "doubtful", sentence, brokers));
        }
        if (!forecast.unclean.isEmpty()) {
            String names = Phrases.firstOf(forecast.unclean, MAX_NAMES);
            effects.add(Effect.harm(
                    "unclean",
                    "Acknowledged records may be lost in " + names
                            + ", because an unclean election can promote a replica that is behind.",
                    names));
        }
        if (!forecast.withHiddenLeader.isEmpty()) {
            String names = Phrases.firstOf(forecast.withHiddenLeader, MAX_NAMES);
            effects.add(Effect.harm(
                    "unreachable-leader", "This client can't reach the next leader of " + names + ".", names));
        }
        return effects;
    }

    /** Only a partition that may go offline makes a fault harmful. */
    private static Effect risk(PartitionState worst, String key, String sentence, Object... arguments) {
        Effect.Risk risk = worst == PartitionState.NO_LEADER ? Effect.Risk.HARM : Effect.Risk.UNDER_MIN_ISR;
        return new Effect(risk, sentence, key, List.of(arguments));
    }

    private static Effect countCaused(StopForecast forecast, int total, String more) {
        List<Impact> caused = forecast.impacts.stream()
                .filter(each -> each.kind() == Impact.Kind.CAUSED)
                .toList();
        int offline = (int) caused.stream()
                .filter(each -> each.state() == PartitionState.NO_LEADER)
                .count();
        int under = caused.size() - offline;

        boolean isFrozen = forecast.after.controller() == ImpactModel.NONE;
        String sentence = "Of " + total + (total == 1 ? " partition, " : " partitions, ")
                + under + more + (under == 1 ? " falls" : " fall") + " under min ISR and "
                + offline + more + (offline == 1 ? " goes" : " go") + " offline"
                + (isFrozen ? ", according to the last known metadata." : ".");
        if (!caused.isEmpty()) {
            int topics = (int) caused.stream()
                    .map(each -> each.partition().topic())
                    .distinct()
                    .count();
            sentence +=
                    " Writes with acks=all stop in " + Phrases.countOf(topics, "topic") + ": " + topicsOf(caused) + ".";
        }

        Effect.Risk lesserRisk = under > 0 ? Effect.Risk.UNDER_MIN_ISR : Effect.Risk.NONE;
        Effect.Risk worst = offline > 0 ? Effect.Risk.OFFLINE : lesserRisk;
        return new Effect(worst, sentence, isFrozen ? "frozen" : "partitions", List.of(total, under, offline));
    }

    private static String topicsOf(List<Impact> impacts) {
        List<String> topics = impacts.stream()
                .map(each -> each.partition().topic())
                .distinct()
                .sorted()
                .toList();
        return topics.stream().limit(MAX_NAMES).collect(joining(", "))
                + (topics.size() > MAX_NAMES ? " and others" : "");
    }
}
