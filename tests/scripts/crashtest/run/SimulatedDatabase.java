package scripts.crashtest.run;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Calls;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.calls.Server;
import scripts.crashtest.calls.TrafficRule;
import scripts.crashtest.calls.Treatment;

/** A dependency that applies the rules of the real faults. */
final class SimulatedDatabase implements Server {
    /** The input records that the database knows. */
    final BitSet marks = new BitSet();

    private final Calls calls;
    private final List<TrafficRule> rules = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<Boolean>> openCalls = new CopyOnWriteArrayList<>();
    boolean isUsed;

    SimulatedDatabase(Calls calls) {
        this.calls = calls;
    }

    /** The result is false if the client gets an error. The call may have had its effect all the same. */
    CompletableFuture<Boolean> call(int instance, String label, String content, Runnable effect) {
        Call call = new Call(instance, name(), Optional.of(label), "", new Object(), content, List.of(), List.of());
        isUsed = true;
        Treatment treatment = isForwarded(call) ? calls.treat(call) : Treatment.Plain.DISCARD;
        if (treatment == Treatment.Plain.DISCARD || treatment instanceof Treatment.Fail) {
            calls.onResponse(call.connection(), "");
            return CompletableFuture.completedFuture(false);
        }

        CompletableFuture<Boolean> result = releaseOf(treatment).thenApply(released -> {
            effect.run();
            calls.onResponse(call.connection(), "");
            return !losesResponse(treatment) && rules.stream().noneMatch(rule -> rule.dropsResponse(call));
        });
        openCalls.add(result);
        openCalls.removeIf(CompletableFuture::isDone);
        return result;
    }

    private boolean isForwarded(Call call) {
        return rules.stream()
                .allMatch(rule -> rule.acceptsConnection() && rule.forwards(call) && !rule.discardsTraffic());
    }

    /** Applies the faults to a call that the service carries out itself. */
    Treatment treat(Call call) {
        isUsed = true;
        if (!isForwarded(call)) {
            return new Treatment.Fail(() -> Treatment.Plain.DISCARD);
        }
        return rules.stream().anyMatch(rule -> rule.dropsResponse(call))
                ? new Treatment.LoseResponse(() -> {})
                : calls.treat(call);
    }

    static boolean losesResponse(Treatment treatment) {
        if (treatment instanceof Treatment.LoseResponse lose) {
            lose.onLoss().run();
        }
        return treatment instanceof Treatment.LoseResponse;
    }

    static CompletableFuture<Void> releaseOf(Treatment treatment) {
        return treatment instanceof Treatment.Hold hold ? hold.release() : CompletableFuture.completedFuture(null);
    }

    @Override
    public String name() {
        return "db";
    }

    @Override
    public String address() {
        return "db:5432";
    }

    @Override
    public boolean isUsed() {
        return isUsed;
    }

    @Override
    public Hook apply(TrafficRule rule) {
        return Hook.add(rules, rule);
    }

    @Override
    public void resetConnections() {
        openCalls.forEach(call -> call.complete(false));
    }

    @Override
    public boolean isBusy(Duration time) {
        return isUsed;
    }

    @Override
    public boolean isDiscardingTraffic() {
        return rules.stream().anyMatch(TrafficRule::discardsTraffic);
    }

    @Override
    public boolean areAlike(Call first, Call second) {
        return first.kind().equals(second.kind());
    }
}
