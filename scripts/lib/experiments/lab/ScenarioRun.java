package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.*;
import java.util.stream.*;
import scripts.KillNode;
import scripts.WatchIsr;
import scripts.lib.cluster.embedded.ClusterAction;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.node.Faults;

/** Carries out a scenario. */
public final class ScenarioRun {
    /** What a scenario acts on. The pause is that of a wait without a time of its own. */
    public record Parts(
            ExperimentCluster cluster,
            LabJournal journal,
            ClusterWatch watch,
            LabClients clients,
            Faults faults,
            Duration pause) {}

    /** The applications that use the cluster meanwhile. */
    public record LabClients(LabProducer producer, LabConsumers consumers, LabTransactions transactions) {}

    private interface Handler {
        void accept(ScenarioAction action) throws Exception;
    }

    private final LabScenario scenario;
    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final ClusterWatch watch;
    private final LabProducer producer;
    private final LabConsumers consumers;
    private final LabTransactions transactions;
    private final ScenarioExpectations expectations;
    private final Faults faults;
    private final ScenarioLinks links;
    private final Duration wait;
    private final ScenarioProbe probe;
    private final ScenarioNodes nodes;
    /** The handler of each scenario keyword. {@code ScenarioReader} parses the keywords. */
    private final Map<String, Handler> words = new HashMap<>();

    private final Map<String, Handler> conditions = Map.of(
            "controller", this::awaitController,
            "no-quorum", this::awaitNoQuorum,
            "writes", this::awaitWrites,
            "out-of-isr", this::awaitOutOfIsr,
            "under-replicated", this::awaitUnderReplicated,
            "in-sync", this::awaitInSync,
            "caught-up", this::awaitCaughtUp,
            "late-request", this::awaitLateRequest);

    final ScenarioTexts texts;

    private final Map<String, Integer> stepOfMeaning = new HashMap<>();
    private final List<String> meaning = new ArrayList<>();
    /** The action that began the step. */
    private ScenarioAction action;
    /** When the step's fault was applied, or its nodes began to start, by System.nanoTime(). */
    private long at = System.nanoTime();
    /** When that was done. */
    private long done = at;

    public ScenarioRun(LabScenario scenario, Parts parts, String probedTopic) {
        this.scenario = scenario;
        cluster = parts.cluster;
        journal = parts.journal;
        watch = parts.watch;
        producer = parts.clients.producer;
        consumers = parts.clients.consumers;
        transactions = parts.clients.transactions;
        expectations = new ScenarioExpectations(journal, watch);
        faults = parts.faults;
        wait = parts.pause;
        probe = new ScenarioProbe(cluster, journal, watch, faults, probedTopic);
        nodes = new ScenarioNodes(cluster, journal, watch, faults, this::resolveTarget);
        texts = new ScenarioTexts(cluster, journal, consumers, faults, nodes.idsByName(), probe::options);
        links = new ScenarioLinks(
                faults, journal, producer, target -> nodes.ids(target).get(0));
        faults.forecast = this::foresee;
        for (Faults.Kind kind : Faults.Kind.values()) words.put(kind.toString(), this::fault);
        ScenarioAction.CLUSTER_ACTIONS.forEach(change -> words.put(change, this::change));
        words.put("slow", this::slow);
        words.put("cut", this::cut);
        words.put("slow-link", this::slowLink);
        words.put("heal", this::heal);
        ScenarioAction.WIRE_ACTIONS.forEach(word -> words.put(word, this::wire));
        words.put("start", a -> start(nodes.ids(a.target())));
        words.put("await", a -> conditions.get(a.target()).accept(a));
        words.put("wait", a -> watchFor(Objects.requireNonNullElse(a.duration(), wait)));
        words.put("probe", a -> meaning.add(probe.run(expectations)));
        words.put("expect", this::expect);
        words.put("transaction", a -> transactions.perform(a));
        words.put("name", nodes::name);
        words.put("means", a -> meaning.add(a.text()));
        words.put("add-member", a -> member(a, consumers.group.addMember()));
        words.put("stop-member", a -> member(a, consumers.group.stopMember(a.target())));
        words.put("kill-member", a -> member(a, consumers.group.killMember(a.target())));
        words.put("pause-member", this::pauseMember);
    }

    /** Does it all, and starts what it leaves broken. */
    public void run() throws Exception {
        carryOut();
        restore();
    }

