package scripts.lib.analysis.report;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import scripts.lib.analysis.events.Doubt;
import scripts.lib.analysis.events.GroupEvents;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;
import scripts.lib.core.util.Notices;
import scripts.lib.faults.timeline.InjectedFault;

/** A run: its event files and latency files, read as far as they go, and what is kept of them for the page. */
public final class ReportRun implements Consumer<Map<String, Object>> {
    private static final long LATENCY_INTERVAL_NANOS = 2_000_000_000L;
    private static final int MIN_HOURS_BETWEEN_RUNS = 12;

    /** {@link RunNames} replaces the name if another run on the page has the same one. */
    public String name;

    final Set<Path> files = new LinkedHashSet<>();
    /** Which of them have histograms. */
    private final Set<Path> latencyFiles = new LinkedHashSet<>();
    /** What the reader of the page has to know about the files. */
    public final Set<ReportTranslator.Text> notes =
            new ConcurrentSkipListSet<>(Comparator.comparing(ReportTranslator.Text::toString));

    final Map<String, Histogram> latency = new TreeMap<>();
    private final RunModel model;
    private final Map<Path, EventReader> followed = new LinkedHashMap<>();
    private final Map<Path, Long> sizes = new HashMap<>();
    private final Map<Object, LongSummaryStatistics> timesByInput = new HashMap<>();
    /** Followed files with histograms that are not named like one. */
    private final Set<Path> othersLatencyFiles = new HashSet<>();
    /** The unit of latency files that do not say it, or null. */
    public String unit;
    /** Where files are looked for, or null. */
    public Path folder;
    /** The names of those that count there; null: all. */
    private Set<String> own;
    /** Another source of events, or null. */
    public InputStream stdin;
    /** This is true if the run shows only a cluster that any account on this machine could query too. */
    public volatile boolean isPublic;

    private long damagedLines;
    private long foreignLines;
    private String firstDamage = "";
    private Map<String, Object> cluster;
    private Instant clusterExpiry = Instant.MAX;
    private long clusterUpdates;
    private long latencyBytes;
    private long latencyReadAt;

    /** The verdict file as it was before the latest events were read, so that it is never ahead of them. */
    private Optional<VerdictFile> followedVerdict = Optional.empty();

    public ReportRun(String name) {
        this(name, new RunModel(GroupEvents.Detail.STALLS));
    }

    private ReportRun(String name, RunModel model) {
        this.name = name;
        this.model = model;
    }

    /** Returns the run that a folder holds, its files not listed yet. */
    public static ReportRun ofFolder(Path folder) {
        return of(folder, new RunModel(GroupEvents.Detail.STALLS));
    }

    /**
     * Returns the same of a run that has just ended: whoever has to say something of it asks this one. It reads the
     * lab's own files, since its folder may have others.
     */
    public static ReportRun ofEnded(Path folder) {
        ReportRun run = of(folder, new RunModel(GroupEvents.Detail.EVERY_RECORD));
        run.own = Set.of("events.jsonl", "perf.hlog");
        return run;
    }

    private static ReportRun of(Path folder, RunModel model) {
        String name = folder.toAbsolutePath().normalize().getFileName().toString();
        ReportRun run = new ReportRun(name, model);
        run.folder = folder;
        return run;
    }

    public synchronized long events() {
        return model.events;
    }

    public synchronized PageData.Damage damage() {
        return new PageData.Damage(damagedLines, firstDamage);
    }

    /** Returns how many lines are JSON, but no event, such as a ledger's. */
    public synchronized long foreignLines() {
        return foreignLines;
    }

    public boolean isEmpty() {
        return events() == 0 && latency.isEmpty();
    }

    /** Returns a number that changes with whatever is new. */
    synchronized long version() {
        long verdictFiles = followedVerdict.isPresent() ? 1 : 0;
        long input = model.events + damagedLines + foreignLines + latencyBytes + clusterUpdates + verdictFiles;

        // A run can also end without new input, when its next step doesn't start in time.
        boolean hasEnded = RunProgress.ofFollowedRun(model, followedVerdict) == RunProgress.ENDED;
        return 4 * input + (hasEnded ? 2 : 0) + (hasClusterExpired() ? 1 : 0);
    }

    private boolean hasClusterExpired() {
        return cluster != null && Instant.now().isAfter(clusterExpiry);
    }

    /** Sets the number of steps that the lab plans to run, which the dashboard shows next to the current step. */
    public synchronized void planSteps(int count) {
        model.plannedSteps = count;
    }

    /** Returns the language of its steps, which is English where nothing says so. */
    synchronized String language() {
        return model.language;
    }

    /** Returns what the faults of a run cost that has ended. */
    public synchronized OutageFindings outages() {
        return model.analysis().findings;
    }

    /** Returns the same with the faults of consumers, as the page has them, in the order of time. */
    public synchronized List<Incident> incidents() throws IOException {
        return Incidents.of(model, RunProgress.ENDED, ReportTranslator.of(model.language));
    }

