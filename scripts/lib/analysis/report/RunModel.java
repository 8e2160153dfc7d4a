package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import scripts.lib.analysis.events.GroupEvents;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.checks.delivery.PowerCuts;
import scripts.lib.checks.stored.LostRecords;
import scripts.lib.checks.stored.ResultReader;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.RunResult;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.faults.timeline.FaultTimeline;

/**
 * Gathers what a page can show of a run, event by event. It keeps every interval of a load test, and limits most other
 * data. Times are microseconds since 1970.
 */
final class RunModel {
    /** Scenarios can express fewer conditions than this, so the limit affects only damaged events. */
    private static final int MAX_CONDITIONS = 100;

    /** Of whatever has no better limit. */
    private static final int MANY = 500;

    private static final int NODES = 100;
    private static final int ERRORS = 20;
    private static final int SUMMARIES = 20;
    private static final int UNKNOWN_TYPES = 50;

    long events;
    long from = Long.MAX_VALUE;
    long to = Long.MIN_VALUE;
    final AckSummary acks = new AckSummary();
    final LoadWindows windows = new LoadWindows();
    final PartitionTimelines partitions = new PartitionTimelines();
    final ConsumerGroups consumers = new ConsumerGroups();

    final StateChanges<Controller> controllers = new StateChanges<>(Controller::node);
    final StateChanges<IsrState> replicas = new StateChanges<>(IsrState::goodness);
    final Map<Integer, StateChanges<Liveness>> nodes = new TreeMap<>();
    final LinkTimelines links = new LinkTimelines();
    final RunEvidence evidence;
    final FaultTimeline timeline;
    final List<Step> steps = new ArrayList<>();
    /** The number of steps that the lab plans to run, or 0 if it is unknown. */
    int plannedSteps;

    final List<Map<String, Object>> loadSummaries = new ArrayList<>();
    final TimeBins errorTimes = new TimeBins(1_000_000);
    final Map<String, Tally> errors = new LinkedHashMap<>();
    final Map<String, Long> unknownTypes = new TreeMap<>();
    final PipelineResults pipeline = new PipelineResults();
    final LatestResults verdicts = new LatestResults();
    final PowerCuts powerCuts = new PowerCuts();
    final LostRecords losses = new LostRecords();
    Optional<OwnPage> ownPage = Optional.empty();
    /** What the lab says that it was done with; empty for what is no lab's. */
    Map<String, Object> setup = Map.of();
    /** The timeouts in the node events. There are several if the cluster was restarted with other ones. */
    final Set<String> timeouts = new TreeSet<>();
    /** The broker settings that differ from Kafka's defaults. */
    Map<String, String> brokerSettings = Map.of();
    /** The same for the built-in "producer" and "consumer". A client is absent if its settings are unknown. */
    Map<String, Map<String, String>> clientSettings = Map.of();

    /** The settings that the lab's topics override. This is empty if the run didn't record them. */
    Optional<Map<String, String>> topicSettings = Optional.empty();
    /** Sentences about the traffic of the user's programs that no check covered. */
    final Set<String> unchecked = new LinkedHashSet<>();
    /** The tables that the lab has written about its scenario and its SLOs, by the types of their events. */
    final Map<String, Event> tables = new TreeMap<>();

    /** Maps each condition of the scenario's "expect" steps to true if it was met every time. */
    final Map<String, Boolean> expectations = new LinkedHashMap<>();
    /** For how long the lab's machine had no free core. */
    double busyMs;
    /** Of its steps' names, and of its page. */
    String language = "en";
    /** Voters that are no brokers. */
    final Set<Integer> controllersOnly = new TreeSet<>();

    /** The acks settings of the producers. */
    private final Set<String> ackSettings = new TreeSet<>();

    /** If several runs are compared, their times count from their first faults instead of their starts. */
    OptionalLong alignedAtUs = OptionalLong.empty();

    /** The SLOs that the lab has declared. This is empty if its release didn't do so. */
    private Optional<List<String>> objectives = Optional.empty();

    private boolean isAnalyzed;
    private OutageAnalysis analysis;
    private long analyzedVersion;

    RunModel(GroupEvents.Detail detail) {
        evidence = new RunEvidence(detail);
        timeline = evidence.timeline;
    }

    /** The active controller, -1 for none, and its epoch, -1 when not reported. */
    record Controller(long node, long epoch) {}

    /** A step of the lab; one that has not ended ends at null. */
    record Step(String name, long from, Long to) {}

    /** How often a kind of error occurred, and its first occurrence. */
    record Tally(String example, long first, long count) {}

    /** What a node's reported state means on the page, which knows them by their place in this list. */
    enum Liveness {
        DOWN("refuses", "down"),
        SILENT("silent", "paused", "disconnected", "stopping"),
        UP("answers", "running", "up"),
        UNKNOWN("unknown");

