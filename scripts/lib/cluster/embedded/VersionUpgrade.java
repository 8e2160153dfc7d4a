package scripts.lib.cluster.embedded;

import java.time.*;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.server.common.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.Session;
import scripts.lib.core.events.FaultEvent;
import scripts.lib.core.events.RestoredEvent;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.core.util.Await;

/** Upgrades a running cluster: one node after another, and in the end what they agree to use. */
final class VersionUpgrade {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final NodeSettings settings;
    private final LocalCluster cluster;
    private final Session session;

    VersionUpgrade(NodeSettings settings, Session session) {
        this.settings = settings;
        this.session = session;
        cluster = settings.cluster();
    }

    /** Shuts a node down cleanly and starts it with the current version, while all others run. */
    void upgrade(LocalNode node) throws Exception {
        OperatingSystem.requireSignals("A rolling upgrade", false);

        String before = node.spec.kafka();
        if (before.equals(BrokerJars.OWN)) {
            throw new Cli.Exit(
                    1,
                    node.name + " already runs Kafka " + before + ". To try an upgrade, run "
                            + DataDirs.quotedCommand(cluster.dataDir, "up", "--fresh", "--kafka", "4.1.1")
                            + ", which deletes this cluster and starts one with an older version.");
        }
        requireAllRunning();
        Instant at = stop(node);
        session.emit(new FaultEvent(node.id, node.name, "stop", null, at));
        cluster.reshape(cluster.shape().with(node.spec.withKafka(BrokerJars.OWN)));
        Instant started = Instant.now();
        LocalNode upgraded = cluster.node(node.id);
        new NodeStart(settings, session, List.of(upgraded)).run(List.of(upgraded), LIMIT);
        session.emit(new RestoredEvent(node.id, node.name, null, started));
        session.print(node.name + " upgraded from Kafka " + before + " to " + BrokerJars.OWN);
    }

    private void requireAllRunning() {
        for (LocalNode each : cluster.nodes()) {
            if (!each.isRunning()) {
                throw new Cli.Exit(
                        Cli.REFUSED,
                        "An upgrade requires all nodes to be running, but " + each.name + " isn't. Start it with "
                                + DataDirs.quotedCommand(cluster.dataDir, "up") + ".");
            }
        }
    }

    private static Instant stop(LocalNode node) throws Exception {
        ProcessHandle process = node.process().orElseThrow();
        node.noteFault("stop");
        Instant at = Instant.now();
        process.destroy();
        // onExit() would wait for a zombie, which may never be reaped.
        if (!Await.within(LIMIT, () -> !LocalProcess.isAlive(process))) {
            throw new Cli.Exit(Cli.MISSED, node.name + " (pid " + process.pid() + ") didn't shut down in time.");
        }
        return at;
    }

    /** Raises the feature levels to those of the current version. There is no way back. */
    void upgradeFeatures() throws Exception {
        requireAllRunning();
        try (Admin admin = cluster.admin(session, session.timeout())) {
            FeatureMetadata features =
                    admin.describeFeatures().featureMetadata().get();
            Map<String, FeatureUpdate> updates = new TreeMap<>();
            List<String> changes = new ArrayList<>();
            for (var wanted : levels().entrySet()) {
                String name = wanted.getKey();
                FinalizedVersionRange now = features.finalizedFeatures().get(name);
                int before = now == null ? 0 : now.maxVersionLevel();
                if (before < wanted.getValue()) {
                    updates.put(name, new FeatureUpdate(wanted.getValue(), FeatureUpdate.UpgradeType.UPGRADE));
                    changes.add(name + " raised from " + before + " to " + wanted.getValue());
                }
            }
            if (updates.isEmpty()) {
                session.print("All feature levels already match Kafka " + BrokerJars.OWN + ".");
                return;
            }
            admin.updateFeatures(updates, new UpdateFeaturesOptions()).all().get();
            changes.forEach(session::print);
        }
    }

    private static Map<String, Short> levels() {
        MetadataVersion latest = MetadataVersion.latestProduction();
        Map<String, Short> levels = new TreeMap<>(Map.of(MetadataVersion.FEATURE_NAME, latest.featureLevel()));
        for (Feature feature : Feature.PRODUCTION_FEATURES) {
            levels.put(feature.featureName(), feature.defaultLevel(latest));
        }
        levels.remove(KRaftVersion.FEATURE_NAME); // it is chosen with the quorum
        return levels;
    }
}
