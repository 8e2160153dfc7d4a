package scripts.lib.steps.resilientproducer;

import scripts.lib.core.cli.EventSink;
import scripts.lib.core.cli.OutputQueue;
import scripts.lib.core.observer.StallDiagnosis;

/** Turns a run into events. The sink should pass its writes to {@link #writeLater}, because they can block. */
public class SendEvents implements SendListener {
    private static final int MIN_STALL_RECORDS = 3;

    private final SendSettings settings;
    private final EventSink sink;
    private final OutputQueue queue = new OutputQueue();

    public SendEvents(SendSettings settings, EventSink sink) {
        this.settings = settings;
        this.sink = sink;
    }

    /** A write that fails ends the run. */
    public void writeLater(Runnable write) {
        queue.execute(write);
    }

    /** The schedule waits instead of the callbacks, because a blocked callback would distort the latencies. */
    @Override
    public boolean isKeepingUp() {
        return !queue.isFull();
    }

    @Override
    public void onStart(SendSettings.EffectiveSettings effective, String clusterId) {
        String id = settings.identity().producerId();
        sink.emit("producer", new ProducerEvent("start", id, settings.topic(), null, null, null, clusterId));
    }

    @Override
    public void onResult(SendResult r) {
        String topic = settings.topic();
        String outcome = r.outcome().label;
        if (r.error() != null) {
            String type = r.error().getClass().getSimpleName();
            String text = String.valueOf(r.error().getMessage());
            Long offset = r.offsetOrNull();
            var event = new SendErrorEvent(
                    r.seq(),
                    r.attempt(),
                    outcome,
                    topic,
                    r.partition(),
                    offset,
                    r.latencyUs(),
                    r.producer(),
                    type,
                    text);
            sink.emit("send-error", event);
        } else if (r.outcome() == Outcome.ACKNOWLEDGED) {
            var ack = new AckEvent(
                    r.seq(), r.attempt(), outcome, topic, r.partition(), r.offset(), r.latencyUs(), r.producer());
            sink.emit("ack", ack);
        }
    }

    /** The whole topic's gap includes the time between two records, so it must exceed what the schedule explains. */
    @Override
    public void onGap(Gaps.Gap gap, Stall.Phase phase) {
        long ms = gap.length().toMillis();
        boolean isScheduled = gap.partition() == Gaps.Gap.WHOLE_TOPIC
                && ms < MIN_STALL_RECORDS * 1000 / settings.pace().recordsPerSecond();
        if (ms >= StallDiagnosis.MIN_STALL_MS && !isScheduled) {
            String from = gap.from().toString();
            sink.emit("stall", new StallEvent(settings.topic(), gap.partition(), from, ms, phase == Stall.Phase.ENDED));
        }
    }

    @Override
    public boolean onProgress(long acknowledged) {
        return !queue.hasFailed();
    }

    @Override
    public void onEnd(SendSummary s) throws Exception {
        String id = settings.identity().producerId();
        sink.emit(
                "producer",
                new ProducerEvent("end", id, settings.topic(), s.acknowledged(), s.failed(), s.indeterminate(), null));

        queue.awaitWritten();
    }

    // These events use a subset of the fields of the records of the same names in scripts/lib/core/events.
    record ProducerEvent(
            String state,
            String producer,
            String topic,
            Long acknowledged,
            Long failed,
            Long indeterminate,
            String clusterId) {}

    record AckEvent(
            long seq,
            int attempt,
            String outcome,
            String topic,
            int partition,
            long offset,
            long latencyUs,
            String producer) {}

    record SendErrorEvent(
            long seq,
            int attempt,
            String outcome,
            String topic,
            int partition,
            Long offset,
            long latencyUs,
            String producer,
            String error,
            String message) {}

    record StallEvent(String topic, int partition, String from, long ms, boolean ended) {}
}
