package scripts.lib.experiments.matrix;

/** What is chosen for a run: its field in the event. */
enum Setting {
    ACKS("acks"),
    MIN_ISR("minIsr"),
    IDEMPOTENT("idempotent"),
    /** Whether each replica flushes after each append (flush.messages=1). */
    FLUSHED("flushed"),
    /** Whether the cluster keeps eligible leader replicas (KIP-966), as it does by default. */
    ELR("elr"),
    MODE("mode"),
    PROTOCOL("protocol"),
    FAULT("fault"),
    /** The timeouts of the cluster: default, fast, or found where it was running. */
    TIMEOUTS("timeouts");

    final String field;

    Setting(String field) {
        this.field = field;
    }
}
