package scripts.lib.experiments.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.analysis.outage.SloTable;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.clients.group.GroupSettings;
import scripts.lib.clients.group.OffsetReset;
import scripts.lib.clients.group.ProcessingGroup;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.drill.ShippedFile;
import scripts.lib.experiments.drill.ShippedFileReader;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.OwnRoles;
import scripts.lib.experiments.engine.Reading;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.workload.BuiltInGroup;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.ProgramExit;
import scripts.lib.experiments.workload.UserGroup;

/** The steps of the consumer group that works beside the producer. */
public final class LabConsumers implements Workload, Reading, OwnRoles {
    static final String GROUP = "lab";

    static final int MEMBERS = 3;

    private static final String AUTO_COMMIT = "enable.auto.commit";

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final Path ledger;
    private final ExecutorService background;
    private final String topic;
    private final ProgramCommand program;
    private String name = GROUP;
    /** Is there as soon as its step begins, unless the group is the user's own. */
    BuiltInGroup group;

    /** Members that run as threads start much faster, but a scenario can't kill or pause them. */
    public boolean usesProcesses = true;

    ShippedFile shipped = ShippedFile.NONE;

    /** A run that tests the user's settings must leave Kafka's default session timeout alone. */
    boolean mayShortenSession = true;

    /** Kafka's default is to commit automatically, whereas the lab's own is to commit after each poll. */
    boolean hasKafkasCommits;

    boolean settlesFirst;

    private UserGroup watched;
    private String failure;
    private Map<TopicPartition, Long> startOffsets = Map.of();

    /** @param program the user's own, or null */
    public LabConsumers(Rig rig, String topic, ProgramCommand program, Path ledger, ExecutorService background) {
        cluster = rig.cluster();
        journal = rig.journal();
        this.ledger = ledger;
        this.background = background;
        this.topic = topic;
        this.program = program;
    }

    /** Returns the name of the group: {@link #GROUP}, unless another program uses that. */
    String name() {
        return name;
    }

    /** Has the group begin with what is written from now on: on a cluster with a past, it may have offsets. */
    public void leaveOutEarlierRecords() throws Exception {
        if (cluster.isNew()) return;
        try (Admin admin = cluster.session.admin()) {
            OffsetReset reset = new OffsetReset(admin, topic);
            if (program == null) {
                name = reset.resetToEnd(GROUP);
            } else {
                name = reset.findUnusedName(GROUP);
                startOffsets = reset.endOffsets();
            }
        }
    }

    @Override
    public void start() throws Exception {
        if (program == null) {
            beginOwn();
        } else {
            beginProgram();
        }
    }

    private Properties file() throws IOException {
        Properties file = shipped.over(cluster.session.client());
        if (hasKafkasCommits) {
            file.putIfAbsent(AUTO_COMMIT, "true");
        }
        return file;
    }

    private GroupSettings ownSettings() throws IOException {
        Properties file = file();
        GroupSettings options = new GroupSettings();
        options.follow(file, "--mode"::equals);
        options.commandProperties = new ArrayList<>(shipped.pairs());
        if (GroupSettings.enablesAutoCommit(file) && !shipped.applied().containsKey(AUTO_COMMIT)) {
            options.commandProperties.add(AUTO_COMMIT + "=true");
        }
        if (mayShortenSession) {
            options.commandProperties.addAll(BuiltInGroup.shortSession(options.protocol, file));
        }
        return options;
    }

    /** Returns nothing for the user's program. */
    Optional<Map<String, String>> tuning() throws IOException {
        if (program != null) {
            return Optional.empty();
        }

        GroupSettings options = ownSettings();
        Properties effective = (Properties) cluster.session.client().clone();
        effective.put(AUTO_COMMIT, "false");
        effective.putAll(ClientHints.parse(options.commandProperties));
        return Optional.of(ShippedFileReader.tuningIn(ShippedFile.Kind.CONSUMER, effective));
    }