    /** Returns how many records were acknowledged when. */
    public synchronized AckRate rate() {
        return model.acks.rate();
    }

    /** Lets another page replace the lab's, if it recognizes the events. Call this before any event is read. */
    public synchronized void offer(OwnPage page) {
        model.ownPage = Optional.of(page);
    }

    synchronized Optional<OwnPage> ownPage() {
        return model.ownPage.filter(OwnPage::isPresent);
    }

    synchronized OptionalLong firstFaultUs() {
        return model.timeline.nodeFaults().stream().mapToLong(InjectedFault::at).findFirst();
    }

    /** Sets the time that the page shows as second 0. If it is empty, that is the start of the run. */
    synchronized void alignAt(OptionalLong timeUs) {
        model.alignedAtUs = timeUs;
    }

    synchronized PageData.OnPage forPage(ReportTranslator words) {
        return forPage(readVerdictFile(), RunProgress.ENDED, words);
    }

    synchronized PageData.OnPage forLivePage(ReportTranslator words) {
        return forPage(followedVerdict, RunProgress.ofFollowedRun(model, followedVerdict), words);
    }

    private PageData.OnPage forPage(Optional<VerdictFile> verdictFile, RunProgress progress, ReportTranslator words) {
        Map<String, Object> state = cluster;
        if (hasClusterExpired()) {
            state = new LinkedHashMap<>(cluster);
            state.put("expired", true);
        }

        PageData.Source source = new PageData.Source(name, notes, damage(), latency, state, verdictFile, progress);
        return new PageData(model, source, words).make();
    }

    private Optional<VerdictFile> readVerdictFile() {
        return folder == null ? Optional.empty() : VerdictFile.read(folder);
    }

    /** Adds something that the reader of the page has to know about the files. */
    public void note(String key, Object... parts) {
        notes.add(ReportTranslator.Text.of(key, parts));
    }

    /** Tells the user which input was skipped. */
    public void warn(Notices notices) {
        PageData.Damage damage = damage();
        if (damage.lines() > 0) {
            String lines = Quantity.plain(damage.lines(), "damaged line");
            notices.say("Skipped %s in %s (first error: %s).", lines, name, damage.first());
        }
        notes.forEach(note -> notices.say("%s: %s", name, note));
    }

    // ---- Reading ----

    /** Lists the folder's event files and latency files; a ledger is neither. */
    public void list() throws IOException {
        if (!Files.isDirectory(folder)) return;
        try (Stream<Path> all = Files.list(folder)) {
            all.sorted()
                    .filter(ReportRun::isEventsOrLatency)
                    .filter(file -> own == null || own.contains("" + file.getFileName()))
                    .forEach(this::listIfRegular);
        }
    }

