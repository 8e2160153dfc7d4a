package scripts.lab;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StatusArea;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.experiments.lab.LabRun;
import scripts.lib.experiments.lab.LabScreen;
import scripts.lib.experiments.lab.PlantedLabResult;
import scripts.lib.steps.watchisr.Snapshot;
import support.ParsedEvents;
import support.PlantedRun;

/**
 * Reads state names from stdin and renders each one as the lab would. A state is either the live screen of a run in
 * progress or the final output of a run. The arguments are the language and a directory for the generated runs.
 */
public final class TerminalStates {
    private static final String CLEAR_SCREEN = "\033[H\033[2J";
    private static final List<Integer> NODES = List.of(1, 2, 3);

    private final String language;
    private final Messages messages;
    private final Path directory;
    private final Cli.Common common = new Cli.Common();

    private TerminalStates(String language, Path directory) {
        this.language = language;
        this.messages = LabRun.messages(language);
        this.directory = directory;
    }

    public static void main(String... args) throws Exception {
        BufferedReader stdin = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String state = stdin.readLine(); state != null; state = stdin.readLine()) {
            System.out.print(CLEAR_SCREEN);
            System.out.flush();

            LabScreen screen = new TerminalStates(args[0], Path.of(args[1])).show(state);
            if (screen != null) {
                stdin.readLine(); // The live screen stays visible until the next line of input.
                screen.close();
            }
        }
    }

    /** Returns the open screen for a live state, or null for a finished run. */
    private LabScreen show(String state) throws Exception {
        common.out = StatusArea.OUT;
        common.err = StatusArea.ERR;
        LabScreen screen = LabScreen.below(common, messages, 1_000_000);

        switch (state) {
            case "writes-blocked" -> {
                startFaultStep(screen);
                screen.seen(snapshot(Snapshot.Quorum.ledBy(2, 5), Map.of(1, Snapshot.Port.REFUSES)));
                return screen;
            }
            case "quorum-lost" -> {
                startFaultStep(screen);
                screen.writesEnd();
                String since = "2026-11-23T12:00:26.000000Z";
                Snapshot.Quorum noQuorum = new Snapshot.Quorum(QuorumStatus.LOST, -1, -1, Instant.parse(since), false);
                screen.seen(snapshot(noQuorum, Map.of(1, Snapshot.Port.REFUSES, 2, Snapshot.Port.REFUSES)));
                return screen;
            }
            default -> {
                int width = screen.width();
                screen.close();
                showFinishedRun(state, width);
                return null;
            }
        }
    }

    private void startFaultStep(LabScreen screen) {
        String phase = language.equals("ru")
                ? "\u041e\u0442\u043a\u0430\u0437 \u043a\u043e\u043d\u0442\u0440\u043e\u043b\u043b\u0435\u0440\u0430"
                : "Kill the active controller";
        screen.seen(ParsedEvents.of(Map.of("type", "phase", "phase", phase, "state", "start")));
        screen.seen(ParsedEvents.of(Map.of("type", "ack", "records", 10)));
        screen.seen(ParsedEvents.of(Map.of("type", "fault")));
    }

    private static Snapshot snapshot(Snapshot.Quorum quorum, Map<Integer, Snapshot.Port> failedPorts) {
        Map<Integer, Snapshot.Port> ports =
                new TreeMap<>(Map.of(1, Snapshot.Port.ANSWERS, 2, Snapshot.Port.ANSWERS, 3, Snapshot.Port.ANSWERS));
        ports.putAll(failedPorts);

        List<Node> nodes =
                NODES.stream().map(id -> new Node(id, "localhost", 29092)).toList();
        List<TopicPartitionInfo> partitions = List.of(new TopicPartitionInfo(0, nodes.get(1), nodes, nodes));
        return new Snapshot(
                Cli.timestamp(), quorum, NODES, ports, Set.of(), new HashMap<>(Map.of("critical_data", partitions)));
    }

    private void showFinishedRun(String state, int width) throws Exception {
        Path run = directory.resolve(state);
        PlantedRun events = new PlantedRun(language).boot("default", "all", state.equals("dedicated") ? 3 : 0);
        events.writes(10);

        switch (state) {
            case "members" -> events.memberKilled();
            case "power-cut" -> events.cutPower(14).start(2, 3);
            case "dedicated" -> events.kill(101, 2);
            default -> events.kill(1, 11);
        }
        if (!state.equals("interrupted")) {
            events.writes(15);
        }
        if (!state.equals("members")) {
            events.start(1).writes(6);
        }
        events.write(run);

        PlantedLabResult end = new PlantedLabResult(common, messages, run);

        switch (state) {
            case "interrupted" -> end.printInterrupted(width);
            case "lost" -> end.printCompleted(width, 160, 20_000);
            case "power-cut" -> end.printCompleted(width, 90, 0);
            default -> end.printCompleted(width, 0, 0);
        }
    }
}