    private void beginOwn() throws Exception {
        GroupSettings options = ownSettings();
        boolean commitsAutomatically = GroupSettings.enablesAutoCommit(file());
        String command = "resilient-consumer --group " + name + " --members " + MEMBERS
                + (usesProcesses ? " --processes" : "") + " --ledger consumers.jsonl";
        journal.begin(
                journal.text("consumers.title"),
                command
                        + (commitsAutomatically ? " --mode at-least-once" : "")
                        + ShippedFile.asOptions(options.commandProperties));
        journal.ask("consumers.question");
        sayOtherName();
        options.topic = topic;
        options.group = name;
        options.members = MEMBERS;
        options.processes = usesProcesses;
        options.ledgerFile = ledger.toFile();
        group = new BuiltInGroup(cluster, options, journal::record);
        group.start(background);
        if (settlesFirst) {
            group.settle();
            group.history().measureFrom(Event.micros(Instant.now()));
            journal.emit("group-settled", "group", name);
        }
        journal.say(usesProcesses ? "consumers.assigned" : "consumers.assigned-threads", group.partitions());
        journal.end(journal.text(commitsAutomatically ? "consumers.means-auto-commit" : "consumers.means"));
    }

    private void sayOtherName() {
        if (!name.equals(GROUP)) journal.say("consumers.other-name", GROUP, name);
    }

    private void beginProgram() throws Exception {
        journal.begin(journal.text("program-group.title"), program.line());
        journal.ask("program-group.question");
        sayOtherName();
        watched = new UserGroup(cluster, program, topic, name, ledger, ledger.resolveSibling("consumers.log"));
        watched.startAt(startOffsets);
        watched.start();
        if (settlesFirst) {
            watched.awaitCaughtUp();
            watched.measureFromNow();
            journal.emit("group-settled", "group", name);
        }
        journal.say("program-group.assigned", name, watched.members(), watched.partitions());
        journal.end(journal.text("program-group.means"));
    }

    @Override
    public Optional<String> resolveRole(String target) {
        return Optional.of("coordinator:" + name).filter(role -> target.equals("coordinator:" + GROUP));
    }

    @Override
    public List<Object> parts() {
        return group == null ? List.of(this) : List.of(this, group);
    }

    @Override
    public void awaitCaughtUp(LabJournal.Since since) throws Exception {
        boolean isCaughtUp = program == null ? group.awaitCaughtUp() : watched.awaitCaughtUp();
        journal.waited(since, isCaughtUp ? "seen.caught-up" : "seen.behind");
    }

    /** The step that has the members leave when they have committed everything. */
    public void end() throws Exception {
        if (program == null) endOwn();
        else endProgram();
    }

    private void endOwn() throws Exception {
        journal.begin(journal.text("consumers-stop.title"), "Ctrl-C");
        journal.ask("consumers-stop.question");
        group.awaitCaughtUp();
        ProcessingGroup.Summary done = group.stop();
        GroupHistory history = done.history();
        long rebalances = history.unassignedPeriods().stream()
                .filter(time -> !time.isStartup())
                .count();
        journal.say("consumers-stop.done", done.records(), done.distinct(), rebalances);
        history.stalls.longest().ifPresent(stall -> journal.say("consumers-stop.stall", stall.durationMicros() / 1e6));
        journal.end(journal.text("consumers-stop.means"));
    }

    private void endProgram() throws Exception {
        journal.begin(journal.text("program-group.stop"), "kill -TERM");
        journal.ask("program-group.stop-question");
        boolean isCaughtUp = watched.awaitCaughtUp();
        Optional<ProgramExit> end = watched.program().unexpectedExit();
        if (end.isPresent()) {
            failure = journal.text(
                    "program-group.ended",
                    end.get().at(),
                    end.get().code(),
                    end.get().output());
        } else if (!isCaughtUp) {
            failure = journal.text("program-group.behind", cluster.patience().toSeconds());
        }
        journal.line(Objects.requireNonNullElseGet(failure, () -> journal.text("program-group.caught-up")));
        journal.emit("group-stopping", "group", name);
        journal.say("program-group.stall", SloTable.describe(watched.stop(isCaughtUp), journal.words));
        journal.consumerSoftware = watched.software();
        journal.end(journal.text("program-group.stop-means"));
    }

    /** Returns the group if it is the user's own. */
    Optional<UserGroup> own() {
        return Optional.ofNullable(watched);
    }

    /** Returns why a group of the user's own did not get through, if so. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    @Override
    public void abort() throws Exception {
        if (group != null) group.abort();
        if (watched != null) watched.abort();
    }
}
