//RESOURCES compose/=../../../../compose/compose.yaml
//RESOURCES compose/timeouts/=../../../../compose/timeouts/*.env

package scripts.lib.cluster.runtime;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import scripts.lib.cluster.embedded.DataDirs;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.os.DockerCommand;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.PortOwner;
import scripts.lib.steps.killnode.Access;
import scripts.lib.steps.killnode.Docker;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.killnode.Target;

/** The containers of compose/compose.yaml, which travels with this script. */
public class ContainerCluster extends ExperimentCluster {
    private static final List<String> FILES = List.of("compose.yaml", "timeouts/default.env", "timeouts/fast.env");
    private static final String PROJECT = "label=com.docker.compose.project=kraft-lab";
    private static final String OURS = "the compose file of the lab";
    private Path file;
    private boolean containersMade;
    private String timeouts;

    public ContainerCluster(Settings settings, Session session, Messages words) {
        super(settings, session, words);
    }

    /** Returns what runs: the containers if one of them is up, else the processes. */
    public static RuntimeKind orProcesses() throws InterruptedException {
        try {
            boolean isUp = Docker.containers().stream().anyMatch(n -> n.state() != Target.State.DOWN);
            return isUp ? RuntimeKind.DOCKER : RuntimeKind.EMBEDDED;
        } catch (Cli.Exit noEngine) {
            return RuntimeKind.EMBEDDED;
        }
    }

    /** Returns the timeouts that were asked for, or those of the containers that there are already. */
    private String timeouts() {
        if (settings.timeouts().isPresent()) return settings.timeoutsName();
        if (timeouts == null) {
            try {
                timeouts = labels().stream().findFirst().orElse(settings.timeoutsName());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Exception noDocker) {
                /* up() reports it */
            }
        }
        return Objects.requireNonNullElse(timeouts, settings.timeoutsName());
    }

    @Override
    public Timeouts startTimeouts() {
        return timeouts().equals(Timeouts.FAST.toString()) ? Timeouts.FAST : Timeouts.DEFAULT;
    }

    private List<String> labels() throws Exception {
        List<String> command = LabContainers.listCommand("kraft-lab.node", "{{.Label \"kraft-lab.timeouts\"}}");
        return LabContainers.valuesOfNodes(run(Map.of(), command));
    }

    @Override
    public String command() {
        String setting = timeouts().equals("default") ? "" : "KRAFT_LAB_TIMEOUTS=" + timeouts() + " ";
        return setting + "docker compose -f compose/compose.yaml up -d --wait";
    }

    @Override
    public void up(Consumer<String> report) throws Exception {
        long began = System.nanoTime();
        session.useOnly(LabCluster.DEFAULT_ADDRESSES, session.clientFile().orElse(null));
        unpack();
        List<Target> before = Docker.containers();
        found = before.stream().anyMatch(n -> n.state() != Target.State.DOWN);
        if (!before.isEmpty() && settings.timeouts().isPresent()) requireSameTimeouts();
        if (!before.isEmpty() && before.stream().allMatch(Target::isRunning)) {
            up = true;
            report.accept(words.text("containers.found"));
            return;
        }
        requireWhole(before);
        requirePorts(before);
        requireCompose(before);
        up = true; // from here on there is something to end
        session.say("%s", words.text("containers.starting"));
        try {
            compose("up", "-d", "--no-recreate", "--wait");
        } catch (Cli.Exit e) {
            throw new Cli.Exit(e.code, e.getMessage() + keepLog(NodeSpec.name(1)));
        }
        report.accept(words.text("containers.up", (System.nanoTime() - began) / 1e9));
    }

    private void requireSameTimeouts() throws Exception {
        for (String theirs : labels()) {
            if (!theirs.equals(timeouts())) throw new Cli.Exit(Cli.REFUSED, words.text("containers.timeouts", theirs));
        }
    }

    private void requireWhole(List<Target> before) {
        for (Target n : before) {
            if (List.of(Target.State.PAUSED, Target.State.DISCONNECTED).contains(n.state())) {
                throw new Cli.Exit(Cli.REFUSED, words.text("containers.broken", n.name(), n.state(), n.id()));
            }
        }
    }

    private void requirePorts(List<Target> before) {
        for (int id : NodeSpec.IDS) {
            int port = NodeSpec.clientPort(id);
            boolean runs = before.stream().anyMatch(n -> n.id() == id && n.state() != Target.State.DOWN);
            if (!runs && LocalNode.isOpen(port)) {
                String who = PortOwner.describe(port);
                throw new Cli.Exit(1, words.text("containers.port", port, NodeSpec.name(id), who));
            }
        }
    }

    private void requireCompose(List<Target> before) throws Exception {
        containersMade = before.isEmpty();
        if (containersMade && !run("docker", "ps", "-aq", "--filter", PROJECT).isBlank()) {
            throw new Cli.Exit(Cli.REFUSED, words.text("containers.strange"));
        }
        try {
            run("docker", "compose", "version");
        } catch (Cli.Exit e) {
            throw new Cli.Exit(Cli.UNREACHABLE, words.text("containers.no-compose"));
        }
        newData = containersMade
                && run("docker", "volume", "ls", "-q", "--filter", PROJECT).isBlank();
    }

    /** Those of SIGKILL and SIGTERM. */
    private static final Set<String> SIGNALS = Set.of("137", "143");