    /** Does it all, and leaves broken what it does not start itself. */
    void carryOut() throws Exception {
        expectations.beforeChange();

        String heading = null;
        for (int i = 0; i < scenario.actions.size(); i++) {
            ScenarioAction next = scenario.actions.get(i);
            if (next.isHeading()) {
                heading = texts.appendIteration(next, next.text());
                continue;
            }
            if (next.startsStep() || heading != null || action == null) {
                endStep();
                List<ScenarioAction> following = scenario.actions.subList(i + 1, scenario.actions.size());
                action = next;
                journal.begin(
                        Objects.requireNonNullElseGet(heading, () -> texts.title(next)),
                        texts.command(next, following));
                ScenarioTexts.questionKey(next).ifPresent(journal::ask);
                heading = null;
            }
            if (next.startsStep() && !next.keyword().equals("probe")) {
                expectations.beforeChange();
            }
            perform(next);
        }
        transactions.wireFaults.evaluate();
        endStep();
    }

    /** Returns the results of the "expect" actions that have run. */
    public List<ScenarioExpectations.Result> expectations() {
        return expectations.results();
    }

    /** Restores what is broken, if anything is. */
    void restore() throws Exception {
        if (faults.isAnyActive()) {
            repair();
        }
    }

    /**
     * Reverts every fault after a step has failed, so that the records can be checked. A part of the recovery that
     * fails doesn't prevent the others. Returns true if every partition has a leader afterwards.
     */
    public boolean recover() throws Exception {
        action = ScenarioAction.of(0, "start").withTarget("all");
        ScenarioAction inSync = ScenarioAction.of(0, "await").withTarget("in-sync");
        journal.plan.expectRecoveryAfter(journal.steps.size());
        journal.begin(journal.text("scenario.recover"), texts.command(action, List.of(inSync)));

        if (!faults.links.faultedLinks().isEmpty()) {
            attempt(() -> perform(ScenarioAction.of(0, "heal")));
        }
        attempt(() -> perform(action));
        attempt(cluster::recoverFromChange);

        boolean isReadable = attempt(() -> perform(inSync)) || hasAllLeaders();
        if (isReadable) {
            journal.end(journal.text("scenario.recover-means"));
        }
        return isReadable;
    }

    private interface RecoveryTask {
        void run() throws Exception;
    }

    /** Returns false if the task failed, and adds the reason to the step. An interrupt is passed on. */
    private boolean attempt(RecoveryTask task) throws Exception {
        try {
            task.run();
            return true;
        } catch (Exception e) {
            Cli.Exit exit = cluster.common.exit(e);
            if (Thread.currentThread().isInterrupted() || exit.code == Cli.INTERRUPTED) {
                throw e;
            }
            journal.line(exit.getMessage());
            return false;
        }
    }

    private boolean hasAllLeaders() {
        WatchIsr.Snapshot latest = watch.latest();
        if (latest == null || !latest.alive()) {
            return false;
        }
        return latest.total().partitions() > 0
                && latest.total().online() == latest.total().partitions();
    }

    private void repair() throws Exception {
        boolean isLink = faults.broken().isEmpty();
        action = isLink
                ? ScenarioAction.of(0, "heal")
                : ScenarioAction.of(0, "start").withTarget("all");
        ScenarioAction inSync = ScenarioAction.of(0, "await").withTarget("in-sync");
        journal.plan.expectRecoveryAfter(journal.steps.size());
        journal.begin(journal.text("scenario.mend"), texts.command(action, List.of(inSync)));
        if (!isLink && !faults.links.faultedLinks().isEmpty()) perform(ScenarioAction.of(0, "heal"));
        perform(action);
        perform(inSync);
        endStep();
    }

    void perform(ScenarioAction next) throws Exception {
        words.get(next.keyword()).accept(next);
    }

    private void endStep() {
        if (action == null) return;
        if (meaning.isEmpty()) meaning.add(usualMeaning());
        String text = String.join(" ", meaning);
        Integer before = stepOfMeaning.putIfAbsent(text, journal.steps.size());
        journal.end(before == null || text.isEmpty() ? text : journal.text("scenario.as-in", before));
        meaning.clear();
        action = null;
    }

