package scripts.lib.experiments.lab;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.*;
import java.util.stream.Collectors;
import scripts.lib.analysis.outage.OutageChart;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.StatusArea;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.parsed.GroupEvent;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.util.Daemons;
import scripts.lib.experiments.engine.StepCount;
import scripts.lib.steps.watchisr.Snapshot;

/**
 * Shows below the lines of the lab, where they go to a terminal, what is wrong now, the step and its time, the
 * controller, the nodes, the in-sync replicas, and what was acknowledged and processed in each second, so that there is
 * something to look at during an election.
 */
public final class LabScreen {
    private static final String LEVELS =
            StatusArea.SUPPORTS_UNICODE ? "\u2581\u2582\u2583\u2584\u2585\u2586\u2587\u2588" : "_.:-=+*#";
    /** Red, yellow, blue and grey. */
    private static final int[] BAR_COLOURS = {31, 33, 34, 90};

    private static final long SECOND = 1_000_000_000;
    /** Writes are late after so long, and after so many times the longest interval before anything was broken. */
    private static final double LATE_SECONDS = 2;

    private static final int LATE_INTERVALS = 3;

    private final StatusArea screen;
    private final boolean isTerminal;
    private final Messages words;
    private final long records;
    private final long began = System.nanoTime();
    private final Rate acks = new Rate("screen.acks");
    private final Rate processed = new Rate("screen.processed");
    private final GroupHistory group = new GroupHistory();

    private final LabClusterState cluster;
    private final LabLinks links;

    private StepCount plan = new StepCount();
    private boolean sharesTerminalWithErrors;

    private String step = "";
    private int steps;
    private long stepBegan;
    private long stepTook = -1;
    /** When the producer had its first acknowledgement, or a consumer its first record. */
    private long firstRecord;

    /** Whether something was done to the cluster, or to what passes between it and its clients. */
    private boolean isBroken;

    private long loaded;
    private double loadRate;

    /** What happened in each second since the first record. */
    private final class Rate {
        private final String label;
        private final List<Integer> seconds = new ArrayList<>();
        private long last;
        private long longestInterval;
        /** When there was nobody left to write, or to process. */
        private long ended;

        private Rate(String label) {
            this.label = label;
        }

        private void add(int count) {
            if (ended > 0) return;
            long now = System.nanoTime();
            if (last > 0 && !isBroken) longestInterval = Math.max(longestInterval, now - last);
            last = now;
            if (firstRecord == 0) firstRecord = last;
            int second = until(last);
            seconds.set(second, seconds.get(second) + count);
        }

        /** Returns the number of a second; all up to it have a count. */
        private int until(long now) {
            int second = (int) ((now - firstRecord) / SECOND);
            while (seconds.size() <= second) seconds.add(0);
            return second;
        }

        /** Returns the label and a number, as long as those of the other rate: bars of a second are in one column. */
        private String label(String number) {
            int longest = Math.max(lengthOf(acks), lengthOf(processed));
            return words.text(label, " ".repeat(longest - lengthOf(this)) + String.format(Locale.ROOT, "%5s", number));
        }

        private int lengthOf(Rate rate) {
            return words.text(rate.label, "").length();
        }

        private void end() {
            ended = System.nanoTime();
        }

        /** Returns how many seconds there was nothing, while somebody tried. */
        private double silence(long now) {
            return last == 0 || ended > 0 ? 0 : (now - last) / 1e9;
        }

        private boolean isLate(long now) {
            return isBroken && silence(now) >= Math.max(LATE_SECONDS, LATE_INTERVALS * longestInterval / 1e9);
        }

