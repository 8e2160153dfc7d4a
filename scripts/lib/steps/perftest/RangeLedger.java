package scripts.lib.steps.perftest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.BufferedWriter;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import scripts.lib.core.cli.Output;
import scripts.lib.core.kafka.Acks;
import scripts.lib.core.os.EarlierResult;

/**
 * Stores the ranges of acknowledged offsets for check-delivery (see docs/reference/file-formats.md). It doesn't
 * track which record has which offset, so a record costs little more than a comparison.
 */
public final class RangeLedger {
    public static final String BEGINNING = "{\"ranges\":";
    private static final int FORMAT_VERSION = 1;
    private static final int MAX_CHECKPOINT_RANGES = 10_000;

    private final Path file;
    private final String topic;
    private final Map<String, Object> header;
    private final boolean isTransactional;
    private final List<Part> parts = new ArrayList<>();

    /** These ranges neither overlap nor adjoin. */
    private final NavigableSet<Range> acknowledged =
            new TreeSet<>(Comparator.<Range>comparingInt(r -> r.partition).thenComparingLong(r -> r.first));

    /** If an offset is acknowledged twice, the log was truncated in between, and the first record is lost. */
    private final List<Range> twice = new ArrayList<>();

    public record End(long failed, long unresolved, long untilMs) {}

    /** The topic's ID reveals whether the topic has been recreated. It is null if it is unknown. */
    public RangeLedger(Path file, long runId, String topic, String topicId, Properties producer) {
        this.file = file;
        this.topic = topic;
        isTransactional = producer.containsKey("transactional.id");
        header = Output.ordered("ranges", FORMAT_VERSION, "run", Long.toHexString(runId), "topics", List.of(topic));
        String acks = Acks.nameOf(producer.getOrDefault("acks", "all").toString());
        header.putAll(Output.ordered("acks", acks, "transactional", isTransactional));
        header.putAll(Output.ordered("topicId", topicId, "ts", Output.timestamp(Instant.now())));
    }

    public Part part() {
        Part part = new Part();
        parts.add(part);
        return part;
    }

    void collect() {
        parts.forEach(part -> part.take().forEach(this::add));
    }

    /** Adds a range, joined with those that it overlaps or adjoins. */
    private void add(Range range) {
        Range near = acknowledged.floor(new Range(range.partition, range.last + 1, 0));
        while (near != null && near.partition == range.partition && near.last >= range.first - 1) {
            long first = Math.max(range.first, near.first);
            long last = Math.min(range.last, near.last);
            if (first <= last) {
                twice.add(new Range(range.partition, first, last));
            }

            acknowledged.remove(near);
            range.first = Math.min(range.first, near.first);
            range.last = Math.max(range.last, near.last);
            near = acknowledged.floor(new Range(range.partition, range.last + 1, 0));
        }
        acknowledged.add(range);
    }

    /** Writes the header, unless the file is a pipe, and returns the ledger that had this name before. */
    Optional<EarlierResult> start() {
        return isRewritable() ? write(Optional.empty()) : Optional.empty();
    }

    private boolean isRewritable() {
        return Files.isRegularFile(file) || !Files.exists(file);
    }

    /** Writes an unfinished ledger, unless that would take long or the file is a pipe. */
    public void checkpoint() {
        collect();
        if (isRewritable() && acknowledged.size() <= MAX_CHECKPOINT_RANGES) {
            write(Optional.empty());
        }
    }

    public void finish(End end) {
        collect();
        var line =
                Output.ordered("end", true, "acknowledged", count(acknowledged) + count(twice), "twice", count(twice));
        line.putAll(Output.ordered("failed", end.failed, "unresolved", end.unresolved, "untilMs", end.untilMs));
        line.put("ts", Output.timestamp(Instant.now()));
        write(Optional.of(line));
    }

    private Optional<EarlierResult> write(Optional<Map<String, Object>> lastLine) {
        List<Range> all = new ArrayList<>(acknowledged);
        all.addAll(twice);
        return ResultFiles.write("--ledger", file, Optional.of("\"run\":\"" + header.get("run") + "\""), stream -> {
            // The stream is closed separately, because a writer leaves it open if it can't flush.
            try (stream;
                    Writer out = new BufferedWriter(new OutputStreamWriter(stream, UTF_8))) {
                out.write(JSON.std.asString(header) + "\n");
                for (Range range : all) {
                    Map<String, Object> line = Output.ordered("topic", topic, "partition", range.partition);
                    line.putAll(Output.ordered("first", range.first, "last", range.last, "count", range.count()));
                    out.write(JSON.std.asString(line) + "\n");
                }
                if (lastLine.isPresent()) {
                    out.write(JSON.std.asString(lastLine.get()) + "\n");
                }
            }
        });
    }

    private static long count(Collection<Range> ranges) {
        return ranges.stream().mapToLong(Range::count).sum();
    }

    private static final class Range {
        private final int partition;
        private long first;
        private long last;

        Range(int partition, long first, long last) {
            this.partition = partition;
            this.first = first;
            this.last = last;
        }

        long count() {
            return last - first + 1;
        }
    }

    /** Collects one producer's acknowledgements. In a transaction, they count only after the commit. */
    public final class Part {
        private final List<Range> uncommitted = new ArrayList<>();
        private final List<Range> committed = new ArrayList<>();

        /** The next offset of a partition usually continues that partition's range in this array. */
        private Range[] open = {};

        public synchronized void acknowledged(int partition, long offset) {
            if (partition >= open.length) {
                open = Arrays.copyOf(open, 2 * partition + 1);
            }
            if (open[partition] == null || open[partition].last + 1 != offset) {
                open[partition] = new Range(partition, offset, offset);
                uncommitted.add(open[partition]);
            }
            open[partition].last = offset;
        }

        public synchronized void committed() {
            committed.addAll(uncommitted);
            uncommitted.clear();
            Arrays.fill(open, null);
        }

        private synchronized List<Range> take() {
            if (!isTransactional) {
                committed();
            }
            List<Range> taken = List.copyOf(committed);
            committed.clear();
            return taken;
        }
    }
}
