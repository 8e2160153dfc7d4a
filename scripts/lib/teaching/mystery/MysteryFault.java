package scripts.lib.teaching.mystery;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;

/** What may be broken: in the words of scenarios, with conditions after which the evidence is there. */
public enum MysteryFault {
    DEAD_BROKER(1, "dead-broker", Remedy.SESSION, "kill follower:critical_data-0", "await writes", "await out-of-isr"),
    DEAD_CONTROLLER(
            1,
            "dead-controller",
            Remedy.SESSION,
            "kill controller",
            "await controller",
            "await writes",
            "await out-of-isr"),
    PAUSED(2, "paused", Remedy.CLIENT, "pause follower:critical_data-0", "await out-of-isr", "await writes"),
    TWO_DEAD(1, "two-dead", Remedy.VOTERS, "kill majority", "await no-quorum", "wait 6s"),
    CUT_OFF(2, "cut-off", Remedy.CLIENT, "cut leader:critical_data-0 from others", "await out-of-isr", "await writes"),
    ONE_WAY(
            3,
            "one-way",
            Remedy.LAG,
            "cut leader:critical_data-0->follower:critical_data-0",
            "await under-replicated",
            "await writes"),
    SLOW_LINK(3, "slow-link", Remedy.LINK, "slow leader:critical_data-0-follower:critical_data-0 by 300ms", "wait 11s");

    /** Seconds before anything is broken, so that the moment is no constant. */
    private static final int SOONEST = 6;

    private static final int LATEST = 15;
    /** Seconds in which the student sees how it goes on. */
    private static final int LAST_SECONDS = 4;

    /** From 1, dead nodes, to 3, links; between them are nodes that live and do not answer all. */
    private final int level;

    /** What would have shortened the longest wait of a partition most; a loss counts for more than that. */
    final Remedy remedy;

    private final String name;
    private final List<String> lines;

    MysteryFault(int level, String name, Remedy remedy, String... lines) {
        this.level = level;
        this.name = name;
        this.remedy = remedy;
        this.lines = List.of(lines);
    }

    /**
     * A riddle, and how it is set.
     *
     * @param seconds for which the cluster is whole before
     * @param acks of the producer
     */
    public record Drawn(MysteryFault riddle, int seconds, String acks) {
        /** Returns the scenario that carries it out, and restores nothing. */
        public List<String> scenario() {
            List<String> all = new ArrayList<>(riddle.lines);
            all.add(0, "wait " + seconds + "s");
            all.add("wait " + LAST_SECONDS + "s");
            return all;
        }
    }

    /**
     * Draws a riddle: the same for the same seed, student and kind of cluster.
     *
     * @param student whose run it is; empty for nobody's
     * @param level of those to draw from; null: all
     */
    static Drawn draw(long seed, String student, KillNode.RuntimeKind runtime, Integer level) {
        List<MysteryFault> possible = Stream.of(values())
                .filter(riddle -> riddle.isPossible(runtime) && (level == null || level == riddle.level))
                .toList();
        if (possible.isEmpty()) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "There is no mystery of level " + level + " here: 1 and 2 are everywhere, and 3 is about"
                            + " links, which only nodes of the lab's own have that run as processes.");
        }
        long name = student.strip().toLowerCase(Locale.ROOT).hashCode();
        SplittableRandom random = new SplittableRandom(seed * 31 + name);
        MysteryFault riddle = possible.get(random.nextInt(possible.size()));
        int seconds = random.nextInt(SOONEST, LATEST + 1);
        // With acks=1 a leader that is cut off is sure to lose records; a dead one only may, and nobody could tell.
        boolean isUnsafe = riddle == CUT_OFF && random.nextBoolean();
        return new Drawn(riddle, seconds, isUnsafe ? "1" : "all");
    }

    /** Only nodes that the lab runs as processes have links that can be cut. */
    private boolean isPossible(KillNode.RuntimeKind runtime) {
        return runtime == KillNode.RuntimeKind.EMBEDDED
                || !List.of(CUT_OFF, ONE_WAY, SLOW_LINK).contains(this);
    }

    /** Returns whether its first fault is of that mode. */
    boolean begins(String mode) {
        return lines.get(0).startsWith(mode + " ");
    }

    /** Returns the key of what it is called, and of what is said of it. */
    @Override
    public String toString() {
        return name;
    }
}
