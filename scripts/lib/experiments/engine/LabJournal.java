//RESOURCES engine-messages*.properties

package scripts.lib.experiments.engine;

import java.io.*;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.DoubleFunction;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.checks.delivery.PowerCuts;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.parsed.EventParser;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.faults.model.Fault;

/** Records an experiment as it goes on: its steps for the notebook, its lines on stdout, its events. */
public class LabJournal implements Closeable {
    /** A step of the notebook. */
    public static final class Step {
        public final String title;
        public final String command;
        /** What it answers; empty where it says that itself. */
        public String question = "";

        public final List<String> lines = new ArrayList<>();

        public String meaning = "";

        /** If the meaning contains a text from the scenario, this is the meaning without that text. */
        Optional<String> observedMeaning = Optional.empty();

        public Duration took = Duration.ZERO;
        /** The part of it spent waiting for Kafka: elections, session timeouts, restarts, catching up. */
        public Duration waited = Duration.ZERO;

        public boolean complete;
        public final Instant startedAt = Instant.now();
        private final long began = System.nanoTime();

        Step(String title, String command) {
            this.title = title;
            this.command = command;
        }
    }

    public final Messages words;
    public final List<Step> steps = new ArrayList<>();
    public final StepCount plan = new StepCount();
    public final CpuSaturationMonitor machine = new CpuSaturationMonitor();
    public LabIdentity identity = LabIdentity.forNewRun("");

    /** The command that the journal's own events name. */
    public String source = "lab";

    /** The cluster that the run tests. It is known once the cluster is up. */
    public Optional<TestedCluster> cluster = Optional.empty();

    /** The runtime is a value of --runtime. */
    public record TestedCluster(String runtime, String addresses) {}

    /** The cluster's timeouts. They are known only if this run started the cluster. */
    public Optional<Timeouts> timeouts = Optional.empty();

    /** The broker settings that differ from Kafka's defaults. The map is empty if they are unknown. */
    public Map<String, String> brokerSettings = Map.of();

    /** The same for dedicated controllers. This is empty if the cluster has none, or if their settings are unknown. */
    public Optional<Map<String, String>> controllerSettings = Optional.empty();

    /** The nodes' settings that come from the user, and not from the lab. */
    public Map<String, String> chosenNodeSettings = Map.of();

    public ClientSettings clientSettings = ClientSettings.UNKNOWN;

    /** How the libraries of the user's own programs name themselves. They are empty for the built-in clients. */
    public Optional<String> producerSoftware = Optional.empty();

    public Optional<String> consumerSoftware = Optional.empty();

    /** The run's SLOs and its clients, whose results the events must contain. */
    public List<String> objectives = List.of();

    public List<String> clients = List.of();

    /** The replication factor of the run's topics, once they exist. */
    public OptionalInt topicReplicas = OptionalInt.empty();

    /** Whether a paused node has let attempts to connect hang, as a lost host does. */
    public boolean hasSilentHost;

    /** Whether the scenario went on although the clients hadn't recovered from a fault. */
    public boolean hasAbandonedWait;

    /** Follows the run's events, so that the checks can explain a loss. */
    public final PowerCuts powerCuts = new PowerCuts();

    private final Cli.Common common;
    private final Writer events;
    private final Consumer<IOException> failed;
    private boolean isClosed, isIncomplete;
    private final List<Consumer<Map<String, Object>>> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<RunEvent>> followers = new CopyOnWriteArrayList<>();

    /** What is kept back, in its order: lines for stdout, and events. */
    private final List<String> hiddenLines = new ArrayList<>();

    private final List<String> hiddenEvents = new ArrayList<>();
    private List<Long> latenciesMicros = new ArrayList<>();
    private boolean isHidden;
    private boolean isStdoutReserved;
    private boolean isMuted;
    private boolean isOnTerminal;

    /** @param failed gets why an event could not be written: what is computed from the events would lack it */
    public LabJournal(Cli.Common common, Messages words, Writer events, Consumer<IOException> failed) {
        this.common = common;
        this.words = words;
        this.events = events;
        this.failed = failed;
        listen(this::parse);
        follow(powerCuts::accept);
        follow(this::keepLatency);
    }

