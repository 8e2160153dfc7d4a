package scripts.crashtest.run;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import scripts.crashtest.app.InputThrottle;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.InputPlan;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.input.TemplateInput;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.util.Guarantee;
import support.Inputs;

/** Describes a simulated application. A test changes the fields that matter to it. */
final class Design {
    enum Bug {
        NONE,
        /** It commits a batch before it handles the records. */
        COMMITS_FIRST,
        /** It commits without waiting for its writes. */
        DOES_NOT_WAIT,
        /** It skips a record if Kafka rejects its write, or if a call to the database fails. */
        IGNORES_ERRORS,
        /** It marks a record as done in the database before it writes the output. */
        MARKS_FIRST,
        /** It skips the rest of a batch after a record without a value. */
        DROPS_BATCH,
        /** It exits at any altered record. */
        STOPS_AT_BAD_RECORD,
        /** It retries a record without a value for ever. */
        BLOCKS_AT_BAD_RECORD,
        /** It stores a record again whenever it repeats a call. */
        REPEATS_BLINDLY,
        /** It looks for an earlier copy before its call, instead of in it. */
        CHECKS_BEFORE_CALL,
        /** It drops a record whose call completes after that of a later one. */
        SKIPS_OVERTAKEN,
        /** At SIGTERM, it commits everything that it has fetched. */
        COMMITS_AT_STOP,
        /** If a rebalance comes while a call fails, it never reads that partition again. */
        STAYS_PAUSED,
        /** If a rebalance comes while a call fails and many records wait, it skips those records. */
        SKIPS_BACKLOG,
        /** It commits nothing once the input has had a transaction. */
        STOPS_COMMITTING_AT_GAP,
        COMMITS_ONLY_ONCE,
        /** It commits the offset of its last record, instead of the next one, except at SIGTERM. */
        COMMITS_LAST_OFFSET,
        /** It handles a record only once the next one of its partition has arrived. */
        HOLDS_LAST_RECORD,
        /** After a restart, it continues at the end of each partition. */
        RESTARTS_AT_END,
        STALLS_AFTER_RESTART,
        /** After a restart, it handles all partitions except the first. */
        STALLS_IN_ONE_PARTITION
    }

    /** The ways from the input to the outputs. */
    enum Shape {
        PLAIN,
        /** Every third record also causes an alert, which is written last. */
        ALERTS,
        /** After the first fault, each record goes through the topic "later", which the application reads again. */
        RETRIES
    }

    BiFunction<Integer, SimulatedService.Surroundings, ServiceLogic> service =
            (number, surroundings) -> new SimulatedService(number, this, surroundings);

    Bug bug = Bug.NONE;
    Shape shape = Shape.PLAIN;
    Compare compare = Compare.IDS;
    Guarantee guarantee = Guarantee.AT_LEAST_ONCE;
    Optional<Duration> maxStall = Optional.empty();
    Duration allowedOutputDelay = Duration.ofSeconds(6);
    InputThrottle.Rate rate = new InputThrottle.Rate(20, false);

    int instances = 1;
    boolean failsFast;
    boolean isFaultless;
    boolean isCompareChosen;

    /** The input counts as HTTP requests, which end with their commit. Only the alerts go to a topic. */
    boolean hasRequests;

    int outputsPerRecord = 1;
    Optional<Integer> keys = Optional.empty();

    boolean hasDatabase;

    /** The database call itself stores the record, unless it is already there. */
    boolean storesInDatabase;

    /** It goes on with other records while a database call waits. */
    boolean isConcurrent;

    /** A concurrent application publishes nothing while one of its calls waits. */
    boolean publishesInOrder;

    /** It retries a failed call inside its handler, and therefore can't rejoin its group meanwhile. */
    boolean retriesInHandler;

    boolean exitsAfterErrors;
    /** If this is present, the sink has one row for each key, and chooses between its record and a written one. */
    Optional<BinaryOperator<Integer>> upsert = Optional.empty();

    /** The output command prints how many records each key has stored, instead of its newest ID. */
    boolean printsTotals;

    TableShape tableShape = TableShape.PLAIN;
    boolean printsOnlyNewestRow;
    boolean storesOnlyBeforeFaults;

    boolean isDeclaredKeyed;
    boolean isSink;
    boolean sinkNeedsApp;
    boolean hasEqualRecords;
    boolean rejectsAll;
    boolean deadLettersAfterErrors;
    boolean flushesOnlyWhenIdle;
    boolean hasAllLeaders = true;

    /** Is 0 to commit each batch, and negative if the application keeps its offsets itself. */
    long commitIntervalMs;

    InputRecords input = Inputs.generated("{id}");

    Optional<Duration> callTimeout = Optional.empty();
    long backoffMs;
    long outputDelayMs;
    long startupMs = 500;

    /** After the kill of a node, it handles no record for this long. */
    Duration failoverStall = Duration.ZERO;

    Duration timeToFindNode = Duration.ZERO;

    /** Kafka has lost this many output records at the end. */
    int lostByKafka;

    static Design ofKeyedTable(int keys, BinaryOperator<Integer> upsert) {
        return ofKeyedTable(keys, 1, upsert);
    }

    static Design ofKeyedTable(int keys, int templates, BinaryOperator<Integer> upsert) {
        TemplateInput input = new TemplateInput(Collections.nCopies(templates, Inputs.record("{id}", "{id}")));
        input.spreadOver(keys);

        Design design = new Design();
        design.input = input;
        design.keys = Optional.of(keys);
        design.isSink = true;
        design.isDeclaredKeyed = true;
        design.upsert = Optional.of(upsert);
        return design;
    }

    List<String> outputTopics() {
        if (isSink && deadLettersAfterErrors) {
            return List.of("in.DLT");
        }
        return switch (shape) {
            case PLAIN -> isSink ? List.of() : List.of("out", "in.DLT");
            case ALERTS -> hasRequests ? List.of("alerts") : List.of("out", "alerts");
            case RETRIES -> List.of("out", "later");
        };
    }

    /** A simulation leaves its bad records in the input, so each simulation needs a new design. */
    RunPlan toPlan() {
        var topic = new InputPlan.Topic(SimulatedKafka.INPUT, input::get, input.templates(), Optional.empty());
        return new RunPlan(
                new Entry.Header(
                        Entry.Header.FORMAT,
                        compare,
                        isCompareChosen,
                        guarantee,
                        outputTopics(),
                        isSink,
                        false,
                        true,
                        keys,
                        isFaultless,
                        false),
                new InputPlan(input, List.of(topic), Optional.empty(), List.of()),
                isDeclaredKeyed && keys.isPresent() && compare == Compare.IDS && !isCompareChosen,
                instances,
                new RunPlan.Limits(
                        Duration.ofSeconds(30), Duration.ofSeconds(60), maxStall, allowedOutputDelay, failsFast),
                new RunPlan.Servers(hasDatabase ? List.of("db") : List.of(), false, Optional.empty(), false),
                ProgramSecrets.in(List.of(), Map.of()));
    }

    @Override
    public String toString() {
        return List.of(
                        bug,
                        shape,
                        compare,
                        guarantee,
                        "sink " + isSink,
                        "database " + hasDatabase,
                        "equal " + hasEqualRecords,
                        "idle " + flushesOnlyWhenIdle,
                        "commits " + commitIntervalMs,
                        "delay " + outputDelayMs)
                .toString();
    }
}
