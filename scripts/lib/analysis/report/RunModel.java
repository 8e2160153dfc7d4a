package scripts.lib.analysis.report;

import static java.util.Map.entry;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.delivery.PowerCuts;
import scripts.lib.checks.stored.LostRecords;
import scripts.lib.checks.stored.ResultReader;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.RunResult;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import scripts.lib.faults.timeline.FaultTimeline;

/**
 * Gathers what a page can show of a run, event by event. It keeps every interval of a load test, and limits most other
 * data. Times are microseconds since 1970.
 */
final class RunModel {
    /** Scenarios can express fewer conditions than this, so the limit affects only damaged events. */
    private static final int MAX_CONDITIONS = 100;

    static final int DRAWN_GAPS = 1_000;
    /** Of whatever has no better limit. */
    private static final int MANY = 500;

    private static final int MAX_NODE_EVENTS = 1_000;
    private static final int NODES = 100;
    private static final int ERRORS = 20;
    private static final int SUMMARIES = 20;
    private static final int UNKNOWN_TYPES = 50;
    private static final long YEAR_2000 = 946_684_800_000_000L;
    private static final long YEAR_2100 = 4_102_444_800_000_000L;

    long events;
    long from = Long.MAX_VALUE;
    long to = Long.MIN_VALUE;
    final AckSummary acks = new AckSummary();
    final LoadWindows windows = new LoadWindows();
    final PartitionTimelines partitions = new PartitionTimelines();
    final LongestGaps gaps = new LongestGaps(DRAWN_GAPS);
    final ConsumerGroups consumers = new ConsumerGroups();

    final StateChanges<Controller> controllers = new StateChanges<>(Controller::node);
    final StateChanges<IsrState> replicas = new StateChanges<>(IsrState::goodness);
    final Map<Integer, StateChanges<Liveness>> nodes = new TreeMap<>();
    final LinkTimelines links = new LinkTimelines();
    final FaultTimeline timeline = new FaultTimeline();
    long marksLeftOut;
    final List<Step> steps = new ArrayList<>();
    /** The number of steps that the lab plans to run, or 0 if it is unknown. */
    int plannedSteps;

    final FaultCosts costs;
    final List<Map<String, Object>> loadSummaries = new ArrayList<>();
    final TimeBins errorTimes = new TimeBins(1_000_000);
    final Map<String, Tally> errors = new LinkedHashMap<>();
    final Map<String, Long> unknownTypes = new TreeMap<>();
    final Producers producers = new Producers();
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
    /** The settings that the lab's topics override. This is empty if the run didn't record them. */
    Optional<Map<String, String>> topicSettings = Optional.empty();
    /** Sentences about the traffic of the user's programs that no check covered. */
    final Set<String> unchecked = new LinkedHashSet<>();
    /** The table that explains the scenario, if the lab has written one. */
    Optional<Event> evidence = Optional.empty();
    /** Maps each condition of the scenario's "expect" steps to true if it was met every time. */
    final Map<String, Boolean> expectations = new LinkedHashMap<>();
    /** For how long the lab's machine had no free core. */
    double busyMs;
    /** Of its steps' names, and of its page. */
    String language = "en";
    /** Voters that are no brokers. */
    final Set<Integer> controllersOnly = new TreeSet<>();

    private final Map<String, Consumer<Event>> handlers = Map.ofEntries(
            entry("ack", this::acknowledgement),
            entry("stall", this::stall),
            entry("send-error", this::sendError),
            entry("producer", producers::changed),
            entry("processed", consumers::processed),
            entry("commit-refused", consumers::commitRefused),
            entry("assignment", consumers::member),
            entry("member", consumers::member),
            entry("controller", this::controller),
            entry("isr", this::replicas),
            entry("leader", this::leader),
            entry("offline", this::offline),
            entry("topic", this::topic),
            entry("node", this::nodeState),
            entry("link", this::link),
            entry("fault", this::nodeEvent),
            entry("restored", this::nodeEvent),
            entry("power-cut", this::nodeEvent),
            entry("experiment", this::experiment),
            entry("topic-settings", event -> topicSettings = Optional.of(settingsIn(event, "settings"))),
            entry("unchecked", this::addUnchecked),
            entry("phase", this::step),
            entry("busy", event -> busyMs += event.number("ms")),
            entry("voter-back", event -> event.id("node")),
            entry("outage", this::outage),
            entry("wait", this::unexplained),
            entry("perf-window", event -> windows.add(event)),
            entry("perf-summary", this::loadSummary),
            entry("objective", pipeline::addObjective),
            entry("evidence", event -> evidence = Optional.of(event)),
            entry("expectation", this::addExpectation),
            entry("mystery", event -> event.whole("seed")));