    /** The folder may come from somebody else: a link in it could lead to any file of this user, a pipe never ends. */
    private void listIfRegular(Path file) {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            files.add(file);
        } else {
            files.remove(file);
            note("note.not-a-file", Cli.printable(file.getFileName()));
        }
    }

    private static boolean isEventsOrLatency(Path file) {
        String name = file.getFileName().toString();
        return name.matches(".*\\.(jsonl|hlog)(\\.gz)?") && !name.contains("ledger") && !name.equals("history.jsonl");
    }

    private static boolean isLatencyFile(Path file) {
        return file.toString().matches(".*\\.hlog(\\.gz)?");
    }

    /** Reads everything once. */
    public void readAll() throws IOException {
        if (stdin != null) readStdin();
        for (Path file : files) {
            try (BufferedInputStream in = new BufferedInputStream(TextFile.open(file.toFile()))) {
                if (isLatencyFile(file) || LatencyFile.begins(in)) {
                    latencyFiles.add(file);
                } else {
                    readAll(file, in);
                }
            } catch (IOException e) {
                throw new Cli.Exit(2, "Can't read " + file + ": " + TextFile.describeError(e) + ".");
            }
        }
        if (folder == null) {
            requireOneRun();
        }
        readLatencies();
    }

    public void readStdin() throws IOException {
        readAll(stdin, TextFile.decode(stdin));
    }

    private void readAll(Object input, InputStream in) throws IOException {
        EventReader reader = reader(input);
        reader.readAll(in);
        synchronized (this) {
            if (reader.hasUnfinishedLine()) {
                model.evidence.add(Doubt.UNFINISHED_LINE);
            }
        }
    }

    /** Files whose events are far apart come from different runs, whose common chart would show neither. */
    private synchronized void requireOneRun() {
        long endUs = Long.MAX_VALUE;
        for (LongSummaryStatistics times : timesByInput.values().stream()
                .sorted(Comparator.comparingLong(LongSummaryStatistics::getMin))
                .toList()) {
            boolean isFirst = endUs == Long.MAX_VALUE;
            long hours = isFirst ? 0 : MICROSECONDS.toHours(times.getMin() - endUs);
            Cli.require(
                    hours < MIN_HOURS_BETWEEN_RUNS,
                    "The files seem to come from different runs, because " + hours
                            + " hours lie between them. To compare"
                            + " the runs, pass a directory for each. To show them as one run, join the files.");
            endUs = isFirst ? times.getMax() : Math.max(endUs, times.getMax());
        }
    }

    /** Reads what the files have more than the last time. */
    public void readNew() throws IOException {
        Optional<VerdictFile> verdictFile = readVerdictFile();
        try {
            followFiles();
        } finally {
            synchronized (this) {
                followedVerdict = verdictFile;
            }
        }
    }

    private void followFiles() throws IOException {
        if (folder != null) list();
        long bytes = 0;
        latencyFiles.clear();
        for (Path file : files) {
            if (!Files.exists(file)) continue;
            if (isLatencyFile(file) || othersLatencyFiles.contains(file)) {
                latencyFiles.add(file);
                bytes += Files.size(file);
            } else {
                follow(file);
            }
        }
        long now = System.nanoTime();
        if (bytes != latencyBytes && now - latencyReadAt > LATENCY_INTERVAL_NANOS) {
            latencyBytes = bytes;
            latencyReadAt = now;
            readLatencies();
        }
    }

    /** Reads a file from where it ended the last time, or anew when it has become shorter. */
    private void follow(Path file) throws IOException {
        long size = Files.size(file);
        long before = Objects.requireNonNullElse(sizes.put(file, size), 0L);
        if (size == before) return; // a packed file is read from its beginning to get to the rest
        if (size < before) followed.remove(file);
        EventReader reader = followed.computeIfAbsent(file, this::reader);
        try (BufferedInputStream in = new BufferedInputStream(TextFile.open(file.toFile()))) {
            if (before == 0 && LatencyFile.begins(in)) {
                othersLatencyFiles.add(file);
                return;
            }
            in.skipNBytes(reader.position());
            reader.readAvailable(in);
        } catch (Cli.Exit refusal) {
            throw new IOException(refusal.getMessage(), refusal);
        }
    }

    private synchronized void readLatencies() {
        latency.clear();
        latencyFiles.forEach(this::readLatencies);
    }

    private void readLatencies(Path file) {
        String fileName = Cli.printable(file.getFileName());
        LatencyFile latencies;
        try {
            latencies = LatencyFile.read(file, unit);
        } catch (IOException e) {
            note("note.damaged-file", fileName);
            return;
        }
        if (latencies.state() == LatencyFile.State.NO_UNIT) {
            note("note.no-unit", fileName);
        } else if (latencies.state() != LatencyFile.State.WHOLE) {
            note("note.damaged-file", fileName);
        }
        latencies.remark().ifPresent(remark -> note("note.about-file", fileName, remark));
        latencies
                .byTag()
                .forEach((tag, histogram) -> latency.computeIfAbsent(Event.shortened(tag), t -> new Histogram(3))
                        .add(histogram));
    }

    // ---- Events ----

    private EventReader reader(Object input) {
        return new EventReader(event -> event(input, event), this::damaged);
    }

    private synchronized void event(Object input, Event event) {
        if (event.has("ts") && event.has("type")) {
            if (model.ownPage.isEmpty() && event.type().equals("crash-test-verdict")) {
                note("note.crash-test");
            }
            model.accept(input, event);
            timesByInput
                    .computeIfAbsent(input, _ -> new LongSummaryStatistics())
                    .accept(event.time());
        } else {
            foreignLines++;
        }
    }

    private synchronized void damaged(EventReader.Damage damage) {
        model.evidence.add(Doubt.DAMAGED_LINES);
        if (damagedLines++ == 0) firstDamage = damage.fault();
    }

    /** Takes an event that a script in this JVM emits. */
    @Override
    public void accept(Map<String, Object> event) {
        try {
            event(this, new Event(event));
        } catch (RuntimeException e) {
            // One bad event must not end the watcher that emitted it.
            damaged(new EventReader.Damage(1, e.getMessage()));
        }
    }

    /**
     * Takes the state of the live cluster; time goes on with it, whether there are events or not.
     *
     * @param state null: nobody watches it any more
     */
    public void cluster(Map<String, Object> state) {
        cluster(state, Instant.MAX);
    }

    /** Takes a state that the page marks as out of date unless another one replaces it before the expiry. */
    synchronized void cluster(Map<String, Object> state, Instant expiry) {
        cluster = state;
        clusterExpiry = expiry;
        clusterUpdates++;
        if (state != null) model.include(Math.max(model.to, System.currentTimeMillis() * 1000));
    }

    /** Removes deleted topics from the timeline. A topic returns if it gets a leader again. */
    synchronized void hideTopics(Set<String> deleted) {
        model.partitions.hide(deleted, System.currentTimeMillis() * 1000);
        clusterUpdates++;
    }
}