    /** Returns the min ISR of the lab's topics. --broker-property may have changed the usual one. */
    public int minInSync(ClusterRoles roles) {
        String reported = brokerSettings.getOrDefault("min.insync.replicas", "1");
        boolean isKnown = !brokerSettings.isEmpty() && reported.matches("\\d{1,4}");
        return isKnown ? Integer.parseInt(reported) : roles.minInSync();
    }

    /** Returns the engine's messages and those of further bundles. Throws if the language isn't supported. */
    public static Messages messages(String language, String... furtherBundles) {
        Stream<String> own = Stream.of("engine-messages", Fault.MESSAGES, ExperimentCluster.MESSAGES, Outage.MESSAGES);
        return Messages.of(
                language, Stream.concat(own, Stream.of(furtherBundles)).toArray(String[]::new));
    }

    /** Adds who gets every event from now on. */
    public void listen(Consumer<Map<String, Object>> listener) {
        listeners.add(listener);
    }

    /** Adds who gets every event from now on, in its typed form. */
    public void follow(Consumer<RunEvent> follower) {
        followers.add(follower);
    }

    private void parse(Map<String, Object> fields) {
        RunEvent event;
        try {
            event = EventParser.parse(new Event(fields));
        } catch (IllegalArgumentException e) {
            // The event is still written, and the analysis of the run reports it as damaged.
            return;
        }
        followers.forEach(follower -> follower.accept(event));
    }

    // ---- What is kept back ----

    /** Keeps back what is printed and written from now on; listeners and the notebook's steps get it all the same. */
    public synchronized void hide() {
        isHidden = true;
    }

    /** Prints and writes what was kept back. */
    public synchronized void reveal() {
        isHidden = false;
        hiddenLines.forEach(this::print);
        hiddenEvents.forEach(this::write);
        hiddenLines.clear();
        hiddenEvents.clear();
    }

    /** Sends all further lines to stderr, because the verdict must be the last line on stdout. */
    public synchronized void reserveStdout() {
        isStdoutReserved = true;
    }

    /** Prints no steps, for a command that shows its progress in another way. */
    public synchronized void mute() {
        isMuted = true;
    }

    /** A terminal gets the {@link #detail}s only with -v. The notebook always gets them. */
    public void useTerminal() {
        isOnTerminal = true;
    }

    private boolean isBrief() {
        return isOnTerminal && !common.verbose;
    }

    private synchronized void print(String text) {
        if (!isMuted) {
            announce(text);
        }
    }

    /** Prints a line even if the steps are muted. */
    public synchronized void announce(String text) {
        if (common.json) {
            return;
        }

        // A terminal's lines are wrapped before they reach the stream that masks them.
        String lines = common.secrets.hideInOwnText(text);
        if (isHidden) {
            hiddenLines.add(lines);
        } else if (isStdoutReserved) {
            common.say("%s", lines.strip());
        } else {
            common.out.println(Invocation.adapt(lines));
        }
    }

    // ---- Steps ----

    public void begin(String title, String command) {
        steps.add(new Step(title, command));
        emit("phase", "phase", title, "state", "start", "language", words.language);
        print("\n" + plan.heading(words, steps.size(), Cli.printable(title)) + "\n   $ " + Cli.printable(command));
    }

    /** Says which question the step answers. */
    public void ask(String key) {
        setQuestion(text(key));
    }

    void setQuestion(String question) {
        step().question = question;
    }

    public void end(String meaning) {
        Step step = step();
        step.meaning = meaning;
        step.complete = true;
        step.took = Duration.ofNanos(System.nanoTime() - step.began);
        emit("phase", "phase", step.title, "state", "end", "ms", step.took.toMillis());
    }

    /** Removes the scenario's own explanations, because any of them may assume a fault that had no effect. */
    public void withdrawDeclaredMeanings() {
        steps.forEach(step -> step.meaning = step.observedMeaning.orElse(step.meaning));
    }

