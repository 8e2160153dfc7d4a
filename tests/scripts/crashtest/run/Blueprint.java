package scripts.crashtest.run;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import scripts.lib.core.util.Guarantee;

/**
 * The design of a generated service.
 *
 * @param calls includes the database's COMMIT if the service has a transaction
 * @param commitPosition the number of calls after which a record may be committed
 * @param commitTimerMs is 0 if the service commits as soon as it may
 * @param commitsHighest true if the offset of one worker's record is committed without regard to earlier ones
 * @param timeoutMs how long the service waits for the database, or 0 if it waits for ever
 * @param isDamagedByErrors true if a process stores every record twice once it has survived an error
 */
record Blueprint(
        long seed,
        List<Operation> calls,
        boolean isIdempotent,
        int commitPosition,
        int commitTimerMs,
        Threads threads,
        boolean commitsHighest,
        OnError onError,
        int instances,
        Guarantee guarantee,
        int timeoutMs,
        CommitStyle commitStyle,
        boolean isDamagedByErrors) {

    /** @param usesLastOffset true if it commits the offset of the last finished record, instead of the next one */
    record CommitStyle(boolean usesLastOffset, boolean commitsAtStop, boolean commitsAtRevoke) {}

    enum Operation {
        READ("SELECT ... FROM prices ..."),
        CHARGE("UPDATE accounts ..."),
        /** A second statement is sent together with this one. */
        AUDIT("INSERT INTO audit ..."),
        STORE("INSERT INTO orders ..."),
        PUBLISH("write to out"),
        COMMIT("COMMIT");

        final String label;

        Operation(String label) {
            this.label = label;
        }

        boolean isOutput() {
            return this == STORE || this == PUBLISH;
        }

        boolean writesToDatabase() {
            return this == CHARGE || this == AUDIT || this == STORE;
        }
    }

    enum Threads {
        SINGLE_RECORDS,
        BATCHES,
        WORKERS,
        BACKGROUND_WRITER
    }

    enum OnError {
        RETRY,
        RETRY_WITH_OTHER_HEADERS,
        RETRY_WITH_OTHER_STATEMENT,
        IGNORE,
        DEAD_LETTER,
        EXIT,
        STOP_WORKING
    }

    static Blueprint generate(long seed) {
        // Random's first values hardly differ for neighboring seeds.
        Random random = new Random(new SplittableRandom(seed).nextLong());

        List<Operation> calls = new ArrayList<>(List.of(Operation.READ, Operation.CHARGE, Operation.AUDIT));
        Collections.shuffle(calls, random);
        calls.subList(random.nextInt(calls.size() + 1), calls.size()).clear();
        calls.add(random.nextInt(calls.size() + 1), pick(random, Operation.STORE, Operation.PUBLISH));
        if (random.nextBoolean() && !calls.equals(List.of(Operation.PUBLISH))) {
            boolean publishesAfterwards = calls.get(calls.size() - 1) == Operation.PUBLISH && random.nextBoolean();
            calls.add(calls.size() - (publishesAfterwards ? 1 : 0), Operation.COMMIT);
        }

        Threads threads = pick(random, Threads.values());
        return new Blueprint(
                seed,
                calls,
                random.nextBoolean(),
                random.nextBoolean() ? calls.size() : random.nextInt(calls.size()),
                pick(random, 0, 0, 500, 2_000),
                threads,
                threads == Threads.WORKERS && random.nextBoolean(),
                pick(random, OnError.values()),
                pick(random, 1, 1, 2),
                pick(random, Guarantee.AT_LEAST_ONCE, Guarantee.EXACTLY_ONCE),
                pick(random, 0, 0, 300),
                new CommitStyle(random.nextInt(5) == 0, random.nextBoolean(), random.nextBoolean()),
                random.nextInt(5) == 0);
    }

    @SafeVarargs
    private static <T> T pick(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    boolean hasOneThread() {
        return threads == Threads.SINGLE_RECORDS || threads == Threads.BATCHES;
    }

    boolean hasSink() {
        return calls.contains(Operation.STORE);
    }

    /** Returns the position of the call after which the output is permanent. */
    private int outputPosition() {
        return hasSink()
                ? Math.max(calls.indexOf(Operation.STORE), calls.indexOf(Operation.COMMIT))
                : calls.indexOf(Operation.PUBLISH);
    }

    /** A single thread looks at its timer only between two batches. */
    boolean mayDropRecords() {
        boolean commitsEarly = commitPosition <= outputPosition() && !(hasOneThread() && commitTimerMs > 0);
        return onError == OnError.IGNORE || commitsEarly;
    }

    /** Works out from the design alone whether one of the table's faults loses a record. */
    boolean losesInTable() {
        // A write to Kafka can't be overtaken, and neither can a call that soon times out.
        boolean commitsPastOthers = commitsHighest && calls.get(0) != Operation.PUBLISH && timeoutMs == 0;

        // A service that gives up on the held call may have stopped or gone on by the time its timer is due.
        boolean drops = onError == OnError.IGNORE || (mayDropRecords() && (timeoutMs == 0 || commitTimerMs == 0));

        // A commit that is one short lets a restart save the latest record.
        return (drops || commitsPastOthers) && !commitStyle.usesLastOffset;
    }

    boolean isSafe() {
        boolean mayRepeat =
                guarantee.forbidsDuplicates() && !(hasSink() && isIdempotent && onError != OnError.DEAD_LETTER);
        return !mayDropRecords() && !commitsHighest && !mayRepeat;
    }

    @Override
    public String toString() {
        return String.join(
                "\n  ",
                "The service with the seed " + seed + ":",
                "Calls:    " + calls + (isIdempotent ? ", with an idempotent STORE" : ""),
                "Commit:   after " + commitPosition + " of them"
                        + (commitTimerMs > 0 ? ", every " + commitTimerMs + " ms" : "")
                        + (commitsHighest ? ", up to the highest finished offset" : ""),
                "Threads:  " + threads + " in " + instances + " instance(s)",
                "          " + commitStyle,
                "Timeout:  " + timeoutMs + " ms",
                "On error: " + onError + (isDamagedByErrors ? ", which damages it" : ""),
                "Promise:  " + guarantee);
    }
}