    /** @param isWhole whether what faults cost is worked out from every event, once the run has ended */
    RunModel(boolean isWhole) {
        costs = new FaultCosts(isWhole);
    }

    /** The active controller, -1 for none, and its epoch, -1 when not reported. */
    record Controller(long node, long epoch) {}

    /** A step of the lab; one that has not ended ends at null. */
    record Step(String name, long from, Long to) {}

    /** How often something happened, and when first. */
    record Tally(long first, long count) {}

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

    /** Takes an event, or refuses it when a field is missing that its type has to have. */
    void accept(Event event) {
        long time = plausible(event.time());
        handlers.getOrDefault(event.type(), this::resultOrUnknown).accept(event);
        costs.accept(event);
        timeline.signsOfLife.accept(event);
        event.clusterId().ifPresent(pipeline::addCluster);
        powerCuts.accept(event);
        events++;
        include(time);
    }

    /** Refuses what a wrong clock would say: it would leave all else in a single point of the time axis. */
    private static long plausible(long us) {
        if (us < YEAR_2000 || us > YEAR_2100) throw new IllegalArgumentException("the timestamp is out of range");
        return us;
    }

    /** Extends the time that the page shows. */
    void include(long us) {
        from = Math.min(from, us);
        to = Math.max(to, us);
    }

    /** Returns how many seconds a gap has to last for producers to report it: longer than their schedule explains. */
    double leastGap() {
        double interval = setup.get("rate") instanceof Number rate && rate.doubleValue() > 0
                ? 1 / rate.doubleValue()
                : producers.interval();
        return Math.max(1, Math.ceil(30 * interval) / 10);
    }

    /** Returns a time in seconds of the run, rounded to milliseconds. */
    double seconds(long us) {
        return Math.round((us - from) / 1e3) / 1e3;
    }

    // ---- Producers ----

    private void acknowledgement(Event event) {
        TopicPartition partition = event.partition();
        acks.add(event);
        producers.acknowledged(event);
        pipeline.addAcknowledgement(event);

        long sentUs = event.time() - event.whole("latencyUs");
        partitions.of(partition).ifPresent(timeline -> timeline.acknowledged(sentUs));
    }

    private void stall(Event event) {
        long began = plausible(event.time("from"));
        long ended = began + Math.round(event.number("ms") * 1000);
        if (event.whole("partition", -1) < 0) {
            gaps.add(began, ended);
            if (event.has("run")) {
                windows.addStall(event.text("run"), began, ended);
            }
        } else {
            partitions
                    .of(event.partition())
                    .ifPresent(timeline -> timeline.gaps().add(began, ended));
        }
        from = Math.min(from, began);
    }

    private void sendError(Event event) {
        String message = event.text("message", "");
        String what = message.isEmpty() ? event.text("error") : event.text("error") + ": " + message;
        String error = what + " (" + event.text("outcome", null) + ")";
        boolean listed = errors.size() < ERRORS || errors.containsKey(error);
        String key = listed ? error : "others";
        Tally known = errors.getOrDefault(key, new Tally(event.time(), 0));
        errors.put(key, new Tally(known.first, known.count + 1));
        errorTimes.add(event.time(), 1);
    }

    // ---- The cluster ----

    private void controller(Event event) {
        controllers.add(event.time(), new Controller(event.whole("controller"), event.whole("epoch", -1)));
    }

    private void replicas(Event event) {
        replicas.add(event.time(), IsrState.of(event));
        if (event.has("controllers")) controllersOnly.addAll(event.ids("controllers"));
    }

    private void leader(Event event) {
        long leader = event.whole("leader");
        partitions.of(event.partition()).ifPresent(timeline -> timeline.watchedLeader(leader, event.time()));
    }

    private void offline(Event event) {
        partitions
                .of(event.partition())
                .ifPresent(timeline -> timeline.ledBy(PartitionTimelines.NO_LEADER, event.time()));
    }

    private void topic(Event event) {
        String topic = event.text("topic");
        for (Event state : event.objects("partitions")) {
            if (state.value("partition") instanceof Integer id && state.value("leader") instanceof Integer leader) {
                TopicPartition partition = new TopicPartition(topic, id);
                partitions.of(partition).ifPresent(timeline -> timeline.ledBy(leader, event.time()));
            }
        }
    }

