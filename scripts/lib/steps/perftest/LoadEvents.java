package scripts.lib.steps.perftest;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.TimeoutException;
import scripts.lib.core.cli.Output;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.util.Phrases;

/** Also reports errors, and turns the intervals and the result into events. */
public abstract class LoadEvents extends LoadWarnings {
    final boolean hasWarmup;

    /** Tells concurrent load tests apart. */
    private String runId;

    private String clusterId;

    protected LoadEvents(Clients clients, Path commandConfig, LoadSettings.Pace pace, Consumer<String> messages) {
        super(clients, commandConfig, messages);
        hasWarmup = pace.warmup() > 0;
    }

    protected abstract void emit(String type, Map<String, Object> fields);

    @Override
    public void onStart(String runId) {
        this.runId = runId;
    }

    @Override
    public void onCluster(String id) {
        clusterId = id;
    }

    @Override
    public void onNewError(Exception error, Duration waited) {
        if (error instanceof TimeoutException) {
            double seconds = waited.toMillis() / 1e3;
            messages.accept(Phrases.fill("The first timeout occurred after a send had waited %.1f s.", seconds));
        } else {
            String type = error.getClass().getSimpleName();
            messages.accept(type + " occurred for the first time: " + error.getMessage());
        }
    }

    @Override
    public void onInterval(LoadSummary.Interval interval) throws InterruptedException {
        onRemainder(interval);
    }

    @Override
    public void onRemainder(LoadSummary.Interval interval) {
        Map<String, Object> fields = Formats.fields(interval.summary());
        if (hasWarmup) {
            fields.put("steady", interval.isSteady());
        }
        fields.putAll(Output.ordered(
                "run", runId, "ms", interval.summary().seconds() * 1e3, "recordsStalls", wantsCoverage()));
        fields.put("clusterId", clusterId);
        emit("perf-window", fields);
    }

    @Override
    public void onEnd(LoadResult result) {
        Map<String, Object> whole = Formats.fields(result.summary());
        whole.putAll(Output.ordered(
                "collections",
                result.pauses().count(),
                "collectionsMs",
                result.pauses().ms(),
                "clientSaturated",
                result.wasSaturated()));
        whole.put("run", runId);
        emit("perf-summary", whole);

        if (hasWarmup) {
            Map<String, Object> steady = Formats.fields(result.summary().steady());
            steady.put("steady", true);
            emit("perf-summary", steady);
        }
    }
}