    /** Also names the nodes that the lab has ended itself: their containers look the same. */
    @Override
    public Map<String, String> failures() throws Exception {
        Map<Integer, Target.State> states = states();
        Map<String, String> failures = new LinkedHashMap<>();
        for (int id : roles().nodes()) {
            String name = NodeSpec.name(id);
            if (!states.containsKey(id)) {
                failures.put(name, words.text("node.removed", name));
            } else if (states.get(id) == Target.State.DOWN) {
                failures.put(name, whyEnded(name));
            }
        }
        return failures;
    }

    private String whyEnded(String name) throws Exception {
        String[] end = howEnded(name).split(" ");
        if (end[1].equals("true")) return ended(name, words.text("node.memory", end[0], name));
        return SIGNALS.contains(end[0])
                ? words.text("node.outside", name, end[0])
                : ended(name, words.text("node.code", end[0])) + keepLog(name);
    }

    /** Saves a log, because the run may remove the container. Returns a sentence to append, if there is a log. */
    private String keepLog(String name) throws Exception {
        try {
            Path copy = settings.run().resolve("failed-" + name + ".log");
            OwnFiles.replaceSecret(copy, outputOf(name));
            return " " + words.text("node.log", name, copy);
        } catch (IOException | Cli.Exit unavailable) {
            return "";
        }
    }

    /** A JVM that can't start writes only to stderr. */
    String outputOf(String name) throws Exception {
        return run(Map.of(), OperatingSystem.inShell("docker logs " + name + " 2>&1"));
    }

    /** Returns what kill-node says of each node that has a container. */
    Map<Integer, Target.State> states() throws InterruptedException {
        return Docker.containers().stream().collect(Collectors.toMap(Target::id, Target::state));
    }

    /** Returns a container's exit code, and whether it ran out of memory. */
    String howEnded(String name) throws Exception {
        String format = "{{.State.ExitCode}} {{.State.OOMKilled}}";
        return run("docker", "inspect", "--format", format, name).strip();
    }

    @Override
    public List<String> log(int node) throws Exception {
        return run("docker", "logs", NodeSpec.name(node)).lines().toList();
    }

    @Override
    public String explainCommand(String node) {
        return "docker logs " + node + " | cluster logs - --explain";
    }

    private void unpack() throws IOException {
        String home = System.getenv("KRAFT_LAB_HOME");
        Cli.require(!"".equals(home), "KRAFT_LAB_HOME is empty. Unset it, or set it to a directory.");

        Path lab = home == null ? Path.of(System.getProperty("user.home"), ".kraft-lab") : Path.of(home);
        Path folder = lab.resolve("compose");
        requireOurs(folder);
        for (String name : FILES) {
            Files.createDirectories(folder.resolve(name).getParent());
            try (InputStream in = ExperimentCluster.class.getResourceAsStream("/compose/" + name)) {
                Files.copy(in, folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        file = folder.resolve("compose.yaml");
    }

    /** Refuses a compose/ that the user has in the lab's home. Before folders were marked, ours began alike. */
    private void requireOurs(Path folder) throws IOException {
        OwnFiles.makeFolders(folder);
        boolean ours = OwnFiles.isEmpty(folder)
                || OwnFiles.isMarked(folder, OURS)
                || OwnFiles.begins(folder.resolve("compose.yaml"), "# The lab's cluster in Docker: ");
        if (!ours) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The directory " + folder + " wasn't created by kraft-lab, so its files won't be overwritten. Set"
                            + " KRAFT_LAB_HOME to another directory.");
        }
        OwnFiles.mark(folder, OURS, "lab --runtime docker", "every run replaces it");
    }

    @Override
    public Access access() {
        return new Access(RuntimeKind.DOCKER, DataDirs.defaultDataDir(), null, null);
    }

    @Override
    public String endCommand() {
        return "docker compose -f " + file + (containersMade ? " down -v" : " stop");
    }

    @Override
    protected void stop(boolean isFailed) throws Exception {
        unpause();
        if (containersMade && newData && !isFailed) {
            compose("down", "-v", "-t", "0");
        } else {
            // The last nodes have no quorum for a controlled shutdown.
            compose(containersMade ? "down" : "stop", "-t", "5");
        }

        if (isFailed) {
            session.say("%s", words.text("containers.kept"));
        }
    }

    /** A paused container could not end. */
    private void unpause() throws Exception {
        for (Target n : Docker.containers()) {
            if (n.state() == Target.State.PAUSED) {
                control().restore(List.of(n.id()), ConcurrentHashMap.newKeySet());
            }
        }
    }

    private void compose(String... args) throws Exception {
        List<String> command = new ArrayList<>(List.of("docker", "compose", "-p", "kraft-lab", "-f", file.toString()));
        command.addAll(List.of(args));
        run(Map.of("KRAFT_LAB_TIMEOUTS", timeouts()), command);
    }

    private String run(String... command) throws Exception {
        return run(Map.of(), List.of(command));
    }

    private String run(Map<String, String> environment, List<String> command) throws Exception {
        try {
            return DockerCommand.run(environment, command);
        } catch (IOException noSuchCommand) {
            throw new Cli.Exit(Cli.UNREACHABLE, words.text("containers.no-docker"));
        }
    }
}