    /** Returns what a step means for which the scenario says nothing itself. */
    private String usualMeaning() {
        if (ScenarioAction.WIRE_ACTIONS.contains(action.keyword())) return journal.text("usual.wire");
        boolean known = action.isFault()
                || ScenarioAction.MEMBER_ACTIONS.contains(action.keyword())
                || ScenarioAction.CLUSTER_ACTIONS.contains(action.keyword())
                || ScenarioAction.LINK_ACTIONS.contains(action.keyword())
                || action.keyword().equals("start");
        return known ? journal.text("usual." + action.keyword()) : "";
    }

    // ---- Faults ----

    private void fault(ScenarioAction a) throws Exception {
        List<Integer> ids = new ArrayList<>();
        if (a.target().equals("majority")) {
            while (faults.hasMajority()) ids.addAll(apply(a, "controller"));
        } else {
            ids.addAll(apply(a, nodes.killTarget(a.target())));
        }
        nodes.remember(a, ids);
        if (a.duration() != null) {
            watchFor(a.duration());
            start(ids);
        }
    }

    private void foresee(List<KillNode.Effect> effects) {
        Stream<String> parts = effects.stream()
                .map(effect -> journal.text(
                        "foreseen." + effect.key(), effect.arguments().toArray()));
        journal.say("foreseen.all", parts.collect(Collectors.joining(" ")));
    }

    private void cut(ScenarioAction a) throws Exception {
        at = System.nanoTime();
        ScenarioLinks.Cut cut = links.cut(a, cluster.roles());
        done = System.nanoTime();
        nodes.remember(a, List.of(cut.node()));
        if (a.duration() != null) {
            watchFor(a.duration());
            links.heal(cut.links());
            done = System.nanoTime();
        }
    }

    private void slowLink(ScenarioAction a) throws Exception {
        at = System.nanoTime();
        links.slow(a, cluster.roles());
        done = System.nanoTime();
    }

    private void heal(ScenarioAction a) throws Exception {
        at = System.nanoTime();
        links.heal(a, cluster.roles());
        done = System.nanoTime();
    }

    private void wire(ScenarioAction a) throws Exception {
        at = System.nanoTime();
        if (scenario.hasTransactions()) {
            transactions.injectFault(a.text());
        } else {
            producer.hurt(a.text());
        }
        done = System.nanoTime();
    }

    private List<Integer> apply(ScenarioAction a, String target) throws Exception {
        List<Faults.Applied> applied = faults.apply(a.fault().orElseThrow(), target, a.isTorn());
        done = System.nanoTime();
        at = applied.get(0).nanoTime();
        for (Faults.Applied fault : applied) {
            List<Object> said = new ArrayList<>(List.of(fault.name(), fault.at()));
            said.addAll(fault.details());
            journal.say("done." + a.keyword(), said.toArray());
        }
        return applied.stream().map(Faults.Applied::node).toList();
    }

    private void start(List<Integer> ids) throws Exception {
        long began = System.nanoTime();
        startNodes(faults, journal, ids);
        at = began;
        done = began;
    }

    /** Starts nodes, and says which were down. */
    public static void startNodes(Faults faults, LabJournal journal, List<Integer> ids) throws Exception {
        faults.restore(
                ids,
                restored -> ids.stream()
                        .filter(id -> !faults.broken().contains(id))
                        .forEach(id -> journal.say(
                                restored.contains(id) ? "done.start" : "done.start-none", NodeSpec.name(id))));
    }

    private void change(ScenarioAction a) throws Exception {
        at = System.nanoTime();
        String node = null;
        if (a.target() != null) {
            int id = nodes.ids(a.target()).get(0);
            faults.touch(id);
            node = "" + id;
        }
        cluster.change(ClusterAction.of(a.keyword()), node).forEach(journal::line);
        done = System.nanoTime();
        cluster.askRoles();
    }

    /** Says what was done to a member of the group. */
    private void member(ScenarioAction a, String member) {
        at = System.nanoTime();
        done = at;
        journal.say("done." + a.keyword(), member);
    }

    private void pauseMember(ScenarioAction a) throws Exception {
        String member = consumers.group.pauseMember(a.target());
        try {
            journal.say("done.pause-member", member, LabJournal.seconds(a.duration()));
            Thread.sleep(a.duration().toMillis());
        } finally {
            consumers.group.resumeMember();
        }
        at = System.nanoTime();
        done = at;
    }

