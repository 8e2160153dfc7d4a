package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;
import scripts.lib.analysis.outage.Track;
import scripts.lib.analysis.outage.Writes;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.stored.StoredNames;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.RunResult;
import scripts.lib.core.parsed.RunEvent.Replicas;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;

/** A run as the page gets it: numbers and words for its panels and tables, times in seconds since the run's begin. */
public final class PageData {
    private static final int DRAWN_STALLS = 1_000;
    private static final int DRAWN_FAULTS = 500;

    /** What is known of a run besides its events. */
    record Source(
            String name,
            Set<ReportTranslator.Text> notes,
            Damage damage,
            Map<String, Histogram> latency,
            Object cluster,
            Optional<VerdictFile> end,
            RunProgress progress) {}

    /** What the page's script gets of a run, and what stands on top of the page. */
    record OnPage(Map<String, Object> data, RunSummary summary) {}

    /** Lines that are no event, and what is wrong with the first of them. */
    public record Damage(long lines, String first) {}

    private final RunModel run;
    private final Source source;
    private final ReportTranslator words;
    private final Map<String, Object> page = new LinkedHashMap<>();
    private final List<ReportTranslator.Text> summedUp;

    PageData(RunModel run, Source source, ReportTranslator words) {
        this.run = run;
        this.source = source;
        this.words = words;
        summedUp = new ArrayList<>(source.notes());
    }

    OnPage make() {
        overview();
        run.acks.putInto(page, summedUp, run::seconds);
        page.put("errorTimes", run.errorTimes.forPage(run::seconds));
        run.consumers.putInto(page, summedUp, run.to, run.analysis(), run::seconds);
        controllersAndReplicas();
        page.put("nodes", nodes());
        page.put("links", run.links.toReportJson(run::seconds));
        gapsAndPartitions();
        marksAndSteps();
        if (run.windows.warmupIntervals() > 0) {
            summedUp.add(ReportTranslator.Text.of("note.warm-up", run.windows.warmupIntervals()));
        }
        page.put(
                "windows", new LoadChart(run.windows.tests(run.analysis().writes.all)).forPage(summedUp, run::seconds));
        page.put("summaries", run.loadSummaries);
        page.put("errors", errors());
        page.put("curves", curves());
        page.put(
                "outages",
                run.outages().stream()
                        .limit(DRAWN_FAULTS)
                        .map(outage -> OutageRows.of(outage, words, run::seconds))
                        .toList());
        page.put("cluster", source.cluster());
        page.put("summed", summedUp.stream().map(words::translate).toList());
        RunSummary summary = RunSummary.of(source.name(), run, source.end(), source.progress(), words);
        page.put("pending", summary.isRunning() ? pending(summary) : null);
        page.put("brokeOff", summary.aborted());
        page.put(
                "deeds",
                TimelineMarkers.of(run, summary.incidents(), words).stream()
                        .limit(2 * DRAWN_FAULTS)
                        .toList());
        page.put(
                "waits",
                summary.incidents().stream()
                        .filter(incident -> !incident.phases().isEmpty())
                        .sorted(Comparator.comparingDouble(Incident::seconds).reversed())
                        .limit(DRAWN_FAULTS)
                        .sorted(Comparator.comparingDouble(Incident::atSeconds))
                        .map(incident -> wait(incident))
                        .toList());
        return new OnPage(page, summary);
    }

    /** Returns the state of a run in progress, for now.js. */
    private Map<String, Object> pending(RunSummary summary) {
        List<Integer> provisionalFaults = summary.incidents().stream()
                .filter(Incident::isProvisional)
                .map(Incident::number)
                .toList();

        Map<String, Object> pending = new LinkedHashMap<>();
        pending.put("faults", provisionalFaults);
        pending.put("failures", new CheckResults(run.result(Optional.empty()), words).failures());
        new WriteEvidence(run).despiteDisruption().ifPresent(writes -> pending.put("writes", writes));
        return pending;
    }

