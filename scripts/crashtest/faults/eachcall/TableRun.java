package scripts.crashtest.faults.eachcall;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.app.KeyUpdates;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.faults.RecoveryProbe;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.EnumWords;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.history.Period;
import scripts.lib.core.cli.OperatingSystem;

/** Learns the calls for one record, and then tests the selected cells, with a new record for each. */
final class TableRun {
    private static final int MAX_POINTS = 20;

    /** An input file must have the records for the crashes. The other columns get those that it can spare. */
    static final int RESERVED_RECORDS = CallSurvey.PROBES + MAX_POINTS;

    /** A call that a record doesn't cause gets further records. */
    private static final int ATTEMPTS = 3;

    private final Stage stage;
    private final Selection selection;
    private final SingleRecords records;
    private final CallSurvey survey;

    private final Set<Point> unreached = new HashSet<>();
    private List<Point> points;
    private CallRecorder recorder;
    private boolean hasHit;
    private boolean hasFailed;

    /** The calls that no other record could overtake. The later statements of their transactions share that result. */
    private final Map<Point, Gap> neverOvertaken = new HashMap<>();

    private record Cell(CallFault fault, Point point) {}

    TableRun(Stage stage, Selection selection) {
        this.stage = stage;
        this.selection = selection;
        records = new SingleRecords(stage);
        survey = new CallSurvey(stage, records);
    }

    void run() throws Exception {
        records.settle();
        stage.pacing.releaseReserve(RESERVED_RECORDS);
        points = survey.run().stream()
                .filter(point ->
                        selection.includesBegin() || !point.genericName().beginsTransaction())
                .toList();

        List<Point> selected = points.stream()
                .filter(point -> selection.includes(numberOf(point), hide(point.name())))
                .toList();
        List<Point> tested = selected.stream()
                .sorted(Comparator.comparing(survey::onlyReads)
                        .thenComparing(point -> stage.plan.limits().failsFast() && !followsStoredWork(point)))
                .limit(MAX_POINTS)
                .toList();
        stage.record(new PlannedTable(
                tested.stream().map(point -> hide(point.name())).toList(),
                tested.stream().map(this::numberOf).toList(),
                selection.faults().stream().map(EnumWords::of).toList(),
                selection.isWholeTable()));
        if (tested.size() < selected.size()) {
            stage.record(new PointLimit(tested.size(), selected.size()));
        }

        for (Point point : points) {
            stage.record(new Evidence.UsualCall(
                    numberOf(point),
                    hide(point.genericName().toString()),
                    survey.continuesTransaction(point),
                    survey.belongsToPoller(point),
                    Optional.of(numberOf(survey.committedBy(point))),
                    survey.batchOf(point).map(this::hide).toList()));
        }

        recorder = new CallRecorder(stage, points);
        testAll(tested);
    }

    /** The crashes come first, because a file reserves its records for them. The other faults at reads come last. */
    private void testAll(List<Point> tested) throws Exception {
        Deque<Cell> cells = selection.faults().stream()
                .flatMap(fault -> tested.stream().map(point -> new Cell(fault, point)))
                .sorted(Comparator.comparing(cell -> cell.fault != CallFault.CRASH && survey.onlyReads(cell.point)))
                .collect(Collectors.toCollection(ArrayDeque::new));

        boolean lacksRecords = points.isEmpty() && !records.hasSpare(1);
        while (!cells.isEmpty() && !(hasFailed && stage.plan.limits().failsFast())) {
            Cell cell = cells.remove();
            Optional<Gap> obstacle = findObstacle(cell.fault, cell.point);
            lacksRecords |= cell.fault == selection.faults().get(0) && obstacle.equals(Optional.of(Gap.FEW_RECORDS));
            if (obstacle.isPresent()) {
                record(cell.fault, cell.point, Optional.empty(), obstacle);
            } else {
                long left = cells.stream()
                        .filter(later -> findObstacle(later.fault, later.point).isEmpty())
                        .count();
                String name = cell.fault.heading() + " at call " + numberOf(cell.point);
                say(name + " (" + cell.point.name() + "), then at most " + left + " more");
                try (Hook wait = stage.awaited.begin("the end of " + name)) {
                    test(cell.fault, cell.point);
                }
            }
        }

        // Only a further record shows whether the last cell has left the application working.
        if (hasHit && !hasFailed && records.hasSpare(1)) {
            records.feed(1);
            records.settle();
        }

        if (lacksRecords) {
            stage.record(new Entry.Missed("the input file had too few records"));
        } else if (!hasHit) {
            stage.record(new Entry.Missed(explainMiss(tested)));
        }
    }

    /** Most losses happen where one piece of work is stored and the next isn't, so --fail-fast begins there. */
    private boolean followsStoredWork(Point point) {
        return numberOf(point) > 1
                && !survey.continuesTransaction(point)
                && !point.genericName().commitsOffsets();
    }

