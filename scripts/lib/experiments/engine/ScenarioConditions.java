package scripts.lib.experiments.engine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.SnapshotHistory;
import scripts.lib.core.util.Daemons;
import scripts.lib.experiments.scenario.Condition;
import scripts.lib.faults.model.FaultSite;
import scripts.lib.faults.model.FaultTask;
import scripts.lib.faults.model.RequestFault;
import scripts.lib.faults.node.Faults;
import scripts.lib.steps.watchisr.Snapshot;
import scripts.lib.steps.watchisr.Until;

/** Runs a scenario's "await" actions, and reports how long each condition took. */
final class ScenarioConditions {
    /** The state of the cluster when a condition became true, and how long that took. */
    private record Met(Snapshot snapshot, long nanoTime, LabJournal.Since since) {}

    private final Rig rig;
    private final ClusterWatch watch;
    private final Faults faults;
    private final LabJournal journal;
    private final FaultSite site;
    private final List<Workload> workloads;

    /** A former leader may have acknowledged writes until this time, which doesn't show that writes have recovered. */
    private long newLeadersNanos = Long.MIN_VALUE;

    /** How long to wait for the clients while a node is down, before the scenario goes on without them. */
    Optional<Duration> clientLimit = Optional.empty();

    ScenarioConditions(Rig rig, FaultSite site, List<Workload> workloads) {
        this.rig = rig;
        this.site = site;
        this.workloads = workloads;
        watch = rig.watch();
        faults = rig.faults();
        journal = rig.journal();
    }

    /** @param changedNanos when the latest change was complete; only later writes count for "await writes" */
    void await(Condition condition, LabJournal.Since since, long changedNanos) throws Exception {
        FaultTask task = switch (condition) {
            case CONTROLLER -> () -> awaitController(since);
            case NO_QUORUM -> () -> awaitNoQuorum(since);
            case NEW_LEADERS -> () -> awaitNewLeaders(since);
            case OUT_OF_ISR -> () -> awaitOutOfIsr(since);
            case UNDER_REPLICATED -> () -> awaitUnderReplicated(since);
            case IN_SYNC -> () -> awaitInSync(since);
            case WRITES -> () -> awaitClients(() -> awaitWrites(since, changedNanos));
            case CAUGHT_UP -> () -> awaitClients(() -> awaitCaughtUp(since));
            case LATE_REQUEST -> () -> site.require(RequestFault.Proxied.class).awaitLateRequest();
        };
        task.run();
    }

    private void awaitController(LabJournal.Since since) throws Exception {
        Snapshot elected = watch.await(
                "controller", now -> now.controller() >= 0 && !faults.missing().contains(now.controller()));
        long epoch = elected.quorum().epoch();

        // If the controller was elected before the change, the first snapshot that confirms it gives the time.
        Predicate<Snapshot> isSame =
                seen -> seen.controller() >= 0 && seen.quorum().epoch() == epoch;
        Duration confirmed = watch.findOnset(elected, since.nanoTime(), isSame).age();
        Duration inOffice = watch.sinceElection(epoch);
        boolean isNew = !inOffice.isZero() && inOffice.toNanos() < System.nanoTime() - since.nanoTime();
        journal.waited(since.until(isNew ? inOffice : confirmed), "seen.controller", elected.controller(), epoch);
    }

    /** Only the snapshots after the latest change count. */
    private Met awaitSnapshot(String name, LabJournal.Since since, Predicate<Snapshot> condition) throws Exception {
        SnapshotHistory.Onset onset = watch.findOnset(watch.await(name, condition), since.nanoTime(), condition);
        return new Met(onset.snapshot(), onset.nanoTime(), since.until(onset.age()));
    }

    private void awaitNoQuorum(LabJournal.Since since) throws Exception {
        Met met = awaitSnapshot("no-quorum", since, Until.NO_QUORUM);
        ClusterRoles roles = rig.cluster().roles();
        journal.waited(
                met.since,
                "seen.no-quorum",
                roles.votersWithout(faults.missing()),
                roles.voters().size());
    }

    private void awaitNewLeaders(LabJournal.Since since) throws Exception {
        Met met = awaitSnapshot(
                "new-leaders", since, now -> now.alive() && now.partitions().allMatch(this::hasWorkingLeader));
        newLeadersNanos = met.nanoTime;
        journal.waited(met.since, "seen.new-leaders");
    }

    private boolean hasWorkingLeader(TopicPartitionInfo partition) {
        return partition.leader() != null
                && !partition.leader().isEmpty()
                && !faults.missing().contains(partition.leader().id());
    }

    private void awaitOutOfIsr(LabJournal.Since since) throws Exception {
        Met met = awaitSnapshot(
                "out-of-isr",
                since,
                now -> now.alive() && faults.missing().stream().allMatch(id -> isOut(id, now)));
        var total = met.snapshot.total();
        journal.waited(
                met.since,
                "seen.out-of-isr",
                total.inSync(),
                total.replicas(),
                total.underReplicated(),
                total.online(),
                total.partitions());
    }

    private static boolean isOut(int id, Snapshot snapshot) {
        return !snapshot.brokers().contains(id) && !snapshot.isrs().containsKey(id);
    }

    private void awaitUnderReplicated(LabJournal.Since since) throws Exception {
        Met met = awaitSnapshot("under-replicated", since, Until.UNDER_REPLICATED::endsWait);
        journal.waited(
                met.since,
                "seen.under-replicated",
                met.snapshot.total().underReplicated(),
                met.snapshot.total().partitions());
    }

    private void awaitInSync(LabJournal.Since since) throws Exception {
        watch.skipRunningPoll("in-sync");
        Met met = awaitSnapshot("in-sync", since, watch::isInSync);
        var total = met.snapshot.total();
        journal.waited(met.since, "seen.in-sync", total.inSync(), total.replicas(), total.online(), total.partitions());
    }

    private void awaitClients(FaultTask wait) throws Exception {
        if (clientLimit.isEmpty() || faults.broken().isEmpty()) {
            wait.run();
            return;
        }

        try (ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("await"))) {
            Future<?> task = thread.submit(() -> {
                wait.run();
                return null;
            });
            try {
                task.get(clientLimit.get().toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                journal.hasAbandonedWait = true;
                journal.say("seen.not-recovered", LabJournal.seconds(clientLimit.get()));
            } catch (ExecutionException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            } finally {
                task.cancel(true);
            }
        }
    }

    private void awaitWrites(LabJournal.Since since, long changedNanos) throws Exception {
        for (Writing workload : Workload.with(Writing.class, workloads)) {
            workload.awaitWrites(Math.max(changedNanos, newLeadersNanos), since);
        }
    }

    private void awaitCaughtUp(LabJournal.Since since) throws Exception {
        for (Reading workload : Workload.with(Reading.class, workloads)) {
            workload.awaitCaughtUp(since);
        }
    }
}