    Step step() {
        return steps.get(steps.size() - 1);
    }

    /** Returns the number of the first step that did not end; of the last one if all did. */
    public int unfinishedStep() {
        for (int i = 0; i < steps.size(); i++) if (!steps.get(i).complete) return i + 1;
        return steps.size();
    }

    public String titleOf(int step) {
        return step == 0 ? "" : steps.get(step - 1).title;
    }

    public Duration waited() {
        return steps.stream().map(s -> s.waited).reduce(Duration.ZERO, Duration::plus);
    }

    // ---- Lines ----

    public String text(String key, Object... args) {
        return words.text(key, args);
    }

    public void say(String key, Object... args) {
        line(text(key, args));
    }

    /** Adds a line that is printed even if the steps are muted. */
    public void notice(String line) {
        line(line);
        if (isMuted) {
            announce(Cli.printable(line));
        }
    }

    public void line(String line) {
        step().lines.add(line);
        print("   " + Cli.printable(line));
    }

    /** Adds a line that a brief run doesn't print, such as the row of a table. */
    public void detail(String line) {
        if (isBrief()) {
            step().lines.add(line);
        } else {
            line(line);
        }
    }

    /** Prints a line in place of the details that a brief run has left out. */
    public void summarize(String line) {
        if (isBrief()) {
            print("   " + Cli.printable(line));
        }
    }

    /** Says something whose last argument is the time since a System.nanoTime(), all of it spent waiting for Kafka. */
    public void waited(Since since, String key, Object... args) {
        Duration waited = Duration.ofNanos(System.nanoTime() - since.nanoTime);
        Object[] all = Arrays.copyOf(args, args.length + 1);
        all[args.length] = since.phrase.apply(seconds(waited));
        if (waited.compareTo(step().waited) > 0) step().waited = waited;
        say(key, all);
    }

    /** A value of {@link System#nanoTime}, and a function that describes a number of seconds after it. */
    public record Since(long nanoTime, DoubleFunction<String> phrase) {
        /** Returns what counts until something that is that long ago, and not until now, if it came after this. */
        public Since until(Duration ago) {
            long later = nanoTime + ago.toNanos();
            return later < System.nanoTime() ? new Since(later, phrase) : this;
        }
    }

    public static double seconds(Duration duration) {
        return duration.toMillis() / 1e3;
    }

    /** Returns a number without decimals where it has none. */
    public static String plain(double number) {
        return number == Math.rint(number) ? "" + (long) number : "" + number;
    }

    // ---- Events ----

    public void emit(String type, Object... fields) {
        record(Cli.newEvent(source, type, EventFields.ofPairs(fields).asMap()));
    }

    private void keepLatency(RunEvent event) {
        if (event instanceof RunEvent.Ack ack) {
            latenciesMicros.add(ack.send().latencyMicros());
        }
    }

    /** Returns the latencies of the acknowledgements since the previous call, in microseconds. */
    synchronized List<Long> takeLatencies() {
        List<Long> taken = latenciesMicros;
        latenciesMicros = new ArrayList<>();
        return taken;
    }

    /** Takes every event of every step: to the run's folder, to --events, and with --json to stdout. */
    public synchronized void record(Map<String, Object> event) {
        listeners.forEach(listener -> listener.accept(event));
        try {
            String line = Cli.jsonLine(event);
            if (isHidden) hiddenEvents.add(line);
            else write(line);
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    private void write(String line) {
        try {
            events.write(common.secrets.hideInJson(line) + "\n");
            events.flush();
            publish(line);
        } catch (IOException e) {
            if (!isClosed) { // one may come after the end of the run
                failed.accept(e);
            }
        }
    }

    /** The run doesn't depend on the --events file, so a failure to write it causes only one warning. */
    private void publish(String line) {
        try {
            common.publish(line);
        } catch (IOException e) {
            if (!isIncomplete) {
                common.say(
                        "Cannot write to %s: %s. The run continues, but that file will be missing events.",
                        common.events, OwnFiles.reason(e));
            }
            isIncomplete = true;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        events.close();
    }
}
