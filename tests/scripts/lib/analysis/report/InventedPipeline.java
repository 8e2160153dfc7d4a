package scripts.lib.analysis.report;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.report.InventedProcess.Line;
import scripts.lib.core.cli.Output;
import scripts.lib.core.events.Event;

/** Invents the event files of a user's pipeline whose truth is known. Three out of four withhold some evidence. */
final class InventedPipeline {
    /** What happens to the events after they were recorded, or while they are. */
    enum Mishap {
        NONE,
        LOST_START,
        LOST_END,
        LOST_LINES,
        SHIFTED_CLOCK
    }

    final InventedCluster cluster;
    final boolean isComplete;
    final List<InventedWriter> writers = new ArrayList<>();
    final Mishap mishap;

    private final Random random;
    private final List<InventedProcess> processes = new ArrayList<>();
    private final List<String> description = new ArrayList<>();
    private final List<List<Line>> files = new ArrayList<>();
    private final boolean isShared;
    private final int shiftedProcess;

    InventedPipeline(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        cluster = new InventedCluster(random);
        isComplete = seed % 4 == 0;
        mishap = isComplete || random.nextBoolean() ? Mishap.NONE : anyOf(Mishap.values());
        isShared = random.nextBoolean();

        // No analysis can find a wrong clock without a second view of the same event. In one file, that is the order of
        // the lines. Separate files need the stalls, and the ports that watch-isr checks.
        boolean needsPorts = mishap == Mishap.SHIFTED_CLOCK && !isShared;
        boolean isCovered = isComplete || mishap == Mishap.SHIFTED_CLOCK;
        int writerCount = isCovered ? 1 + random.nextInt(2) : random.nextInt(3);
        int watcherCount = isCovered ? 1 + random.nextInt(2) : random.nextInt(3);
        shiftedProcess = mishap == Mishap.SHIFTED_CLOCK ? random.nextInt(1 + writerCount + watcherCount) : -1;

        addFaults(start("kill-node", ""));
        for (int i = 0; i < writerCount; i++) {
            var kind = isCovered ? InventedWriter.Kind.STEADY : anyOf(InventedWriter.Kind.values());
            writers.add(new InventedWriter(kind, cluster, start(anyOf("perf", "resilient-producer"), kind), random));
        }
        for (int i = 0; i < watcherCount; i++) {
            var kind =
                    isComplete || needsPorts ? InventedWatcher.Kind.THROUGHOUT : anyOf(InventedWatcher.Kind.values());
            String source = needsPorts ? "watch-isr" : anyOf("watch-isr", "watch-leaders");
            new InventedWatcher(kind, cluster, start(source, kind), random);
        }
        arrangeFiles();
    }

    @SafeVarargs
    private <T> T anyOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private InventedProcess start(String source, Object kind) {
        double clockError = processes.size() == shiftedProcess ? anyOf(-1, 1) * random.nextDouble(5, 30) : 0;
        description.add(source + " " + kind + (clockError == 0 ? "" : " with a clock error of " + clockError));
        processes.add(new InventedProcess(source, "p" + processes.size(), clockError));
        return processes.getLast();
    }

    private void addFaults(InventedProcess process) {
        for (InventedCluster.Fault fault : cluster.faults) {
            var fields = Output.ordered("node", fault.node(), "mode", "kill", "confirmed", true);
            fields.putAll(
                    Output.ordered("at", process.clockAt(fault.at()).toString(), "wasController", fault.elected() > 0));
            process.emit(fault.at() + 0.03, "fault", fields);

            double restored = fault.at() + fault.restored();
            process.emit(
                    restored,
                    "restored",
                    Output.ordered(
                            "node",
                            fault.node(),
                            "at",
                            process.clockAt(restored).toString()));
        }
    }

    /** The commands append to one file, or each has its own. */
    private void arrangeFiles() {
        description.add(isShared ? "one file" : "separate files");
        if (isShared) {
            files.add(processes.stream()
                    .flatMap(process -> process.lines.stream())
                    .sorted(Comparator.comparingDouble(Line::at))
                    .collect(Collectors.toCollection(ArrayList::new)));
        } else {
            processes.forEach(process -> files.add(new ArrayList<>(process.lines)));
            Collections.shuffle(files, random);
        }

        List<Line> lines = files.get(random.nextInt(files.size()));
        double from = random.nextDouble(cluster.seconds);
        double until = from + random.nextDouble(1, 30);
        lines.removeIf(line -> switch (mishap) {
            case LOST_START -> line.at() < from;
            case LOST_END -> line.at() > from;
            case LOST_LINES -> line.at() > from && line.at() < until;
            case NONE, SHIFTED_CLOCK -> false;
        });
        description.add(mishap + " at " + from);
    }

    /** The lines of a fault may be lost, so the outages needn't have the faults' numbers. */
    InventedCluster.Fault faultOf(Outage outage) {
        return cluster.faults.stream()
                .filter(fault -> processes
                        .getFirst()
                        .clockAt(fault.at())
                        .equals(outage.fault().applied()))
                .findFirst()
                .orElseThrow();
    }

    RunEvidence evidence() {
        RunEvidence evidence = new RunEvidence();
        for (int i = 0; i < files.size(); i++) {
            for (Line line : files.get(i)) {
                evidence.add(i, new Event(line.event()));
            }
        }
        return evidence;
    }

    /** Returns the names of the files. */
    List<String> writeTo(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        for (List<Line> file : files) {
            List<String> lines = new ArrayList<>();
            for (Line line : file) {
                lines.add(JSON.std.asString(line.event()));
            }
            names.add(Files.write(directory.resolve(names.size() + ".jsonl"), lines)
                    .toString());
        }
        return names;
    }

    @Override
    public String toString() {
        return String.join("; ", description) + "; "
                + cluster.faults.stream().map(InventedCluster.Fault::at).toList();
    }
}