    private String explainMiss(List<Point> tested) {
        if (tested.isEmpty() && !points.isEmpty()) {
            return "the application's calls for one record are "
                    + points.stream()
                            .map(point -> hide("'" + point.name() + "'"))
                            .collect(Collectors.joining(", "));
        }
        return unreached.size() == tested.size()
                ? "the application made no call for a single record"
                : "it applies to none of the selected calls";
    }

    private int numberOf(Point point) {
        return points.indexOf(point) + 1;
    }

    private String hide(String text) {
        return stage.plan.secrets().hide(text);
    }

    /** Returns why a fault can't be tested at any call. */
    static Optional<Gap> findColumnObstacle(Stage stage, CallFault fault) {
        if (fault.movesPartitions()
                && (!stage.traffic.hasJoinedGroup() || stage.plan.input().isHttp())) {
            return Optional.of(Gap.NO_GROUP);
        }
        if (fault.movesPartitions() && stage.instances.wanted().size() < 2) {
            return Optional.of(Gap.ONE_INSTANCE);
        }
        if (fault == CallFault.OVERTAKEN
                && stage.plan.input().isHttp()
                && stage.plan.header().keys().isPresent()) {
            return Optional.of(Gap.ONE_REQUEST);
        }

        boolean needsSignals = fault.movesPartitions() || fault == CallFault.STOP;
        return needsSignals && !OperatingSystem.hasSignals() ? Optional.of(Gap.NO_SIGNALS) : Optional.empty();
    }

    private Optional<Gap> findObstacle(CallFault fault, Point point) {
        Optional<Gap> general = findColumnObstacle(stage, fault);
        if (general.isPresent()) {
            return general;
        }
        if (fault == CallFault.OVERTAKEN && point.genericName().goesToKafka()) {
            return Optional.of(Gap.KEEPS_ORDER);
        }

        Optional<Gap> repetition = selection.isOneCall() ? Optional.empty() : findRepetition(fault, point);
        if (repetition.isPresent()) {
            return repetition;
        }
        if (unreached.contains(point)) {
            return Optional.of(Gap.NOT_REACHED);
        }

        return records.hasSpare(fault == CallFault.OVERTAKEN ? 2 : 1) ? Optional.empty() : Optional.of(Gap.FEW_RECORDS);
    }

    /** Finds the cells that can't differ from another one. */
    private Optional<Gap> findRepetition(CallFault fault, Point point) {
        if (fault == CallFault.OVERTAKEN) {
            return neverOvertaken.keySet().stream()
                    .filter(earlier -> numberOf(earlier) < numberOf(point)
                            && survey.committedBy(earlier).equals(survey.committedBy(point)))
                    .map(neverOvertaken::get)
                    .findFirst();
        }

        boolean keepsFailing = fault == CallFault.STOP || fault == CallFault.REBALANCE;
        if (keepsFailing && point.genericName().commitsOffsets() && selection.isWholeTable()) {
            return Optional.of(fault == CallFault.STOP ? Gap.SAME_AS_CRASH : Gap.SAME_AS_PAUSE);
        }
        return keepsFailing && survey.continuesTransaction(point)
                ? Optional.of(Gap.SAME_AS_PREVIOUS)
                : Optional.empty();
    }

    private void test(CallFault fault, Point point) throws Exception {
        int input = 0;
        for (int attempt = 0; attempt < ATTEMPTS && records.hasSpare(1); attempt++) {
            if (fault == CallFault.OVERTAKEN && stage.progress.output.isKeyed()) {
                records.advanceToSharedPartition();
            }

            input = stage.progress.fed();
            Trial trial = newTrial(fault, KeyUpdate.NONE);
            if (tryHit(trial, new Cell(fault, point), KeyUpdate.NONE)) {
                hasHit = true;
                showFailure(point, input);
                probeRecovery(fault, input);
                if (stage.progress.output.isKeyed() && !point.genericName().goesToKafka()) {
                    for (KeyUpdate update : trial.furtherTrials()) {
                        repeatWithSameKey(new Cell(fault, point), update);
                    }
                }
                return;
            }
        }

        unreached.add(point);
        record(fault, point, Optional.of(input), Optional.of(Gap.NOT_REACHED));
    }