    /** Returns a wait with the moments at which its phases begin and end. */
    private Map<String, Object> wait(Incident wait) {
        List<Map<String, Object>> phases = new ArrayList<>();
        double from = wait.longestWait().fromSeconds();
        for (Incident.Phase phase : wait.phases()) {
            double to = from + phase.seconds();
            phases.add(Map.of(
                    "kind", phase.kind().toString(),
                    "name", phase.name(words),
                    "time", words.duration(phase.seconds()),
                    "x", new double[] {from, to}));
            from = to;
        }
        String time = words.duration(wait.seconds());
        return Map.of("isOfConsumers", wait.isConsumerStall(), "time", time, "phases", phases);
    }

    private void overview() {
        boolean isEmpty = run.events == 0 && source.cluster() == null;
        page.put("name", source.name());
        page.put("t0", isEmpty ? 0.0 : run.alignedAtUs.orElse(run.from) / 1e3);
        page.put("isAligned", run.alignedAtUs.isPresent());
        page.put("begin", isEmpty ? 0.0 : run.seconds(run.from));
        page.put("end", isEmpty ? 0.0 : run.seconds(run.to));
        page.put("events", run.events);
        page.put("damaged", source.damage().lines());
        page.put("firstDamage", source.damage().first());
        page.put("undrawn", run.unknownTypes);
        verdicts();
        page.put("writers", new WriteEvidence(run).writers());
    }

    private void verdicts() {
        RunResult result = run.result(Optional.empty());
        List<CheckResult> groups = result.of(Check.PROCESSING, Check.CONSUMERS);
        page.put("verdict", totals(result.of(Check.DELIVERY)));
        page.put("load", totals(result.of(Check.LOAD)));
        long lost = CheckResult.sum(result.of(Check.DELIVERY), Anomaly.LOST);
        page.put("lostRecords", run.losses.toReportJson(lost, run::seconds));
        page.put("processing", totals(groups.stream().limit(1).toList()));
        if (groups.size() > 1) {
            summedUp.add(ReportTranslator.Text.of("note.consumer-verdicts", groups.size()));
        }
    }

    private static Map<String, Object> totals(List<CheckResult> results) {
        return results.isEmpty() ? null : StoredNames.totals(results).asMap();
    }

    private void controllersAndReplicas() {
        List<StateChanges.Change<RunModel.Controller>> controllers = run.controllers.inOrder();
        page.put(
                "controller",
                Map.of(
                        "x", StateChanges.times(controllers, run::seconds),
                        "node", StateChanges.values(controllers, RunModel.Controller::node),
                        "epoch", StateChanges.values(controllers, RunModel.Controller::epoch)));
        List<StateChanges.Change<IsrState>> replicas = run.replicas.inOrder();
        page.put(
                "isr",
                Map.of(
                        "x", StateChanges.times(replicas, run::seconds),
                        "inSync", counts(replicas, Replicas::inSync),
                        "listed", StateChanges.values(replicas, IsrState::listedInSync),
                        "replicas", counts(replicas, Replicas::all),
                        "urp", counts(replicas, Replicas::underReplicated),
                        "online", counts(replicas, Replicas::online),
                        "partitions", counts(replicas, Replicas::partitions),
                        "frozen", frozen(replicas)));
        if (run.controllers.isThinned() || run.replicas.isThinned()) {
            summedUp.add(ReportTranslator.Text.of("note.state-intervals"));
        }
    }

    private static long[] counts(List<StateChanges.Change<IsrState>> replicas, ToIntFunction<Replicas> count) {
        return StateChanges.values(replicas, state -> count.applyAsInt(state.replicas()));
    }

    /** Returns since when the metadata was frozen, -1 where it was not: of several watchers, the first to see it. */
    private double[] frozen(List<StateChanges.Change<IsrState>> replicas) {
        double[] frozen = new double[replicas.size()];
        double before = -1;
        for (int i = 0; i < frozen.length; i++) {
            long since = replicas.get(i).state().frozenSince();
            double seen = since == 0 ? -1 : Math.max(0, run.seconds(since));
            frozen[i] = seen < 0 || before < 0 ? seen : Math.min(seen, before);
            before = frozen[i];
        }
        return frozen;
    }

    private Map<String, Object> nodes() {
        Map<String, Object> nodes = new LinkedHashMap<>();
        run.nodes.forEach((id, states) -> {
            List<StateChanges.Change<RunModel.Liveness>> changes = states.inOrder();
            double[] times = StateChanges.times(changes, run::seconds);
            nodes.put("" + id, Map.of("x", times, "state", StateChanges.values(changes, Enum::ordinal)));
        });
        return nodes;
    }

