package scripts.lib.steps.resilientproducer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.USAGE;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import scripts.lib.core.cli.Output;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.util.ExitCodes.Exit;

/** Collects the ledger's lines in memory, for one thread to write. See docs/reference/file-formats.md. */
public final class LedgerWriter implements Closeable {
    /** The whole name is compared, because many logs begin with {"level":. */
    private static final String BEGINNING = "{\"ledger\":";

    private static final int FORMAT_VERSION = 2;

    private StringBuilder lines = new StringBuilder();
    private OutputStream out = OutputStream.nullOutputStream();
    private Path file;

    void addHeaders(List<Lane> lanes, SendSettings settings, SendSettings.EffectiveSettings effective, TopicStart start)
            throws IOException {
        for (Lane lane : lanes) {
            add(JSON.std
                    .composeString()
                    .startObject()
                    .put("ledger", FORMAT_VERSION)
                    .put("run", settings.identity().runId())
                    .put("producer", lane.id)
                    .put("topic", settings.topic())
                    .put("topicId", start.id())
                    .put("acks", effective.acks())
                    .put("idempotent", effective.isIdempotent())
                    .put("mode", settings.delivery().mode().toString())
                    .putObject("startOffsets", start.offsets())
                    .put("ts", Output.timestamp(Instant.now()))
                    .end()
                    .finish());
        }
    }

    /** Nearly every line is an acknowledged first attempt, which has a short form that is cheap to build. */
    void addResult(int by, SendResult result, long atUs) throws IOException {
        if (result.outcome() == Outcome.ACKNOWLEDGED && result.attempt() == 1) {
            add("{\"seq\":" + result.seq() + ",\"partition\":" + result.partition() + ",\"offset\":" + result.offset()
                    + ",\"at\":" + atUs + ",\"latencyUs\":" + result.latencyUs()
                    + (by == 1 ? "}" : ",\"by\":" + by + "}"));
            return;
        }

        Exception error = result.error();
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("seq", result.seq());
        line.put("attempt", result.attempt());
        line.put("outcome", result.outcome().label);
        line.put("partition", result.partition());
        line.put("offset", result.offsetOrNull());
        line.put("at", atUs);
        line.put("latencyUs", result.latencyUs());
        line.put("by", by);
        line.put("error", error == null ? null : error.getClass().getSimpleName() + ": " + error.getMessage());
        add(JSON.std.asString(line));
    }

    void addEnds(List<Lane> lanes) throws IOException {
        for (Lane lane : lanes) {
            var line = JSON.std.composeString().startObject().put("end", true);
            line.put("by", lane.number).put("sent", LongStream.of(lane.outcomes).sum());
            for (Outcome outcome : Outcome.values()) {
                line.put(outcome.label, lane.count(outcome));
            }
            add(line.put("ts", Output.timestamp(Instant.now())).end().finish());
        }
    }

    synchronized void add(String line) {
        lines.append(line).append('\n');
    }

    void write() {
        StringBuilder batch;
        synchronized (this) {
            batch = lines;
            lines = new StringBuilder(batch.length() * 5 / 4);
        }

        try {
            out.write(batch.toString().getBytes(UTF_8));
        } catch (IOException e) {
            throw new Exit(FAILED, Failures.notWritten("--ledger " + file, e));
        }
    }

    /** Returns the ledger that had this name before, if there was one. */
    Optional<EarlierResult> open(Path file, String runId) {
        this.file = file;
        try {
            if (Files.isSymbolicLink(file) && Files.isRegularFile(file)) {
                this.file = file.toRealPath();
            }
            if (!Files.exists(file) || Files.isRegularFile(file)) {
                return replaceFile(runId);
            }
            out = Files.newOutputStream(file);
            write();
            return Optional.empty();
        } catch (IOException e) {
            throw new Exit(USAGE, Failures.notWritten("--ledger " + file, e));
        }
    }

    /** The file gets its name only after its headers, so a killed producer leaves a readable ledger or none. */
    private Optional<EarlierResult> replaceFile(String runId) throws IOException {
        requireLedgerOrNothing();
        Path draft = Files.createFile(Path.of(file + ".new-" + runId));
        try {
            // Unlike a FileOutputStream, this stream lets Windows rename the file while it is open.
            out = Files.newOutputStream(draft);
            write();
            Optional<EarlierResult> earlier = EarlierResult.keep(file);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            return earlier;
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private void requireLedgerOrNothing() throws IOException {
        if (!Files.exists(file) || Files.size(file) == 0) {
            return;
        }

        try (InputStream in = Files.newInputStream(file)) {
            if (!new String(in.readNBytes(BEGINNING.length()), UTF_8).equals(BEGINNING)) {
                throw new IOException("the existing file isn't a producer ledger");
            }
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