    /** In a keyed table, a cell first looks for a loss. Then it lets the next record of the key pass a late write. */
    private void repeatWithSameKey(Cell cell, KeyUpdate update) throws Exception {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (update == KeyUpdate.IN_SAME_BATCH) {
                records.advanceToSharedPartition();
            }

            int input = stage.progress.fed();
            boolean isHit = tryHit(newTrial(cell.fault, update), cell, update);
            if (isHit) {
                showFailure(cell.point, input);
            }
            if (isHit && (update != KeyUpdate.IN_SAME_BATCH || !wasFetchedWithoutNextRecord(input))) {
                return;
            }
        }
        stage.note("The order of two updates of one key wasn't fully tested under " + cell.fault.heading()
                + " at call " + numberOf(cell.point) + ". The application didn't make that call for the first one,"
                + " or didn't fetch both together.");
    }

    /** On a busy machine, the input's producer may send a record before it has got the next one. */
    private boolean wasFetchedWithoutNextRecord(int input) {
        InputTable inputs = stage.progress.inputs;
        return stage.history()
                .anyMatch(
                        Evidence.Delivery.class,
                        fetched ->
                                new TopicPartition(fetched.topic(), fetched.partition()).equals(inputs.partition(input))
                                        && fetched.last() == inputs.offset(input));
    }

    /** A new process has no damage from the fault, and it would also hide the damage from an earlier cell. */
    private void probeRecovery(CallFault fault, int input) throws Exception {
        boolean restarts = fault == CallFault.CRASH || fault == CallFault.STOP;
        boolean isCalm = !restarts && !stage.excuses.isImpaired();
        if (isCalm && records.hasSpare(RESERVED_RECORDS) && new RecoveryProbe(stage).runIfRepeatedSince(input)) {
            records.settle();
        }
    }

    private void showFailure(Point point, int input) {
        History history = stage.history();
        Period period = history.periodOfInput(input);
        for (TracedCell cell : new TableReader(history, new Fates(history), period, OptionalInt.of(input)).traced()) {
            if (cell.fails()) {
                hasFailed = true;
                say("  " + cell.headline(point.name() + cell.describeSite()));
            }
        }
    }

    private void say(String line) {
        stage.say("  " + hide(line));
    }

    /** Returns false if the application didn't make the call for this record. */
    private boolean tryHit(Trial trial, Cell cell, KeyUpdate update) throws Exception {
        int input = stage.progress.fed();
        Point point = cell.point;
        boolean isPair = update == KeyUpdate.IN_SAME_BATCH;
        Trap trap = new Trap(
                records.nextSequence(isPair ? KeyUpdates.MAX_RECORDS_WITH_PAIR : 1), point, trial, stage.clock);

        recorder.beginCell(trap);
        try (Hook hook = stage.calls.intercept(recorder)) {
            Optional<Trial.Hit> hit;
            try {
                if (isPair) {
                    stage.keyUpdates.feedPair();
                } else {
                    records.feed(1);
                }
                stage.waits.within(stage.timeouts.patience(), () -> trap.hasFired() || records.isCommitted(input));
                stage.waits.within(records.handlingTime(), trap::hasFired);
                hit = trap.disarm()
                        .map(call -> new Trial.Hit(
                                input, numberOf(point), survey.belongsToPoller(point), trial.callerOf(call), trap));
                if (hit.isPresent()) {
                    follow(trial, hit.get(), cell.fault, point);
                }
            } finally {
                trap.remove();
                trial.release();
            }

            if (hit.isPresent()) {
                recover(trial, hit.get(), point);
            } else {
                records.settle();
            }
            return hit.isPresent();
        }
    }

    private void recover(Trial trial, Trial.Hit hit, Point point) throws Exception {
        trial.recover(hit);

        // A poller may still repeat its work. It has finished once it publishes another record.
        if (survey.belongsToPoller(point) && records.hasSpare(MAX_POINTS)) {
            records.feed(1);
            records.settle();
        }
    }

    /** If the application fails meanwhile, the history must still say in which cell. */
    private void follow(Trial trial, Trial.Hit hit, CallFault fault, Point point) throws Exception {
        Optional<Gap> gap = Optional.of(Gap.ENDED_EARLY);
        try {
            gap = trial.follow(hit);

            // The two records of a keyed table's cell can have different results.
            gap.filter(reason -> fault == CallFault.OVERTAKEN && !stage.progress.output.isKeyed())
                    .ifPresent(reason -> neverOvertaken.put(point, reason));
        } finally {
            record(fault, point, Optional.of(hit.input()), gap);
        }
    }

    private Trial newTrial(CallFault fault, KeyUpdate update) {
        boolean updatesSameKey = update == KeyUpdate.AFTER_HIT;
        return switch (fault) {
            case CRASH -> new SingleFailures.Crash(stage, records);
            case ERROR -> new SingleFailures.TemporaryError(stage, records, updatesSameKey);
            case LOST_RESPONSE -> new SingleFailures.LostResponse(stage, records);
            case STOP -> new LastingFailure.Stop(stage, records);
            case REBALANCE -> new LastingFailure.Rebalance(stage, records);
            case PAUSE -> new HeldCall.Pause(stage, records, updatesSameKey);
            case OVERTAKEN -> new HeldCall.Overtaken(stage, records, updatesSameKey);
        };
    }

    /** The format of the history has a separate entry for a crash, which names the call. */
    private void record(CallFault fault, Point point, Optional<Integer> input, Optional<Gap> gap) {
        if (fault == CallFault.CRASH && input.isPresent()) {
            boolean isReached = !gap.equals(Optional.of(Gap.NOT_REACHED));
            stage.record(new TestedPoint(point.target(), hide(point.describe()), input.get(), isReached));
        } else {
            stage.record(new TestedCell(numberOf(point), fault, input, gap.map(EnumWords::of)));
        }
    }
}