        private final List<String> states;

        Liveness(String... states) {
            this.states = List.of(states);
        }

        static Liveness of(String state) {
            for (Liveness liveness : values()) {
                if (liveness.states.contains(state)) return liveness;
            }
            return UNKNOWN;
        }
    }

    /**
     * Takes an event, or refuses it when a field is missing that its type has to have.
     *
     * @param input identifies the file that has the event
     */
    void accept(Object input, Event event) {
        RunEvent parsed = evidence.add(input, event);
        switch (parsed) {
            case RunEvent.Ack ack -> {
                acks.add(ack);
                pipeline.addAcknowledgement(ack);
            }
            case RunEvent.SendError error -> sendError(error);
            case RunEvent.Producer producer
            when !producer.acks().isEmpty() && ackSettings.size() < MANY -> ackSettings.add(producer.acks());
            case RunEvent.Stall stall -> from = Math.min(from, stall.from());
            case RunEvent.EarlyStall(var stall) -> from = Math.min(from, stall.from());
            case RunEvent.Coverage coverage -> from = Math.min(from, coverage.from());
            case RunEvent.LoadWindow window -> windows.add(window);
            case RunEvent.LoadSummary summary -> loadSummary(summary);
            case RunEvent.Controller seen ->
                controllers.add(
                        event.time(), new Controller(seen.node(), Objects.requireNonNullElse(seen.epoch(), -1L)));
            case RunEvent.Isr seen -> {
                replicas.add(
                        seen.at(),
                        new IsrState(
                                seen.replicas(),
                                seen.listed().inSync(),
                                seen.frozenSince(),
                                seen.members().brokers()));
                controllersOnly.addAll(seen.members().controllers());
            }
            case RunEvent.Leader seen ->
                partitions.of(seen.partition()).ifPresent(lane -> lane.watchedLeader(seen.node(), seen.at()));
            case RunEvent.SeenLeaders(long at, var leaders) ->
                leaders.forEach((partition, leader) ->
                        partitions.of(partition).ifPresent(lane -> lane.seenInPassing(leader, at)));
            case RunEvent.Node seen -> nodeState(seen);
            case RunEvent.NodeChange change -> from = Math.min(from, change.at());
            case RunEvent.Link link -> {
                links.add(link);
                from = Math.min(from, link.at());
            }
            case RunEvent.Group group -> consumers.add(group);
            case RunEvent.Witnessed witnessed -> consumers.add(witnessed);
            case RunEvent.Analyzed _ -> isAnalyzed = true;
            case RunEvent.RefusedCommit(long at) -> consumers.commitRefused(at);
            case RunEvent.Experiment experiment -> {
                setup = experiment.setup();
                objectives = experiment.objectives();
                brokerSettings = experiment.brokerSettings();
                clientSettings = experiment.clientSettings();
            }
            case RunEvent.TopicSettings(var settings) -> topicSettings = Optional.of(settings);
            case RunEvent.Step step -> step(step);
            case RunEvent.Objective objective -> pipeline.addObjective(objective);
            case RunEvent.Expectation expectation -> addExpectation(expectation);
            case RunEvent.Unchecked(String text) when unchecked.size() < MANY -> unchecked.add(text);
            case RunEvent.WireFault _ -> unknown(event);
            case RunEvent.Busy(double ms) -> busyMs += ms;
            case RunEvent.Other(Event other) ->
                ResultReader.read(other).ifPresentOrElse(result -> addResult(result, other), () -> unknown(other));
            case RunEvent.Producer _,
                    RunEvent.Unchecked _,
                    RunEvent.VoterBack _,
                    RunEvent.Settled _,
                    RunEvent.Stopping _,
                    RunEvent.Mystery _,
                    RunEvent.Ignored _ -> {}
        }

        powerCuts.accept(parsed);
        events++;
        include(event.time());
    }

    /** Returns the analysis that the command outages would give for the events so far. */
    OutageAnalysis analysis() {
        if (analysis == null || analyzedVersion != evidence.version()) {
            analysis = new OutageAnalysis(evidence);
            analyzedVersion = evidence.version();
        }

        return analysis;
    }

    List<Outage> outages() {
        return analysis().findings.outages();
    }

    /** Extends the time that the page shows. */
    void include(long us) {
        from = Math.min(from, us);
        to = Math.max(to, us);
    }

    /** Returns a time in seconds of the run, rounded to milliseconds. */
    double seconds(long us) {
        return Math.round((us - alignedAtUs.orElse(from)) / 1e3) / 1e3;
    }

