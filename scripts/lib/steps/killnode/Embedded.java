package scripts.lib.steps.killnode;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.USAGE;

import java.io.File;
import java.io.FileFilter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.Output;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.util.Await;
import scripts.lib.core.util.ExitCodes.Exit;

/** The local processes that 'cluster up' has started. */
public record Embedded(Path dataDir, Duration timeout) implements NodeRuntime {
    @Override
    public Instant fault(Target node, FaultRequest.Mode mode) throws Exception {
        Instant at = withLock(() -> {
            // The fault is recorded first, because it is harmless to restore a node that has no fault.
            NodeProcess process = process(node);
            process.recordFault(Map.of("mode", mode.toString(), "since", Output.timestamp(Instant.now())));
            Instant now = Instant.now();
            switch (mode) {
                case KILL -> process.signal("KILL");
                // A paused process wouldn't react to SIGTERM.
                case STOP -> process.signal("CONT", "TERM");
                case PAUSE -> process.signal("STOP");
                case DISCONNECT -> setLinkRules(node, List.of("off " + node.id()));
                case ISOLATE -> setLinkRules(node, List.of("alone " + node.id()));
            }
            return now;
        });

        if (mode == FaultRequest.Mode.KILL || mode == FaultRequest.Mode.STOP) {
            awaitExit(node);
        }
        return at;
    }

    @Override
    public Instant restore(Target node) throws Exception {
        return withLock(() -> {
            Instant at = Instant.now();
            NodeProcess process = process(node);
            setLinkRules(node, List.of());
            if (Set.of(Target.State.DOWN, Target.State.STOPPING).contains(process.state())) {
                // A node that is shutting down would otherwise exit after it was reported as restored.
                process.signal("KILL");
                awaitExit(node);
                process.start();
            } else {
                process.signal("CONT");
            }
            process.recordFault(null);
            return at;
        });
    }

    @Override
    public List<Target> nodes() throws IOException {
        FileFilter isNode = file -> Files.exists(file.toPath().resolve("node.json"), LinkOption.NOFOLLOW_LINKS);
        File[] directories = Objects.requireNonNullElse(dataDir.toFile().listFiles(isNode), new File[0]);
        Arrays.sort(directories);

        List<Target> nodes = new ArrayList<>();
        for (File directory : directories) {
            nodes.add(new NodeProcess(directory.toPath()).toTarget());
        }
        return nodes;
    }

    @Override
    public RuntimeKind kind() {
        return RuntimeKind.EMBEDDED;
    }

    @Override
    public void require(FaultRequest.Mode mode) {
        if (mode == FaultRequest.Mode.STOP || mode == FaultRequest.Mode.PAUSE) {
            OperatingSystem.requireSignals("--mode " + mode, true);
        } else if (mode != FaultRequest.Mode.KILL && !Files.exists(dataDir.resolve("links/rules"))) {
            String orDocker = mode == FaultRequest.Mode.ISOLATE ? "" : "Docker, or ";
            throw new Exit(USAGE, "--mode " + mode + " needs " + orDocker + LINKED_CLUSTER + ".");
        }
    }

    @Override
    public void requireAlive(Target node) throws IOException {
        NodeProcess process = process(node);
        if (process.state() == Target.State.DOWN) {
            throw new Exit(FAILED, node.name() + " exited unexpectedly. See its log: " + process.fields.get("log"));
        }
    }

    @Override
    public Optional<ImpactModel.LinkFaults> linkFaults() throws IOException {
        return Optional.of(ImpactModel.LinkFaults.parse(readLinkRules("rules")));
    }

    /** The proxy between the nodes watches the file "rules", and copies it to "applied" once it is in effect. */
    private void setLinkRules(Target node, List<String> ownRules) throws Exception {
        List<String> rules = new ArrayList<>(readLinkRules("rules"));
        boolean hadRule = rules.removeAll(List.of("off " + node.id(), "alone " + node.id()));
        rules.addAll(ownRules);
        if (!hadRule && ownRules.isEmpty()) {
            return;
        }

        Path draft = Files.write(dataDir.resolve("links/rules.new"), rules);
        OperatingSystem.rename(draft, dataDir.resolve("links/rules"));
        String proxy = "the proxy between the nodes. Restart it with './jbang cluster up'";
        await(() -> readLinkRules("applied").equals(rules), proxy);
    }

    private List<String> readLinkRules(String name) throws IOException {
        Path file = dataDir.resolve("links").resolve(name);
        return Files.exists(file) ? OperatingSystem.read(file).lines().toList() : List.of();
    }

    private NodeProcess process(Target node) throws IOException {
        return new NodeProcess(dataDir.resolve(node.name()));
    }

    private void awaitExit(Target node) throws Exception {
        await(() -> process(node).state() == Target.State.DOWN, node.name() + " to exit");
    }

    /** The cluster command takes the same lock, so only one command at a time starts or signals these nodes. */
    private Instant withLock(Callable<Instant> action) throws Exception {
        synchronized (Embedded.class) {
            try (var lock = FileChannel.open(dataDir.resolve("lock"), WRITE, CREATE, LinkOption.NOFOLLOW_LINKS)) {
                await(() -> NodeProcess.tryLock(lock), "another command to finish in " + dataDir);
                return action.call();
            }
        }
    }

    private void await(Callable<Boolean> condition, String description) throws Exception {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.call()) {
            Await.pauseBefore(deadlineNanos, description);
        }
    }
}
