package scripts.crashtest.faults.dependencies;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import scripts.crashtest.app.AppTimeouts;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.calls.Interceptor;
import scripts.crashtest.calls.Server;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Op;

/** Leaves one call without a response, while all other connections work. Only a timeout gets a client past that. */
public final class HungCall {
    /** These records show whether the application continues, even if the call came after its record's output. */
    private static final int LATER_RECORDS = 24;

    /** The application didn't get past the call by itself. */
    @Op("hung-call")
    public record Blocked(String call, long waitedMs, boolean exceedsMaxStall) implements Entry {}

    private HungCall() {}

    static void inject(Stage stage, Server server) throws Exception {
        int first = stage.progress.handledPrefix();
        CompletableFuture<String> hit = new CompletableFuture<>();
        Interceptor trap = call -> {
            boolean isTarget = call.target().equals(server.name()) && !stage.instances.isAnyStarting();
            return isTarget && hit.complete(stage.plan.secrets().hide(call.name()))
                    ? new Treatment.Hold(new CompletableFuture<>())
                    : Treatment.Plain.FORWARD;
        };

        try (Hook suspension = stage.excuses.suspendLimit();
                Hook hook = stage.calls.intercept(trap)) {
            if (stage.waits.withinWorkingTime(stage.timeouts.triggerTimeout(), hit::isDone)) {
                stage.feeder.feedBurst(LATER_RECORDS);
                awaitRecovery(stage, hit.join(), first);
            } else {
                stage.record(new Entry.Missed("the application made no further call to " + server.name()));
            }
        } finally {
            server.resetConnections();
        }
    }

    private static void awaitRecovery(Stage stage, String call, int first) throws Exception {
        InputProgress progress = stage.progress;
        boolean hasIds = progress.output.tracksIds();
        int end = progress.fed();
        Callable<Long> unfinished = () -> {
            stage.pollOutput();
            return IntStream.range(first, end)
                    .filter(index -> !progress.isHandled(index) || (hasIds && progress.awaitsOutput(index)))
                    .count();
        };

        RunPlan.Limits limits = stage.plan.limits();
        Duration limit = AppTimeouts.max(limits.maxStall().orElseGet(stage.timeouts::patience), limits.outputDelay())
                .plus(hasIds ? Duration.ZERO : stage.timeouts.commitDelay());
        for (long left = unfinished.call(); left > 0; left = unfinished.call()) {
            long before = left;
            if (!stage.waits.withinWorkingTime(limit, () -> unfinished.call() < before)) {
                boolean fails = limits.maxStall().isPresent() && !stage.excuses.isFaultToBlame();
                stage.record(new Blocked(call, limit.toMillis(), fails));
                return;
            }
        }
    }
}