        /** Returns the seconds that are over, as many as there is room for. */
        private String line(long now, int width) {
            int over = until(ended > 0 ? ended : now);
            String before = over == 0 || ended > 0 ? "-" : seconds.get(over - 1).toString();
            String start = label(before) + " ";
            int room = Math.max(5, width - start.length() - 23);
            StringBuilder line = new StringBuilder(start);
            line.append(bars(seconds.subList(Math.max(0, over - room), over)));
            boolean isSaid = this == acks && isLate(now);
            if (silence(now) >= 1 && !isSaid) line.append(' ').append(words.text("screen.silent", silence(now)));
            return line.toString();
        }
    }

    private LabScreen(StatusArea screen, Messages words, long records) {
        this.screen = screen;
        isTerminal = screen.isOn();
        this.words = words;
        this.records = records;
        this.cluster = new LabClusterState(words);
        this.links = new LabLinks(words);
    }

    /**
     * From here on, the lab's lines are folded at words on a terminal, and come above what is drawn. Elsewhere all
     * stays as it is.
     */
    public static LabScreen below(Cli.Common common, Messages words, long records) {
        StatusArea screen = common.json ? StatusArea.none() : StatusArea.on(common.out);
        LabScreen view = new LabScreen(screen, words, records);
        if (screen.isOn()) {
            if (StatusArea.COLOR_ENABLED) screen.colorizer = view.painter();
            view.sharesTerminalWithErrors = StandardStream.isTerminal(common.err);
            common.out = screen.writerAbove(common.out, view::printed);
            common.err = screen.writerAbove(common.err, line -> fold(line, screen.width()));
            Daemons.start("screen", view::draw);
        }
        return view;
    }

    /** Numbers the steps as "9 of 19" if the output is a terminal. */
    public synchronized void showTotalSteps(StepCount runPlan) {
        plan = runPlan;
        if (isTerminal) {
            plan.showTotal();
        }
    }

    /**
     * Keeps the verdict last on a terminal. The error that ends a run would only repeat the verdict, but the stack
     * trace that --verbose asks for is still printed.
     */
    public void discardFurtherErrors(Cli.Common common) {
        if (sharesTerminalWithErrors && !common.verbose) {
            common.err = new PrintWriter(Writer.nullWriter());
        }
    }

    /** Returns how many columns a table may have. */
    public int width() {
        return isTerminal ? screen.width() : TerminalWidth.NO_LIMIT;
    }

    private String printed(String line) {
        String folded = fold(line, screen.width());
        return StatusArea.COLOR_ENABLED ? paintVerdict(paintBars(folded)) : folded;
    }

    /** Folds a line at words; the row of a table without room for that, which would be none any more, is cut. */
    public static String fold(String line, int width) {
        return TerminalWidth.wrap(line, width)
                .lines()
                .map(row -> isRow(row) ? StatusArea.truncate(row, width) : row)
                .collect(Collectors.joining("\n"));
    }

    private static boolean isRow(String line) {
        return line.strip().contains("  ");
    }

    static String paintVerdict(String line) {
        return line.replaceFirst("^PASS(?=: )", "\033[1;32m$0\033[m")
                .replaceFirst("^(FAIL|INCOMPLETE|INTERRUPTED)\\b", "\033[1;31m$0\033[m");
    }

    /** Paints the bars at the end of a run, whose parts differ without colours as well. */
    private static String paintBars(String line) {
        if (!StatusArea.SUPPORTS_UNICODE) return line;
        String painted = line;
        for (int i = 0; i < BAR_COLOURS.length; i++) {
            String part = OutageChart.BAR_SYMBOLS.charAt(i) + "+";
            painted = painted.replaceAll(part, "\033[" + BAR_COLOURS[i] + "m$0\033[m");
        }
        return painted;
    }

    /** Paints the states of the status area, but not the title of the step, which may have the same words. */
    private UnaryOperator<String> painter() {
        String silence = "(" + beginOf("screen.silent") + " [^|]*)";
        List<String> alarms = List.of(beginOf("screen.no-writes"), beginOf("screen.quorum-lost"));
        return line -> {
            if (line.matches("\\d+( \\S+ \\d+)?\\. .*")) return line;
            if (alarms.stream().anyMatch(line::startsWith)) return "\033[1;31m" + line + "\033[m";
            return cluster.colorize(line).replaceAll(silence, "\033[31m$1\033[m");
        };
    }

