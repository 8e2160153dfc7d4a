package scripts.lib.experiments.engine;

import java.util.*;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import scripts.lib.cluster.probe.ProbeAnswer;
import scripts.lib.cluster.probe.ProbeDetail;
import scripts.lib.core.cli.Messages;

/** Says what a probe's answers mean, in their own figures. */
public final class ProbeMeaning {
    /** The state of the cluster according to other evidence than the probe, whose timeouts can have any cause. */
    public enum ClusterState {
        NO_FAULT,
        FAULT,
        NO_QUORUM
    }

    private static final String LEADER = "produce acks=1";

    private final int brokers;
    private final ClusterState state;
    private final List<ProbeAnswer> answers;
    private final List<ProbeAnswer> asked;
    private final List<ProbeAnswer> failed;
    private final Set<Integer> leaders;
    private final Messages words;

    /** @param brokers how many the cluster has, dead ones as well */
    public ProbeMeaning(List<ProbeAnswer> answers, int brokers, ClusterState state, Messages words) {
        this.state = state;
        this.brokers = brokers;
        this.answers = answers;
        this.words = words;
        asked = where(answers, a -> a.outcome() != ProbeAnswer.Outcome.NOT_ASKED);
        failed = where(asked, a -> !a.isOk());
        leaders = nodesAsked(where(asked, ProbeAnswer::isOk));
    }

    private static List<ProbeAnswer> where(List<ProbeAnswer> answers, Predicate<ProbeAnswer> condition) {
        return answers.stream().filter(condition).toList();
    }

    /** Returns the nodes among the answers that were asked as a leader. */
    private static Set<Integer> nodesAsked(List<ProbeAnswer> answers) {
        return where(answers, a -> a.question().equals(LEADER)).stream()
                .map(ProbeAnswer::node)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public String text() {
        List<String> sentences = failed.isEmpty() ? whenAllAnswered() : whenSomeFailed();
        return String.join(" ", sentences);
    }

    /** A failure is the lesson of its step, so only a probe without one gets a shorter text. */
    List<String> summary() {
        return failed.isEmpty() ? whenAllAnswered().subList(0, 1) : whenSomeFailed();
    }

    private List<String> whenAllAnswered() {
        ProbeAnswer slowest = Collections.max(asked, Comparator.comparing(ProbeAnswer::ms));
        return List.of(words.text("probe.all", asked.size(), question(slowest.question()), slowest.ms()), leadership());
    }

    private String leadership() {
        if (leaders.isEmpty() || leaders.size() == brokers) return words.text("probe.each-leads");
        boolean allLive = answers.stream()
                .anyMatch(answer -> answer.result().detail() instanceof ProbeDetail.Brokers found
                        && found.listed().size() == brokers
                        && found.silent().isEmpty());
        return words.text(allLive ? "probe.few-lead-of-all" : "probe.few-lead", nodes(leaders));
    }

    private List<String> whenSomeFailed() {
        List<String> text = new ArrayList<>(List.of(words.text("probe.some", asked.size(), failed.size())));
        Set<String> unanswered = unanswered();
        if (!unanswered.isEmpty()) {
            String questions = unanswered.stream().map(this::question).collect(Collectors.joining(", "));
            text.add(words.text("probe.nobody", questions));
        }

        List<ProbeAnswer> timedOut = where(failed, answer -> answer.outcome() == ProbeAnswer.Outcome.HANGS);
        Set<Integer> mute = nodesAsked(timedOut);
        if (!mute.isEmpty()) {
            text.add(words.text("probe.mute", nodes(mute)));
        }
        if (state == ClusterState.NO_FAULT && !timedOut.isEmpty()) {
            text.add(words.text("probe.no-fault"));
        }
        if (state == ClusterState.NO_QUORUM && unanswered.contains("metadata quorum")) {
            frozenMetadata().ifPresent(text::add);
        }

        if (!leaders.isEmpty()) text.add(words.text("probe.one", nodes(leaders)));
        answers.stream().filter(ProbeAnswer::isInvisible).findFirst().ifPresent(answer -> {
            ProbeAnswer.Offsets offsets = answer.offsets();
            text.add(words.text("probe.invisible", offsets.acknowledged(), offsets.highWatermark(), answer.node()));
            describeAcksAllFailure().ifPresent(text::add);
        });
        return text;
    }

    /** Returns the questions that no node answered. */
    private Set<String> unanswered() {
        Set<String> questions =
                failed.stream().map(ProbeAnswer::question).collect(Collectors.toCollection(LinkedHashSet::new));
        where(asked, ProbeAnswer::isOk).forEach(a -> questions.remove(a.question()));
        return questions;
    }

    private Optional<String> frozenMetadata() {
        for (ProbeAnswer answer : answers) {
            if (answer.result().detail() instanceof ProbeDetail.Replicas counts) {
                String key = counts.onSilentNodes() == 0 ? "probe.frozen" : "probe.frozen-silent";
                return Optional.of(
                        words.text(key, answer.ms(), counts.inSync(), counts.replicas(), counts.onSilentNodes()));
            }
        }
        return Optional.empty();
    }

    private Optional<String> describeAcksAllFailure() {
        List<ProbeAnswer> writes = where(failed, answer -> answer.question().equals("produce acks=all"));
        if (writes.isEmpty()) {
            return Optional.empty();
        }

        return Optional.of(writes.stream()
                .filter(answer -> answer.outcome() == ProbeAnswer.Outcome.FAILS)
                .findFirst()
                .map(answer -> words.text("probe.all-refused", answer.error()))
                .orElseGet(() -> words.text("probe.all-hangs")));
    }

    private String question(String name) {
        return words.text("probe.question", name);
    }

    private String nodes(Set<Integer> ids) {
        List<String> all = ids.stream().map(String::valueOf).toList();
        int last = all.size() - 1;
        if (last == 0) return words.text("nodes.one", all.get(0));
        String first = String.join(", ", all.subList(0, last));
        return words.text("nodes.many", words.text("nodes.and", first, all.get(last)));
    }
}
