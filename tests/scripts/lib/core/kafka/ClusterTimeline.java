package scripts.lib.core.kafka;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;

/** A simulated cluster whose true state is known, and a client that records what it sees of it. */
final class ClusterTimeline {
    static final long STEP_MS = 250;
    private static final long ELECTION_MS = 2_500;
    private static final long RECORD_INTERVAL_MS = 500;
    private static final int QUORUM_REQUEST = -1;

    enum Life {
        RUNNING,
        KILLED,
        PAUSED
    }

    final List<Integer> brokers;
    final List<Integer> voters;
    final Map<Integer, Life> lives = new TreeMap<>();
    final boolean isDenied;
    boolean isClientCutOff;
    int leader;

    private final Random random;
    private final PortState controllerPorts;
    private final Map<Integer, Long> delaysMs = new TreeMap<>();
    private final Map<Integer, Long> fetchesMs = new HashMap<>();
    private final Map<Integer, Long> offsets = new HashMap<>();
    private final Map<Integer, Long> askedMs = new HashMap<>();
    private final Observations seen;
    private long nowMs;
    private long ledUntilMs;
    private long logEnd;
    private int epoch;

    ClusterTimeline(long seed) {
        random = new Random(seed * 7_919);
        brokers = range(1, 3 + random.nextInt(3));
        voters = random.nextBoolean() ? range(1, 3) : range(11, 1 + random.nextInt(5));
        isDenied = random.nextInt(4) == 0;
        controllerPorts =
                List.of(PortState.OPEN, PortState.CLOSED, PortState.NO_ROUTE).get(random.nextInt(3));
        leader = voters.get(0);
        Stream.concat(brokers.stream(), voters.stream()).forEach(id -> lives.put(id, Life.RUNNING));
        seen = new Observations(viewOf(1), STEP_MS);
    }

    void changeFaults() {
        lives.replaceAll((id, life) -> random.nextBoolean() ? Life.RUNNING : Life.values()[random.nextInt(3)]);
        lives.keySet().forEach(id -> delaysMs.put(id, random.nextInt(4) == 0 ? random.nextInt(4_000) : 0L));
        isClientCutOff = random.nextInt(8) == 0;
    }

    boolean hasQuorum() {
        return voters.stream().filter(this::isRunning).count() * 2 > voters.size();
    }

    boolean canRespond(int id) {
        return isRunning(id) && !isClientCutOff;
    }

    ClusterState step() {
        nowMs += STEP_MS;
        runCluster();
        brokers.forEach(this::askNode);
        seen.voters.keySet().stream().filter(id -> !brokers.contains(id)).forEach(this::askNode);
        askQuorum();
        return new ClusterJudge(seen, nowMs, false).judge();
    }

    private void runCluster() {
        if (hasQuorum() && !isRunning(leader) && nowMs - ledUntilMs > ELECTION_MS) {
            leader = voters.stream().filter(this::isRunning).findFirst().orElseThrow();
            epoch++;
        }
        if (hasQuorum() && isRunning(leader)) {
            ledUntilMs = nowMs;
            logEnd += nowMs % RECORD_INTERVAL_MS == 0 ? 1 : 0;
            lives.keySet().stream().filter(this::isRunning).forEach(id -> {
                fetchesMs.put(id, nowMs);
                offsets.put(id, logEnd);
            });
        }
    }

    private void askNode(int id) {
        if (askedMs.putIfAbsent(id, nowMs) == null) {
            seen.onNodeAsked(id, nowMs);
        }

        boolean isHidden = !brokers.contains(id) && controllerPorts != PortState.OPEN;
        if (!isClientCutOff && (isHidden || lives.get(id) == Life.KILLED)) {
            seen.onNodeReacted(id, isHidden ? controllerPorts : PortState.CLOSED);
            askedMs.remove(id);
        } else if (isDue(id, askedMs.get(id))) {
            seen.onNodeResponded(id, viewOf(id), nowMs);
            askedMs.remove(id);
        }
    }

    /** The controller checks the permission, so even a denial needs a quorum. */
    private void askQuorum() {
        seen.onQuorumAsked(nowMs);
        long sinceMs = askedMs.computeIfAbsent(QUORUM_REQUEST, any -> nowMs);
        if (ledUntilMs < nowMs || brokers.stream().noneMatch(id -> isDue(id, sinceMs))) {
            return;
        }

        askedMs.remove(QUORUM_REQUEST);
        if (isDenied) {
            seen.onQuorumReplied(Observations.Reply.DENIED, sinceMs, nowMs);
        } else {
            var observers = replicas(brokers.stream().filter(id -> !voters.contains(id)));
            var sample = new QuorumSample(leader, epoch, logEnd, replicas(voters.stream()), observers, nodes(voters));
            seen.onQuorumDescribed(sample, sinceMs, nowMs);
        }
    }

    private boolean isDue(int id, long sinceMs) {
        return canRespond(id) && nowMs - sinceMs >= delaysMs.getOrDefault(id, 0L);
    }

    private boolean isRunning(int id) {
        return lives.get(id) == Life.RUNNING;
    }

    private NodeView viewOf(int id) {
        return new NodeView("cluster", offsets.getOrDefault(id, 0L), nodes(brokers), !brokers.contains(id), true, true);
    }

    private List<QuorumSample.Replica> replicas(Stream<Integer> ids) {
        return ids.map(id -> new QuorumSample.Replica(
                        id, Uuid.ZERO_UUID, offsets.get(id), fetchesMs.get(id), fetchesMs.get(id)))
                .toList();
    }

    private static List<Node> nodes(List<Integer> ids) {
        return ids.stream().map(id -> new Node(id, "host", id)).toList();
    }

    private static List<Integer> range(int first, int count) {
        return IntStream.range(first, first + count).boxed().toList();
    }

    @Override
    public String toString() {
        return "voters " + voters + ", " + lives + ", delays " + delaysMs + ", controller ports " + controllerPorts
                + ", denied " + isDenied + ", cut off " + isClientCutOff;
    }
}
