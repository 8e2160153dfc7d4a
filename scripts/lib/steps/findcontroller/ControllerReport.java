package scripts.lib.steps.findcontroller;

import static java.util.stream.Collectors.joining;
import static scripts.lib.core.util.ExitCodes.NO_CONTROLLER;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import scripts.lib.core.cli.Output;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.util.ExitCodes.Exit;

/** Prints the active controller or the missing voters, and writes the events. */
final class ControllerReport implements Finder.Listener {
    private final Output output;
    private final boolean isDetailed;

    ControllerReport(Output output, boolean isDetailed) {
        this.output = output;
        this.isDetailed = isDetailed;
    }

    @Override
    public void onControllerAddresses(String addresses) {
        output.say("Found a controller at %s. Querying the controllers directly.", addresses);
    }

    @Override
    public void onChange(Finder.Term term) {
        String leader = "controller " + term.controller() + " epoch " + term.epoch();
        String state = term.equals(Finder.Term.NONE) ? "no active controller" : leader;
        output.emit("controller", new ControllerEvent(term.controller(), term.epoch(), null, null));
        output.print(Output.timestamp(Instant.now()) + " " + state);
    }

    @Override
    public void onHiddenLeader() {
        output.say(ClusterState.HIDDEN_LEADER);
    }

    void printZooKeeperController(int id) {
        output.say("This cluster reports no KRaft quorum, so the ID comes from its metadata. With ZooKeeper, that is"
                + " the controller. Other servers may name any broker.");
        output.emit("controller", new ControllerEvent(id, null, null, null));
        output.print(String.valueOf(id));
    }

    void print(ControllerResult result) {
        if (result instanceof ControllerResult.NoController none) {
            List<Integer> responding = ClusterNodes.ids(none.responding());
            output.emit("controller", new MissingVoters(-1, responding, ClusterNodes.ids(none.silent())));
            String advice = " If a voter runs but can't be reached, './jbang health' may show why.";
            throw new Exit(NO_CONTROLLER, none.explain() + (none.silent().isEmpty() ? "" : advice));
        }

        ControllerResult.Elected elected = (ControllerResult.Elected) result;
        QuorumSample quorum = elected.quorum();
        List<Replica> voters = describe(quorum.voters(), "follower", elected);
        List<Replica> observers = describe(quorum.observers(), "observer", elected);
        output.emit("controller", new ControllerEvent(quorum.leader(), quorum.epoch(), voters, observers));
        if (isDetailed) {
            printTable(
                    quorum, Stream.concat(voters.stream(), observers.stream()).toList());
        } else {
            output.print(String.valueOf(quorum.leader()));
        }
    }

    private void printTable(QuorumSample quorum, List<Replica> replicas) {
        output.print("Active controller " + quorum.leader() + ", epoch " + quorum.epoch() + ", high watermark "
                + quorum.highWatermark());

        int width = replicas.stream().mapToInt(row -> row.endpoint.length()).reduce("ENDPOINT".length(), Math::max);
        String format = "%-5s %-9s %8s  %-14s %-" + width + "s  %s";
        output.printRow(format, "NODE", "ROLE", "LAG", "CAUGHT UP", "ENDPOINT", "DIRECTORY ID");
        for (Replica row : replicas) {
            long ageMs = quorum.timeMs() - row.lastCaughtUpMs;
            String never = row.responding ? "never" : "not responding";
            String caughtUp = row.lastCaughtUpMs < 0 ? never : ageMs + " ms ago";
            String lag = row.lagKnown ? String.valueOf(row.lag) : "unknown";
            String directory = Objects.toString(row.directoryId, "");
            output.printRow(format, row.id, row.role, lag, caughtUp, row.endpoint, directory);
        }

        replicas.stream()
                .filter(row -> !row.responding)
                .forEach(row -> output.say("Node %d is not responding to the active controller.", row.id));
    }

    record ControllerEvent(int controller, Long epoch, List<Replica> voters, List<Replica> observers) {}

    record MissingVoters(int controller, List<Integer> answering, List<Integer> silent) {}

    /** A replica of the metadata log. If its lag isn't known, the number is the length of the whole log. */
    record Replica(
            int id,
            String role,
            long lag,
            boolean lagKnown,
            boolean responding,
            long lastCaughtUpMs,
            String endpoint,
            String directoryId) {}

    /** The leader reports the end offset -1 for a replica that hasn't fetched since the election. */
    private static List<Replica> describe(
            List<QuorumSample.Replica> states, String role, ControllerResult.Elected elected) {
        QuorumSample quorum = elected.quorum();
        long logEnd =
                quorum.voters().stream().map(QuorumSample.Replica::logEndOffset).reduce(0L, Math::max);
        List<Replica> replicas = new ArrayList<>();
        for (QuorumSample.Replica state : states) {
            // A static quorum has no directory IDs.
            Uuid directory = state.directoryId();
            replicas.add(new Replica(
                    state.id(),
                    state.id() == quorum.leader() ? "leader" : role,
                    Math.max(0, logEnd - state.logEndOffset()),
                    state.logEndOffset() >= 0,
                    quorum.isRecent(state.lastFetchMs()),
                    state.lastCaughtUpMs(),
                    endpointOf(state.id(), elected),
                    directory.equals(Uuid.ZERO_UUID) ? null : directory.toString()));
        }
        return replicas;
    }

    /** A dedicated controller isn't among the brokers, so its addresses come from the quorum. */
    private static String endpointOf(int id, ControllerResult.Elected elected) {
        String controller = elected.quorum().endpoints().stream()
                .filter(node -> node.id() == id)
                .map(Endpoint::address)
                .collect(joining(","));
        var broker = elected.brokers().stream().filter(node -> node.id() == id).findFirst();
        return broker.map(Endpoint::address).orElse(controller);
    }
}