    private String beginOf(String key) {
        return words.text(key, 0.0).split("\\d")[0].strip();
    }

    private void draw() {
        try {
            while (screen.isOn()) {
                screen.draw(lines(screen.width()));
                Thread.sleep(400);
            }
        } catch (InterruptedException over) {
            /* with the lab */
        }
    }

    public void close() {
        screen.close();
    }

    public synchronized void seen(Snapshot now) {
        cluster.onSnapshot(now);
    }

    /** Takes an event of the lab: the others are in the snapshots, or in the lab's lines. */
    public synchronized void seen(RunEvent event) {
        switch (event) {
            case RunEvent.Ack ack -> acks.add((int) ack.records());
            case RunEvent.Group member -> member.change().ifPresent(this::group);
            case RunEvent.LoadWindow window -> {
                loaded += (long) window.records();
                loadRate = window.records() * 1e6 / Math.max(1, window.to() - window.from());
            }
            case RunEvent.Step started -> phase(started);
            case RunEvent.Link link -> {
                links.onLinkEvent(link);
                isBroken = true;
            }
            case RunEvent.NodeChange _, RunEvent.WireFault _ -> isBroken = true;
            default -> {}
        }
    }

    private void group(GroupEvent event) {
        if (event instanceof GroupEvent.Processed records) {
            processed.add((int) (records.offsets().last() - records.offsets().first() + 1));
            return;
        }

        group.accept(event);
        if (group.stopMicros() == null) processed.ended = 0;
        else if (processed.ended == 0) processed.end();
    }

    /** Tells it that the producer has been stopped: that nothing is acknowledged any more is no alarm. */
    public synchronized void writesEnd() {
        acks.end();
    }

    private void phase(RunEvent.Step event) {
        long now = System.nanoTime();
        if (!event.isStart()) {
            stepTook = now - stepBegan;
            return;
        }
        stepTook = -1;
        step = plan.heading(words, ++steps, event.name());
        stepBegan = now;
        loaded = 0;
    }

    synchronized List<String> lines(int width) {
        long now = System.nanoTime();
        long inStep = stepTook < 0 && stepBegan > 0 ? now - stepBegan : Math.max(0, stepTook);
        String time = " " + words.text("screen.time", inStep / 1e9, (now - began) / 1e9);
        List<String> lines = new ArrayList<>();
        lines.add("-".repeat(width));
        if (acks.isLate(now)) lines.add(words.text("screen.no-writes", acks.silence(now)));
        cluster.quorumAlarm().ifPresent(lines::add);
        lines.add(StatusArea.truncate(step, Math.max(10, width - time.length())) + time);
        lines.addAll(cluster.lines());
        links.line().ifPresent(lines::add);
        if (loaded > 0) lines.add(words.text("screen.loaded", loaded, records, loadRate));
        String idle = idleMembers();
        if (acks.last > 0) lines.add(acks.line(now, width - idle.length()));
        if (processed.last > 0) lines.add(processed.line(now, width - idle.length()) + idle);
        return lines;
    }

    /** Returns which members own no partition, or an empty string. */
    private String idleMembers() {
        String idle = String.join(",", group.idleMembers());
        return idle.isEmpty() ? "" : " " + words.text("screen.idle", idle);
    }

    private static String bars(List<Integer> seconds) {
        int most = seconds.stream().mapToInt(n -> n).max().orElse(1);
        StringBuilder bars = new StringBuilder();
        for (int n : seconds) {
            int level = n == 0 ? 0 : Math.max(1, Math.round(7f * n / most));
            bars.append(LEVELS.charAt(level));
        }
        return bars.toString();
    }
}
