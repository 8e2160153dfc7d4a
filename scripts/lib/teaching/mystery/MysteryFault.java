package scripts.lib.teaching.mystery;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.NetworkFault;
import scripts.lib.faults.model.ProcessFault;
import scripts.lib.steps.killnode.RuntimeKind;

/**
 * A fault that students must identify. Each fault has scenario steps that inject it and then wait until its symptoms
 * are visible.
 */
public enum MysteryFault {
    DEAD_BROKER(1, Remedy.SESSION, ProcessFault.KILL, "follower:critical_data-0", "await writes", "await out-of-isr"),
    DEAD_CONTROLLER(
            1, Remedy.SESSION, ProcessFault.KILL, "controller", "await controller", "await writes", "await out-of-isr"),
    PAUSED(2, Remedy.CLIENT, ProcessFault.PAUSE, "follower:critical_data-0", "await out-of-isr", "await writes"),
    TWO_DEAD(1, Remedy.VOTERS, ProcessFault.KILL, "majority", "await no-quorum", "wait 6s"),
    CUT_OFF(
            2,
            Remedy.CLIENT,
            NetworkFault.CUT,
            "leader:critical_data-0 from others",
            "await out-of-isr",
            "await writes"),
    ONE_WAY(
            3,
            Remedy.LAG,
            NetworkFault.CUT,
            "leader:critical_data-0->follower:critical_data-0",
            "await under-replicated",
            "await writes"),
    SLOW_LINK(
            3,
            Remedy.LINK,
            NetworkFault.SLOW_LINK,
            "leader:critical_data-0-follower:critical_data-0 by 300ms",
            "wait 11s");

    /** The fault starts after a random delay, so that the time of the fault differs between mysteries. */
    private static final int MIN_DELAY_SECONDS = 6;

    private static final int MAX_DELAY_SECONDS = 15;

    /** The student can watch the symptoms for this long before the questions start. */
    private static final int OBSERVATION_SECONDS = 4;

    /** Level 1 kills nodes, level 2 pauses or isolates a node, and level 3 disrupts a single link. */
    private final int level;

    /** The remedy that would shorten the longest write stall the most. It applies only if no records were lost. */
    final Remedy remedy;

    private final Fault kind;
    private final String target;
    private final List<String> steps;

    MysteryFault(int level, Remedy remedy, Fault kind, String target, String... steps) {
        this.kind = kind;
        this.target = target;
        this.level = level;
        this.remedy = remedy;
        this.steps = List.of(steps);
    }

    /**
     * A randomly chosen fault and its parameters.
     *
     * @param delaySeconds how long the cluster stays healthy before the fault
     * @param acks the producer's {@code acks} setting
     */
    public record Drawn(MysteryFault fault, int delaySeconds, String acks) {
        /**
         * Returns the steps of a scenario that injects the fault and leaves it in place.
         *
         * @param heading replaces the fault's usual title, whose partition only serves to choose the nodes
         */
        public List<String> scenario(String heading) {
            List<String> steps = new ArrayList<>();
            steps.add("wait " + delaySeconds + "s");
            steps.add("step " + heading);
            steps.add(fault.kind.keyword() + " " + fault.target);
            steps.addAll(fault.steps);
            steps.add("wait " + OBSERVATION_SECONDS + "s");
            return steps;
        }
    }

    /**
     * Chooses a fault at random. The same arguments always give the same result.
     *
     * @param student the student's name, or an empty string
     * @param level the level to choose from, or null for all levels
     */
    static Drawn draw(long seed, String student, RuntimeKind runtime, Integer level) {
        List<MysteryFault> candidates = Stream.of(values())
                .filter(fault -> fault.isSupportedBy(runtime) && (level == null || level == fault.level))
                .toList();
        if (candidates.isEmpty()) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "No mystery of level " + level + " is available for this cluster. Levels 1 and 2 work on any"
                            + " cluster, but level 3 disrupts a network link and needs --runtime embedded.");
        }

        long studentHash = student.strip().toLowerCase(Locale.ROOT).hashCode();
        SplittableRandom random = new SplittableRandom(seed * 31 + studentHash);
        MysteryFault fault = candidates.get(random.nextInt(candidates.size()));

        // Drawing again keeps all other seeds the same as on other systems. A refusal would reveal the fault.
        boolean hasSignals = runtime != RuntimeKind.EMBEDDED || OperatingSystem.hasSignals();
        while (fault.kind.needs(Fault.Need.NODE_SIGNALS) && !hasSignals) {
            fault = candidates.get(random.nextInt(candidates.size()));
        }

        int delaySeconds = random.nextInt(MIN_DELAY_SECONDS, MAX_DELAY_SECONDS + 1);

        // With acks=1, an isolated leader always loses records. A killed leader loses them only sometimes, so the
        // student couldn't deduce the answer.
        boolean usesAcks1 = fault == CUT_OFF && random.nextBoolean();
        return new Drawn(fault, delaySeconds, usesAcks1 ? "1" : "all");
    }

    /** The lab can inject link faults only between nodes that it runs as local processes. */
    private boolean isSupportedBy(RuntimeKind runtime) {
        return !kind.needs(Fault.Need.EMBEDDED_NODES) || runtime == RuntimeKind.EMBEDDED;
    }

    /** Returns true if the first step uses this scenario keyword, such as {@code kill} or {@code cut}. */
    boolean startsWith(String keyword) {
        return kind.keyword().equals(keyword);
    }

    /** Returns the suffix of the message keys that describe and explain this fault. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