    /** Errors that differ only in their numbers are of one kind. */
    private void sendError(RunEvent.SendError error) {
        String kind = error.description().replaceAll("\\d+", "0");
        boolean isListed = errors.size() < ERRORS || errors.containsKey(kind);
        errors.merge(
                isListed ? kind : "others",
                new Tally(isListed ? error.description() : "others", error.at(), 1),
                (known, _) -> new Tally(known.example, known.first, known.count + 1));
        errorTimes.add(error.at(), 1);
    }

    private void nodeState(RunEvent.Node seen) {
        for (int node : seen.ids()) {
            if (nodes.containsKey(node) || nodes.size() < NODES) {
                nodes.computeIfAbsent(node, n -> new StateChanges<>(Liveness::ordinal))
                        .add(seen.at(), Liveness.of(seen.state()));
            }
        }

        if (!seen.timeouts().isEmpty() && timeouts.size() < MANY) {
            timeouts.add(seen.timeouts());
        }
    }

    private void addExpectation(RunEvent.Expectation expectation) {
        if (expectations.size() < MAX_CONDITIONS || expectations.containsKey(expectation.condition())) {
            expectations.merge(expectation.condition(), expectation.isMet(), Boolean::logicalAnd);
        }
    }

    private void step(RunEvent.Step event) {
        language = event.language().orElse(language);
        if (event.isStart()) {
            if (steps.size() < MANY) steps.add(new Step(event.name(), event.at(), null));
            return;
        }

        for (int i = steps.size() - 1; i >= 0; i--) {
            Step step = steps.get(i);
            if (step.name().equals(event.name())) {
                steps.set(i, step.to() == null ? new Step(step.name(), step.from(), event.at()) : step);
                return;
            }
        }
    }

    // ---- Load and verdicts ----

    boolean isChecked() {
        return !verdicts.isEmpty();
    }

    /** The events don't show how the user's programs have exited, or whether the run was finished. */
    RunResult result(Optional<VerdictFile> verdictFile) {
        Set<Check> missing = EnumSet.noneOf(Check.class);
        if (lacksDeliveryCheck()) {
            missing.add(Check.DELIVERY);
        }
        if (lacksProcessingCheck()) {
            missing.add(Check.PROCESSING);
        }

        String loadAcks = verdictFile.map(VerdictFile::loadAcks).orElse("");
        List<CheckResult> checks = verdicts.newestFirst();
        checks = ResultReader.withCausesOfLoss(checks, Check.DELIVERY, producerAcks(verdictFile), powerCuts.worst());
        checks = ResultReader.withCausesOfLoss(checks, Check.LOAD, loadAcks, powerCuts.worst());

        String scenario = String.valueOf(setup.getOrDefault(
                "scenario", verdictFile.map(VerdictFile::scenario).orElse("")));
        return new RunResult(scenario, checks, missing, expectations, List.copyOf(unchecked), false, Cli.OK);
    }

    /** Returns the producers' acks setting from the events or the verdict file, or an empty string if it's unknown. */
    String producerAcks(Optional<VerdictFile> verdictFile) {
        String seen = String.join(", ", ackSettings);
        return seen.isEmpty() ? verdictFile.map(VerdictFile::acks).orElse("") : seen;
    }

    /** A run of an earlier release may have had objectives, unless its events go on past its verdict. */
    boolean lacksObjectiveResults() {
        boolean mayHaveObjectives =
                objectives.map(declared -> !declared.isEmpty()).orElse(!clientSettings.isEmpty() && !isAnalyzed);
        return mayHaveObjectives && !pipeline.hasObjectives();
    }

    boolean lacksDeliveryCheck() {
        return acks.count() > 0 && !verdicts.has(Check.DELIVERY);
    }

    boolean lacksProcessingCheck() {
        return consumers.hasGroups() && !verdicts.has(Check.PROCESSING) && !verdicts.has(Check.CONSUMERS);
    }

    private void loadSummary(RunEvent.LoadSummary summary) {
        pipeline.addLoadSummary(summary);
        if (loadSummaries.size() < SUMMARIES) loadSummaries.add(summary.figures());
    }

    private void addResult(CheckResult result, Event event) {
        verdicts.add(result, event.time());
        if (result.check() == Check.DELIVERY) {
            losses.add(event);
            pipeline.addDeliveryVerdict(event);
        }
    }

    private void unknown(Event event) {
        if (EvidenceSection.EVENT_TYPES.contains(event.type())) {
            tables.put(event.type(), event);
            return;
        }
        if (ownPage.filter(page -> page.accept(event)).isPresent()) {
            return;
        }
        if (unknownTypes.size() < UNKNOWN_TYPES || unknownTypes.containsKey(event.type())) {
            unknownTypes.merge(event.type(), 1L, Long::sum);
        }
    }
}
