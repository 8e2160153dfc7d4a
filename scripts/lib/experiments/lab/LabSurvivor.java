package scripts.lib.experiments.lab;

import java.util.*;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.logs.LogExplainer;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.faults.node.Faults;

/** The step that says what a node to which nothing was done has written to its log about the others. */
public final class LabSurvivor {
    private static final int MOST_LINES = 40;

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final Faults faults;
    /** How long each log was when the scenario began: its lines stay in order, also when the clock is set. */
    private final Map<Integer, Integer> linesBefore = new HashMap<>();

    /** Is made when the scenario begins: what the logs say from then on is explained. */
    public LabSurvivor(ExperimentCluster cluster, LabJournal journal, Faults faults) throws Exception {
        this.cluster = cluster;
        this.journal = journal;
        this.faults = faults;
        for (int node : cluster.roles().nodes())
            linesBefore.put(node, cluster.log(node).size());
    }

    /** Leaves the step out where no node is left, or its log is not at hand. */
    public void explain() throws Exception {
        Optional<Integer> survivor = survivor();
        List<LogExplainer.Sentence> sentences = survivor.isPresent() ? sentences(survivor.get()) : List.of();
        if (sentences.isEmpty()) {
            journal.plan.skipStep();
        } else {
            print(survivor.get(), sentences);
        }
    }

    private List<LogExplainer.Sentence> sentences(int node) throws Exception {
        LogExplainer explainer = new LogExplainer(journal.words);
        List<String> log = cluster.log(node);
        int before = Math.min(linesBefore.getOrDefault(node, 0), log.size());
        log.subList(0, before).forEach(explainer::read); // who led what is known from there
        explainer.leaveOutEarlier();
        log.subList(before, log.size()).forEach(explainer::read);
        return explainer.sentences();
    }

    private void print(int node, List<LogExplainer.Sentence> sentences) {
        journal.begin(journal.text("survivor.title", node), cluster.explainCommand(NodeSpec.name(node)));
        journal.ask("survivor.question");
        sentences.stream().limit(MOST_LINES).forEach(sentence -> journal.detail(sentence.toString()));
        int more = sentences.size() - MOST_LINES;
        if (more > 0) journal.detail(journal.text("survivor.more", more));
        journal.summarize(journal.text("survivor.summary", sentences.size()));
        journal.end(journal.text("survivor.means"));
    }

    /** Returns a node that is both broker and controller, else a controller: only these log elections and fencing. */
    private Optional<Integer> survivor() {
        ClusterRoles roles = cluster.roles();
        return faults.survivors().stream()
                .filter(roles.voters()::contains)
                .max(Comparator.comparing(roles.brokers()::contains));
    }
}
