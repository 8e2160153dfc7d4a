package scripts.lib.experiments.drill;

import java.util.Map;
import java.util.Optional;
import scripts.lib.experiments.drill.ShippedFile.Kind;
import scripts.lib.experiments.engine.LabJournal;

/** A setting of Kafka that decides how long a phase of a stall takes, or when a producer gives up. */
public enum GoverningSetting {
    QUORUM_FETCH(Kind.BROKER, "controller.quorum.fetch.timeout.ms", 2_000),
    BROKER_SESSION(Kind.BROKER, "broker.session.timeout.ms", 9_000),
    REPLICA_LAG(Kind.BROKER, "replica.lag.time.max.ms", 30_000),
    PRODUCER_REQUEST(Kind.PRODUCER, "request.timeout.ms", 30_000),
    CONSUMER_REQUEST(Kind.CONSUMER, "request.timeout.ms", 30_000),
    PRODUCER_CONNECTION(Kind.PRODUCER, "socket.connection.setup.timeout.ms", 10_000),
    CONSUMER_CONNECTION(Kind.CONSUMER, "socket.connection.setup.timeout.ms", 10_000),
    DELIVERY(Kind.PRODUCER, "delivery.timeout.ms", 120_000),
    RETRIES(Kind.PRODUCER, "retries", Integer.MAX_VALUE),
    CONSUMER_SESSION(Kind.CONSUMER, "session.timeout.ms", 45_000);

    /** A wait can begin just before the cluster is ready, and a timeout can expire twice. */
    private static final int MAX_TIMEOUTS_PER_PHASE = 2;

    final Kind owner;
    public final String key;
    final long defaultMs;

    GoverningSetting(Kind owner, String key, long defaultMs) {
        this.owner = owner;
        this.key = key;
        this.defaultMs = defaultMs;
    }

    /** The value is unknown on an external cluster, in the user's program, and if the nodes disagree. */
    Optional<Long> valueIn(LabJournal run) {
        Optional<Map<String, String>> settings = switch (owner) {
            case BROKER ->
                run.controllerSettings
                        .filter(_ -> isOfControllers())
                        .or(() -> Optional.of(run.brokerSettings).filter(known -> !known.isEmpty()));
            case PRODUCER -> run.clientSettings.producer();
            case CONSUMER -> run.clientSettings.consumers();
        };
        return settings.map(known -> known.getOrDefault(key, String.valueOf(defaultMs)))
                .filter(value -> value.matches("\\d{1,18}"))
                .map(Long::valueOf);
    }

    /** Returns false if the timeout is known to be too short to explain the phase. */
    boolean canExplain(double phaseMs, LabJournal run) {
        return valueIn(run).map(ms -> phaseMs <= MAX_TIMEOUTS_PER_PHASE * ms).orElse(true);
    }

    /** Returns false if the timeout is known to be too long. It may have begun to run before the phase. */
    boolean couldExpireIn(double phaseMs, LabJournal run) {
        return valueIn(run).map(ms -> 2 * phaseMs >= ms).orElse(true);
    }

    private boolean isOfControllers() {
        return this == QUORUM_FETCH || this == BROKER_SESSION;
    }

    String withValue(LabJournal run) {
        return valueIn(run)
                .map(ms -> key + "=" + ms)
                .orElseGet(() -> run.text("slo.value-unknown", key, String.valueOf(defaultMs)));
    }

    private String describeFile(LabJournal run) {
        if (!isOfControllers()) {
            return run.text("slo.file.brokers");
        }
        return run.text(run.controllerSettings.isPresent() ? "slo.file.dedicated" : "slo.file.controllers");
    }

    String describe(LabJournal run) {
        String setting = withValue(run);
        return switch (owner) {
            case BROKER -> run.text("slo.setting.nodes", setting) + " " + describeFile(run);
            case PRODUCER -> run.text("slo.setting.producer", setting);
            case CONSUMER -> run.text("slo.setting.consumers", setting);
        };
    }
}
