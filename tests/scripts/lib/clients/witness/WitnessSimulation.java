package scripts.lib.clients.witness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import scripts.lib.checks.delivery.ModelledVerdicts.VerdictSummary;
import scripts.lib.clients.witness.SimulatedCluster.Action;
import scripts.lib.clients.witness.SimulatedCluster.Setup;
import scripts.lib.clients.witness.SimulatedCluster.Step;
import support.Shrinking;

/**
 * Generates random scenarios from seeds, runs them through the witness ledger and the delivery checks, and compares the
 * verdicts with the simulation's real state. The checks must not report false positives, and must not pass a run with
 * lost or skipped records. A failing scenario is shrunk to as few steps as possible.
 */
final class WitnessSimulation {
    /** Each seed picks its clients from one of these sets. {@link SimulatedCluster} defines the client indexes. */
    static final List<List<Integer>> CLIENT_SETS = List.of(
            List.of(1, 2, 3, 4, 5), // non-transactional producers
            List.of(6, 7), // transactional producers
            List.of(8, 9, 10), // consumers
            List.of(1, 8, 10), // a producer with concurrent consumers
            List.of(6, 7, 8, 9), // exactly-once processing
            List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10));

    private static final int FIRST_TRANSACTIONAL_PRODUCER = 6;
    private static final int FIRST_CONSUMER = 8;

    private static final List<Action> FAULTS = List.copyOf(EnumSet.range(Action.DISCONNECT, Action.RECREATE_TOPIC));

    /** Spreads consecutive seeds apart, because they would otherwise produce similar first draws. */
    private static final long SEED_MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** This bound is divisible by 2, 3, 4 and 8, so the remainders that the simulation tests are equally likely. */
    private static final int ROLL_BOUND = 24;

    private static final int DRAIN_STEPS = 20;

    /** Counts the verdicts by kind. If one kind never occurs, the scenarios don't exercise it. */
    final Map<String, Integer> verdictCounts = new TreeMap<>();

    private final Path ledgerFile;

    /** @param directory receives the ledger of each scenario, so an in-memory file system is fastest */
    WitnessSimulation(Path directory) {
        ledgerFile = directory.resolve("ledger.jsonl");
    }

    /** Returns the trace of the first scenario with a wrong verdict, after shrinking it. Returns null if all pass. */
    String findFirstFailure(long firstSeed, long seedCount) throws Exception {
        for (long seed = firstSeed; seed < firstSeed + seedCount; seed++) {
            Setup setup = setup(seed);
            String mismatch = run(steps(seed), setup, SimulatedCluster.NO_TRACE);
            if (mismatch.isEmpty()) {
                continue;
            }

            List<Step> minimalSteps = Shrinking.shrink(
                    steps(seed),
                    fewer -> run(fewer, setup, SimulatedCluster.NO_TRACE).equals(mismatch));
            List<String> trace = new ArrayList<>(List.of("seed " + seed + ", " + setup + ": " + mismatch));
            run(minimalSteps, setup, (source, detail) -> trace.add(source + ": " + detail));
            return String.join("\n", trace);
        }
        return null;
    }

    /** Runs a scenario. Returns a description of the wrong verdicts, or an empty string if all are correct. */
    private String run(List<Step> steps, Setup setup, BiConsumer<Object, Object> trace) throws Exception {
        SimulatedCluster cluster = new SimulatedCluster(ledgerFile, setup, trace);
        steps.forEach(cluster::run);

        List<VerdictSummary> results = cluster.finishAndCheck();
        for (VerdictSummary result : results) {
            trace.accept("verdict", result);
            boolean isProducerVerdict = result.subject().length() == 1; // Topic names are single letters.
            verdictCounts.merge((isProducerVerdict ? "producers " : "group ") + result.verdict(), 1, Integer::sum);
        }

        // The witness reports an empty ledger as inconclusive, which is never wrong.
        return results.isEmpty() ? "" : new SimulationOracle(cluster).findMismatches(results);
    }

    static Setup setup(long seed) {
        Random random = new Random(seed);
        random.nextInt(); // The first draw is nearly the same for consecutive seeds.

        boolean hasIdenticalRecords = random.nextInt(4) == 0;
        boolean resetsToLatest = random.nextBoolean();
        boolean bumpsEpochs = random.nextBoolean();
        boolean usesOldProtocol = random.nextInt(4) == 0;
        return new Setup(hasIdenticalRecords, resetsToLatest, bumpsEpochs, usesOldProtocol);
    }

    static List<Step> steps(long seed) {
        Random random = new Random(seed * SEED_MULTIPLIER);
        List<Integer> clients = chooseClients(seed, random);
        List<Action> faults = chooseFaults(random);
        double faultRate = 0.6 * random.nextDouble();
        double promptResponseRate = 0.3 + 0.7 * random.nextDouble();
        // The more often the follower lags behind, the more records a failover loses.
        double followerLagRate = random.nextDouble() * random.nextDouble();
        int targetCount = 1 << random.nextInt(4);

        List<Step> steps = new ArrayList<>();
        for (int i = 5 + random.nextInt(50); i > 0; i--) {
            int client = clients.get(random.nextInt(clients.size()));
            List<Action> candidates = random.nextDouble() < faultRate ? faults : normalActions(client);
            Action action = candidates.get(random.nextInt(candidates.size()));
            steps.add(new Step(action, client, random.nextInt(targetCount), random.nextInt(ROLL_BOUND)));

            if (random.nextDouble() <= promptResponseRate) {
                // If the roll is a multiple of 4, the follower doesn't replicate the write.
                int roll = random.nextDouble() < followerLagRate ? 4 * random.nextInt(6) : random.nextInt(ROLL_BOUND);
                steps.add(new Step(Action.HANDLE_REQUEST, client, 0, roll));
                steps.add(new Step(Action.DELIVER_RESPONSE, client, 0, random.nextInt(6)));
            }
        }

        // In half of the scenarios, the clients wait for their outstanding responses.
        int drainSteps = random.nextBoolean() ? 0 : DRAIN_STEPS;
        for (int i = drainSteps; i > 0; i--) {
            Action action = i % 2 == 0 ? Action.HANDLE_REQUEST : Action.DELIVER_RESPONSE;
            steps.add(new Step(action, clients.get(i / 2 % clients.size()), 0, 1));
        }
        return steps;
    }

    private static List<Integer> chooseClients(long seed, Random random) {
        List<Integer> clients = new ArrayList<>(CLIENT_SETS.get(Math.floorMod(seed, CLIENT_SETS.size())));
        Collections.shuffle(clients, random);

        int count = Math.min(1 + random.nextInt(3), clients.size());
        return clients.subList(0, count);
    }

    /** Each scenario uses only a few kinds of faults, along with the actions that let clients make progress. */
    private static List<Action> chooseFaults(Random random) {
        List<Action> faults = new ArrayList<>(List.of(Action.HANDLE_REQUEST, Action.DELIVER_RESPONSE, Action.RETRY));
        faults.add(random.nextBoolean() ? Action.FAIL_OVER : Action.SKIP);
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            faults.add(FAULTS.get(random.nextInt(FAULTS.size())));
        }
        return faults;
    }

    /** Repeating an action in the list makes it more likely. */
    private static List<Action> normalActions(int client) {
        if (client < FIRST_TRANSACTIONAL_PRODUCER) {
            return List.of(Action.SEND);
        }
        if (client < FIRST_CONSUMER) {
            return List.of(Action.SEND, Action.SEND, Action.COMMIT_IN_TRANSACTION, Action.END_TRANSACTION);
        }
        return List.of(Action.FETCH, Action.FETCH, Action.FETCH, Action.COMMIT);
    }
}
