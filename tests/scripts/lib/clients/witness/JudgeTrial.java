package scripts.lib.clients.witness;

import java.nio.file.Path;
import java.util.*;
import java.util.function.BiConsumer;
import scripts.lib.checks.delivery.ModelledVerdicts.Said;
import scripts.lib.clients.witness.ModelledCluster.*;
import support.Shrinking;

/**
 * Has the witness and its judges say what they think of a conversation that a seed makes up, and compares it with the
 * truth: nobody is accused who has done nothing, and nothing that is lost or skipped passes. Where they are wrong, the
 * conversation is made as short as it can be.
 */
final class JudgeTrial {
    /** Which clients talk to each other, by seed; the numbers are those of ModelledCluster, producers first. */
    static final List<List<Integer>> CASTS = List.of(
            List.of(1, 2, 3, 4, 5), // producers
            List.of(6, 7), // with transactions
            List.of(8, 9, 10), // consumers
            List.of(1, 8, 10), // who reads what is written meanwhile
            List.of(6, 7, 8, 9), // exactly once
            List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10));

    private static final List<Act> FAULTS = List.copyOf(EnumSet.range(Act.LEAVE, Act.MAKE_AGAIN));

    private final Path file;
    /** How often the judges have said what: a trial in which they never say one of these tries nothing. */
    final Map<String, Integer> verdicts = new TreeMap<>();

    /** @param folder takes the ledger: better one in memory */
    JudgeTrial(Path folder) {
        file = folder.resolve("ledger.jsonl");
    }

    /** Returns the first conversation that the judges are wrong about, as short as it can be; null: there is none. */
    String firstFault(long first, long count) throws Exception {
        for (long seed = first; seed < first + count; seed++) {
            Setup setup = setup(seed);
            String fault = run(steps(seed), setup, (who, what) -> {});
            if (fault.isEmpty()) {
                continue;
            }
            List<String> story = new ArrayList<>(List.of("seed " + seed + ", " + setup + ": " + fault));
            List<Step> least = Shrinking.shrink(
                    steps(seed), fewer -> run(fewer, setup, (who, what) -> {}).equals(fault));
            run(least, setup, (who, what) -> story.add(who + ": " + what));
            return String.join("\n", story);
        }
        return null;
    }

    /** Returns what the judges are wrong about; empty: nothing. */
    private String run(List<Step> steps, Setup setup, BiConsumer<Object, Object> story) throws Exception {
        ModelledCluster cluster = new ModelledCluster(file, setup, story);
        steps.forEach(cluster::run);
        List<Said> said = cluster.judge();
        for (Said one : said) {
            story.accept("judge", one);
            verdicts.merge((one.what().length() == 1 ? "producers " : "group ") + one.verdict(), 1, Integer::sum);
        }
        // Where there is nothing to judge, the witness says so, which proves nothing.
        return said.isEmpty() ? "" : new ModelledTruth(cluster).compare(said);
    }

    // ---- Conversations ----

    static Setup setup(long seed) {
        Random random = new Random(seed);
        random.nextInt(); // the first is much the same for all
        return new Setup(random.nextInt(4) == 0, random.nextBoolean(), random.nextBoolean(), random.nextInt(4) == 0);
    }

    static List<Step> steps(long seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        List<Integer> clients = new ArrayList<>(CASTS.get(Math.floorMod(seed, CASTS.size())));
        Collections.shuffle(clients, random);
        clients.subList(Math.min(1 + random.nextInt(3), clients.size()), clients.size())
                .clear();
        // Each seed has its own few faults, and is more or less calm: then requests are answered at once.
        List<Act> faults = new ArrayList<>(List.of(Act.HANDLE, Act.ANSWER, Act.RETRY));
        faults.add(random.nextBoolean() ? Act.FAIL_OVER : Act.SKIP);
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            faults.add(FAULTS.get(random.nextInt(FAULTS.size())));
        }
        double wild = 0.6 * random.nextDouble();
        double calm = 0.3 + 0.7 * random.nextDouble();
        double lag = random.nextDouble() * random.nextDouble(); // the rarer the follower fetches, the more is lost
        int places = 1 << random.nextInt(4);
        List<Step> steps = new ArrayList<>();
        for (int i = 5 + random.nextInt(50); i > 0; i--) {
            int client = clients.get(random.nextInt(clients.size()));
            List<Act> acts = random.nextDouble() < wild ? faults : usual(client);
            Act act = acts.get(random.nextInt(acts.size()));
            steps.add(new Step(act, client, random.nextInt(places), random.nextInt(24)));
            if (random.nextDouble() > calm) {
                continue;
            }
            int n = random.nextDouble() < lag ? 4 * random.nextInt(6) : random.nextInt(24);
            steps.add(new Step(Act.HANDLE, client, 0, n));
            steps.add(new Step(Act.ANSWER, client, 0, random.nextInt(6)));
        }
        for (int i = random.nextBoolean() ? 0 : 20; i > 0; i--) // some wait for their last answers
        {
            steps.add(new Step(i % 2 == 0 ? Act.HANDLE : Act.ANSWER, clients.get(i / 2 % clients.size()), 0, 1));
        }
        return steps;
    }

    private static List<Act> usual(int client) {
        if (client < 6) {
            return List.of(Act.SEND);
        }
        return client < 8
                ? List.of(Act.SEND, Act.SEND, Act.COMMIT_IN_TRANSACTION, Act.END)
                : List.of(Act.FETCH, Act.FETCH, Act.FETCH, Act.COMMIT);
    }
}
