//RESOURCES drill-messages*.properties

package scripts.lib.experiments.drill;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.faults.node.SilentHost;

/** What a run does differently if it tests the user's settings or objectives, as the failover drill does. */
public final class SettingsTrial {
    public static final String MESSAGES = "drill-messages";

    /** A stall that has lasted this much longer than its limit has certainly missed it. */
    private static final Duration PROOF_OF_MISS = Duration.ofSeconds(2);

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final Runnable onPlainPause;
    private final Map<Integer, List<Integer>> pausedPorts = new ConcurrentHashMap<>();
    private boolean hasPlainPause;

    /** @param onPlainPause runs once, if the connections to a paused node can't be made to hang */
    public SettingsTrial(Rig rig, Runnable onPlainPause) {
        cluster = rig.cluster();
        journal = rig.journal();
        this.onPlainPause = onPlainPause;
        rig.faults().onPause = this::silence;
        rig.faults().onRestore = this::endSilence;
    }

    /** Returns sentences about what the run has taken from the user's files. */
    public List<String> describeSetup(List<ShippedFile> files, ShippedCluster shipped) {
        List<String> sentences = new ArrayList<>();
        files.forEach(file -> sentences.addAll(file.describe(journal.words)));
        if (!shipped.lowered.isEmpty()) {
            int brokers = cluster.roles().brokers().size();
            sentences.add(journal.text("shipped.lowered", brokers, String.join(", ", shipped.lowered)));
        }
        if (shipped.hasDefaultControllers()) {
            sentences.add(journal.text("shipped.default-controllers"));
        }
        return sentences;
    }

    /** With too few replicas, the clients recover only when the node is back. The miss is certain long before that. */
    public Optional<Duration> limitOfClientWaits(Duration maxStall) {
        return Optional.of(maxStall.plus(PROOF_OF_MISS))
                .filter(_ -> !ReplicaShortage.of(journal).sentences().isEmpty());
    }

    /** Returns the settings in which dedicated controllers differ from Kafka's defaults, if the lab can read them. */
    public static Optional<Map<String, String>> controllerSettings(ExperimentCluster cluster) throws IOException {
        Optional<Path> dataDir = cluster.dataDir().filter(_ -> cluster.roles().isDedicated());
        if (dataDir.isEmpty()) {
            return Optional.empty();
        }

        LocalNode voter = new LocalCluster(dataDir.get())
                .node(cluster.roles().voters().iterator().next());
        return Optional.of(ShippedFileReader.tuningIn(ShippedFile.Kind.BROKER, LocalNode.properties(voter.settings)));
    }

    /** Behind the forwarder of links, in a container or on another machine, the node's own queue is out of reach. */
    private void silence(int node) {
        Optional<LocalCluster> local = cluster.dataDir().map(LocalCluster::new);
        List<Integer> ports = local.map(nodes -> nodes.node(node).spec.ports()).orElse(List.of());
        boolean canHang = local.filter(nodes -> !nodes.links().isEnabled()).isPresent();

        pausedPorts.put(node, ports);
        boolean doProxiesHang = cluster.pausedPorts.pause(ports, canHang);
        if (canHang && SilentHost.fillListenQueues(ports) && doProxiesHang) {
            journal.hasSilentHost = true;
            journal.say("failover.silent");
        } else if (!hasPlainPause) {
            hasPlainPause = true;
            onPlainPause.run();
        }
    }

    private void endSilence(int node) {
        Optional.ofNullable(pausedPorts.remove(node)).ifPresent(cluster.pausedPorts::resume);
    }
}