    private void gapsAndPartitions() {
        Writes writes = run.analysis().writes;
        LongestGaps gaps = LongestGaps.of(writes.all.waits(), DRAWN_STALLS);
        page.put("gaps", gaps.forPage(run::seconds));
        if (gaps.leftOut() > 0) {
            summedUp.add(ReportTranslator.Text.of("note.longest-stalls", gaps.leftOut() + DRAWN_STALLS, DRAWN_STALLS));
        }

        long lastAck = writes.partitions.values().stream()
                .mapToLong(Track::lastProgress)
                .max()
                .orElse(0);
        page.put("lastAck", lastAck > 0 ? run.seconds(lastAck) : null);
        page.put("longestWriteStall", writes.longestStall().least() / 1e6);
        page.put(
                "partitions",
                run.partitions.forPage(writes.partitions, run.replicas.inOrder(), summedUp, run::seconds));
    }

    private void marksAndSteps() {
        List<InjectedFault> faults = run.timeline.nodeFaults();
        List<FaultTimeline.NodeTime> restorations = run.timeline.restorations();
        page.put("faults", faults.stream().limit(DRAWN_FAULTS).map(this::mark).toList());
        page.put(
                "restored",
                restorations.stream()
                        .limit(DRAWN_FAULTS)
                        .map(restored -> Map.of("t", run.seconds(restored.at()), "node", restored.node()))
                        .toList());

        int leftOut = Math.max(0, faults.size() - DRAWN_FAULTS) + Math.max(0, restorations.size() - DRAWN_FAULTS);
        if (leftOut > 0) {
            summedUp.add(ReportTranslator.Text.of("note.omitted-faults", leftOut));
        }
        page.put("controllersOnly", run.controllersOnly);
        page.put("phases", run.steps.stream().map(this::step).toList());
    }

    private Map<String, Object> mark(InjectedFault fault) {
        return Map.of(
                "t", run.seconds(fault.at()),
                "node", fault.node(),
                "mode", OutageRows.modeOf(fault),
                "isRunning", fault.kind().isPresent() && !fault.endsProcess(),
                "isPowerLoss", fault.has(Effect.POWER_LOSS));
    }

    private Map<String, Object> step(RunModel.Step step) {
        Map<String, Object> onPage = new TreeMap<>(Map.of("name", step.name(), "from", run.seconds(step.from())));
        if (step.to() != null) onPage.put("to", run.seconds(step.to()));
        return onPage;
    }

    private List<Map<String, Object>> errors() {
        List<Map<String, Object>> errors = new ArrayList<>();
        run.errors.forEach((_, tally) ->
                errors.add(Map.of("error", tally.example(), "n", tally.count(), "first", run.seconds(tally.first()))));
        return errors;
    }

    private Map<String, Object> curves() {
        Map<String, Object> curves = new LinkedHashMap<>();
        source.latency().forEach((tag, histogram) -> curves.put(tag, curve(histogram)));
        if (run.acks.histogram().getTotalCount() > 0) curves.put("acknowledgements", curve(run.acks.histogram()));
        return curves;
    }

    /** Returns percentiles and milliseconds, five points for each time that the distance to 100 has halved. */
    private static Map<String, Object> curve(Histogram us) {
        List<Double> percentiles = new ArrayList<>();
        List<Double> milliseconds = new ArrayList<>();
        for (HistogramIterationValue value : us.percentiles(5)) {
            if (value.getPercentileLevelIteratedTo() < 100) {
                percentiles.add(LoadChart.rounded(value.getPercentileLevelIteratedTo()));
                milliseconds.add(LoadChart.rounded(value.getValueIteratedTo() / 1e3));
            }
        }
        Map<String, Object> curve = new LinkedHashMap<>();
        curve.put("n", us.getTotalCount());
        curve.put("max", us.getMaxValue() / 1e3);
        curve.put("p", percentiles);
        curve.put("ms", milliseconds);
        curve.put("p50", us.getValueAtPercentile(50) / 1e3);
        curve.put("p95", us.getValueAtPercentile(95) / 1e3);
        curve.put("p99", us.getValueAtPercentile(99) / 1e3);
        curve.put("p999", us.getValueAtPercentile(99.9) / 1e3);
        return curve;
    }
}