    private void slow(ScenarioAction a) throws Exception {
        int id = nodes.ids(a.target()).get(0);
        nodes.remember(a, List.of(id));
        LabLatencies before = new LabLatencies(producer.takeLatencies()).latest();
        at = System.nanoTime();
        List<Integer> inSync = new ArrayList<>();
        Faults.Slow slow = faults.slow(id, a.duration(), () -> {
            WatchIsr.Snapshot now = watch.latest();
            if (now != null && now.alive()) inSync.add(now.total().inSync());
        });
        done = System.nanoTime();
        journal.say("slow.bursts", slow.name(), slow.pauseSeconds(), slow.periodSeconds(), slow.bursts(), slow.from());
        LabLatencies during = new LabLatencies(producer.takeLatencies());
        journal.say("slow.latency", before.describe(journal), during.describe(journal));
        WatchIsr.Snapshot now = watch.latest();
        meaning.add(meaningOfSlow(inSync, now == null ? 0 : now.total().replicas()));
        producer.sayGap();
    }

    private String meaningOfSlow(List<Integer> inSync, int replicas) {
        if (inSync.isEmpty()) return journal.text("slow.unseen");
        int fewest = Collections.min(inSync);
        journal.say("slow.isr", fewest, replicas);
        return fewest >= replicas ? journal.text("slow.stayed") : journal.text("slow.left", replicas - fewest);
    }

    // ---- Conditions ----

    private LabJournal.Since since() {
        String after = "step";
        if (action != null && (action.isFault() || action.keyword().equals("start"))) {
            after = action.duration() == null ? action.keyword() : "start";
        }
        return new LabJournal.Since(at, "after." + after);
    }

    private void awaitController(ScenarioAction a) throws Exception {
        WatchIsr.Snapshot s = watch.await(
                a.target(), x -> x.controller() >= 0 && !faults.missing().contains(x.controller()));
        LabJournal.Since since = since().until(watch.sinceElection(s.quorum().epoch()));
        journal.waited(since, "seen.controller", s.controller(), s.quorum().epoch());
    }

    private void awaitNoQuorum(ScenarioAction a) throws Exception {
        watch.await(a.target(), WatchIsr.Until.NO_QUORUM);
        ClusterRoles roles = cluster.roles();
        int left = roles.votersWithout(faults.missing());
        journal.waited(since(), "seen.no-quorum", left, roles.voters().size());
    }

    private void awaitWrites(ScenarioAction a) throws Exception {
        producer.awaitWrites(done, since());
    }

    private void awaitOutOfIsr(ScenarioAction a) throws Exception {
        var total = watch.await(
                        a.target(), s -> s.alive() && faults.missing().stream().allMatch(id -> isOut(id, s)))
                .total();
        journal.waited(
                since(),
                "seen.out-of-isr",
                total.inSync(),
                total.replicas(),
                total.underReplicated(),
                total.online(),
                total.partitions());
    }

    private void awaitUnderReplicated(ScenarioAction a) throws Exception {
        var total = watch.await(a.target(), s -> s.alive() && s.total().underReplicated() > 0)
                .total();
        journal.waited(since(), "seen.under-replicated", total.underReplicated(), total.partitions());
    }

    private static boolean isOut(int id, WatchIsr.Snapshot s) {
        return !s.brokers().contains(id) && !s.isrs().containsKey(id);
    }

    private void awaitInSync(ScenarioAction a) throws Exception {
        var total = watch.awaitInSync().total();
        journal.waited(since(), "seen.in-sync", total.inSync(), total.replicas(), total.online(), total.partitions());
    }

    private void awaitCaughtUp(ScenarioAction a) throws Exception {
        consumers.awaitCaughtUp(since());
    }

    private void awaitLateRequest(ScenarioAction a) throws Exception {
        (scenario.hasTransactions() ? transactions.wireFaults : producer.wireFaults).awaitLateRequest();
    }

    // ---- Observations ----

    /** That something is acknowledged, or nothing, has to be watched for a while. */
    private void watchFor(Duration time) throws Exception {
        long before = producer.client.acknowledged();
        long from = System.nanoTime();
        Thread.sleep(time.toMillis());
        journal.say("producer.meanwhile", (System.nanoTime() - from) / 1e9, producer.client.acknowledged() - before);
    }

    private void expect(ScenarioAction expectation) throws Exception {
        ScenarioExpectations.Result result = expectations.evaluate(expectation);
        if (!result.isMet() && !result.explanation().isEmpty()) {
            meaning.add(result.explanation());
        }
    }

    private String resolveTarget(String target) {
        return texts.resolveTarget(target);
    }
}
