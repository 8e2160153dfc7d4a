package scripts.lib.steps.resilientproducer;

import scripts.lib.core.cli.EventSink;
import scripts.lib.core.cli.OutputQueue;
import scripts.lib.core.writes.Coverage;

/** Turns a run into events. The sink should pass its writes to {@link #writeLater}, because they can block. */
public class SendEvents implements SendListener {
    private final SendSettings settings;
    private final EventSink sink;
    private final OutputQueue queue = new OutputQueue();

    /** Several runs may be given the same IDs, so the writer's name is always a new one. */
    private final String writer = SendSettings.Identity.newProducerId();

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
                    text,
                    writer);
            sink.emit("send-error", event);
        } else if (r.outcome() == Outcome.ACKNOWLEDGED) {
            var ack = new AckEvent(
                    r.seq(),
                    r.attempt(),
                    outcome,
                    topic,
                    r.partition(),
                    r.offset(),
                    r.latencyUs(),
                    r.producer(),
                    writer);
            sink.emit("ack", ack);
        }
    }

    @Override
    public void onCoverage(Coverage coverage, int partitions) {
        coverage.emit(new Coverage.Writer(writer, settings.topic(), partitions, null), sink);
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
            String producer,
            String writer) {}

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
            String message,
            String writer) {}
}