    private void link(Event event) {
        long appliedUs = plausible(event.at());
        links.onEvent(event);
        from = Math.min(from, appliedUs);
    }

    private void nodeState(Event event) {
        Liveness liveness = Liveness.of(event.text("state"));
        List<Integer> ids = event.value("node") instanceof List<?> ? event.ids("node") : List.of(event.id("node"));
        for (int node : ids) {
            if (nodes.containsKey(node) || nodes.size() < NODES) {
                nodes.computeIfAbsent(node, n -> new StateChanges<>(Liveness::ordinal))
                        .add(event.time(), liveness);
            }
        }
        if (event.value("timeouts") instanceof String && timeouts.size() < MANY) {
            timeouts.add(event.text("timeouts"));
        }
    }

    // ---- The experiment ----

    private void nodeEvent(Event event) {
        long atMicros = plausible(event.at());
        if (timeline.countNodeEvents() < MAX_NODE_EVENTS) {
            timeline.accept(event);
        } else {
            marksLeftOut++;
        }
        from = Math.min(from, atMicros);
    }

    private void experiment(Event event) {
        event.whole("nodes");
        event.whole("controllers");
        setup = event.scalars();
        brokerSettings = settingsIn(event, "brokerSettings");
    }

    private void addExpectation(Event event) {
        String condition = event.text("condition", "");
        if (expectations.size() < MAX_CONDITIONS || expectations.containsKey(condition)) {
            expectations.merge(condition, !event.denies("met"), Boolean::logicalAnd);
        }
    }

    private void addUnchecked(Event event) {
        if (unchecked.size() < MANY) {
            unchecked.add(event.text("text"));
        }
    }

    private static Map<String, String> settingsIn(Event event, String field) {
        Map<String, String> valuesByName = new TreeMap<>();
        event.object(field).stream()
                .flatMap(settings -> settings.scalars().entrySet().stream())
                .limit(MANY)
                .forEach(setting -> valuesByName.put(
                        Event.shortened(setting.getKey()), setting.getValue().toString()));
        return valuesByName;
    }

    private void step(Event event) {
        String name = event.text("phase");
        language = event.text("language", language);
        if ("start".equals(event.value("state"))) {
            if (steps.size() < MANY) steps.add(new Step(name, event.time(), null));
            return;
        }
        for (int i = steps.size() - 1; i >= 0; i--) {
            Step step = steps.get(i);
            if (step.name().equals(name)) {
                steps.set(i, step.to() == null ? new Step(name, step.from(), event.time()) : step);
                return;
            }
        }
    }

    private void outage(Event event) {
        costs.reported(event);
    }

    private void unexplained(Event event) {
        costs.reportedWait(event);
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

        String scenario = String.valueOf(setup.get("scenario"));
        return new RunResult(scenario, checks, missing, expectations, List.copyOf(unchecked), false, Cli.OK);
    }

    /** Returns the producers' acks setting from the events or the verdict file, or an empty string if it's unknown. */
    String producerAcks(Optional<VerdictFile> verdictFile) {
        String seen = producers.acks();
        return seen.isEmpty() ? verdictFile.map(VerdictFile::acks).orElse("") : seen;
    }

    boolean lacksDeliveryCheck() {
        return acks.count() > 0 && !verdicts.has(Check.DELIVERY);
    }

    boolean lacksProcessingCheck() {
        return consumers.hasGroups() && !verdicts.has(Check.PROCESSING) && !verdicts.has(Check.CONSUMERS);
    }

    private void loadSummary(Event event) {
        event.number("recordsPerSec");
        pipeline.addLoadSummary(event);
        if (loadSummaries.size() < SUMMARIES) loadSummaries.add(event.scalars());
    }

    private void resultOrUnknown(Event event) {
        ResultReader.read(event).ifPresentOrElse(result -> addResult(result, event), () -> unknown(event));
    }

    private void addResult(CheckResult result, Event event) {
        verdicts.add(result, event);
        if (result.check() == Check.DELIVERY) {
            losses.add(event);
            pipeline.addDeliveryVerdict(event);
        }
    }

    private void unknown(Event event) {
        if (ownPage.filter(page -> page.accept(event)).isPresent()) {
            return;
        }
        if (unknownTypes.size() < UNKNOWN_TYPES || unknownTypes.containsKey(event.type())) {
            unknownTypes.merge(event.type(), 1L, Long::sum);
        }
    }
}
