package scripts.lib.steps.killnode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.MISSED;
import static scripts.lib.core.util.ExitCodes.REFUSED;
import static scripts.lib.core.util.ExitCodes.USAGE;

import java.io.File;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.util.ExitCodes.Exit;

/** Any cluster that the user's own commands control. Its nodes are those that its brokers and its quorum list. */
record External(Clients clients, String killCommand, String startCommand) implements NodeRuntime {
    private static final int CONTROLLER_TIMEOUT_MS = 3_000;
    private static final int MAX_QUOTED_CHARACTERS = 500;

    /** Matches an IP address, or a host name that doesn't start with a dot or a hyphen. */
    private static final String HOST =
            "[A-Za-z0-9_][A-Za-z0-9._-]{0,252}|[0-9A-Fa-f:]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9][A-Za-z0-9._-]*)?";

    @Override
    public Instant fault(Target node, FaultRequest.Mode mode) throws Exception {
        return run(filled(killCommand, node, mode.toString()), clients.timeout());
    }

    @Override
    public Instant restore(Target node) throws Exception {
        requireRestorable(node);
        return run(filled(startCommand, node, "start"), clients.timeout());
    }

    @Override
    public void requireRestorable(Target node) {
        if (startCommand == null) {
            throw new Exit(USAGE, "To start a node, specify --start-command.");
        }
        filled(startCommand, node, "start");
    }

    @Override
    public void requirePossible(Target node, FaultRequest fault) {
        if (killCommand != null) {
            filled(killCommand, node, fault.mode().toString());
        }
        if (fault.isTemporary() && killCommand != null && startCommand == null) {
            throw new Exit(USAGE, "--for needs --start-command to restart the node.");
        } else if (fault.isTemporary() && startCommand != null) {
            requireRestorable(node);
        }
    }

    @Override
    public boolean canAct() {
        return killCommand != null || startCommand != null;
    }

    @Override
    public List<Target> nodes() throws InterruptedException {
        ClusterState state;
        try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.QUORUM)) {
            state = observer.awaitVoters();
        }
        Map<Integer, Target> nodes = nodesIn(state);

        // Only a dynamic quorum can have a controller without a vote. Otherwise, a silent observer is a former broker.
        List<Integer> observers = state.sample().stream()
                .flatMap(quorum ->
                        quorum.observerIds().stream().filter(id -> quorum.isDynamic() || quorum.isFetching(id)))
                .filter(id -> !nodes.containsKey(id))
                .toList();
        List<Node> controllers = observers.isEmpty() ? List.of() : listControllers(state);
        for (int id : observers) {
            Node address = controllers.stream()
                    .filter(node -> node.id() == id)
                    .findAny()
                    .orElse(new Node(id, "", -1));
            nodes.put(id, target(address, Target.OBSERVER));
        }
        return List.copyOf(nodes.values());
    }

    /** Returns the voters and the listed brokers by their IDs. */
    static Map<Integer, Target> nodesIn(ClusterState state) {
        List<Node> voters = state.voters();
        List<Node> brokers = state.brokers();

        // If the voters are unknown, so are the roles of the brokers.
        Map<Integer, Target> nodes = new TreeMap<>();
        voters.forEach(voter -> nodes.put(voter.id(), target(voter, "controller")));
        String nonVoter = voters.isEmpty() ? "" : "broker";
        for (Node broker : brokers) {
            nodes.put(broker.id(), target(broker, nodes.containsKey(broker.id()) ? "broker,controller" : nonVoter));
        }
        return nodes;
    }

    /** Only a controller knows the address of one without a vote. Its port may be hidden, or need other settings. */
    private List<Node> listControllers(ClusterState state) throws InterruptedException {
        int leaderId = state.sample().orElseThrow().leader();
        Optional<Node> leader = state.voters().stream()
                .filter(voter -> voter.id() == leaderId && !voter.isEmpty())
                .findAny();
        if (leader.isEmpty() || !(killCommand + startCommand).contains("{host}")) {
            return List.of();
        }

        boolean isPlain = Endpoint.respondsInPlaintext(leader.get());
        Clients direct = isPlain ? clients.with(Map.of("security.protocol", "PLAINTEXT")) : clients;
        try (NodeClient client = new NodeClient(direct, leader.get())) {
            return client.describe(CONTROLLER_TIMEOUT_MS).nodes();
        } catch (NodeClient.Failure e) {
            return List.of();
        }
    }

    @Override
    public RuntimeKind kind() {
        return RuntimeKind.EXTERNAL;
    }

    @Override
    public void require(FaultRequest.Mode mode) {
        if (killCommand == null) {
            throw new Exit(USAGE, "To inject a fault, specify --kill-command.");
        } else if (mode != FaultRequest.Mode.KILL && !killCommand.contains("{mode}")) {
            throw new Exit(USAGE, "--mode needs a --kill-command that contains {mode}.");
        }
    }

    @Override
    public Optional<ImpactModel.LinkFaults> linkFaults() {
        return Optional.empty();
    }

    static Target target(Node node, String roles) {
        String name = String.format(Locale.ROOT, "kafka%02d", node.id());
        return new Target(node.id(), name, node.host(), node.port(), roles, Target.State.UNKNOWN);
    }

    /** The host comes from the cluster and goes to a shell, so a value like -oProxyCommand=... is refused. */
    static String filled(String command, Target node, String mode) {
        if (node.id() < 0 || command.contains("{host}") && !node.host().matches(HOST)) {
            throw new Exit(REFUSED, "Node " + node.id() + " has no usable address. Use a command without {host}.");
        }
        String named = command.replace("{id}", String.valueOf(node.id())).replace("{name}", node.name());
        return named.replace("{host}", node.host()).replace("{mode}", mode);
    }

    /** Runs a shell command, and returns when it started. */
    static Instant run(String line, Duration timeout) throws Exception {
        File log = File.createTempFile("kraft-lab", ".log");
        Instant at = Instant.now();
        Process process = OperatingSystem.launch(OperatingSystem.inShell(line), log);
        try {
            boolean hasExited = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (hasExited && process.exitValue() == 0) {
                return at;
            }

            String how = hasExited ? "exited with code " + process.exitValue() : "didn't finish within --timeout";
            String printed = new String(Files.readAllBytes(log.toPath()), UTF_8).strip();
            Secrets secrets = ProgramSecrets.in(List.of("--", line), System.getenv());
            String text = secrets.hide(printed);

            // A word that is cut in two is left out, because the rest of a password wouldn't be recognized.
            int cut = text.length() - MAX_QUOTED_CHARACTERS;
            String end = cut > 0 ? text.substring(cut - 1).replaceFirst("^\\S*\\s*", "") : text;
            String quote = end.isEmpty() ? "." : ": " + end.replaceAll("\\s*\\R\\s*", " / ");
            String message = "'" + secrets.hide(line) + "' " + how + quote;
            throw new Exit(hasExited ? FAILED : MISSED, message);
        } finally {
            // An abandoned command must not kill the node later.
            List<ProcessHandle> descendants = OperatingSystem.descendants(process.toHandle());
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
            log.delete();
        }
    }
}
