package scripts.lib.checks.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import scripts.lib.checks.transactions.TransactionAnomaly;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;

/** A check that only collects the keys that it receives, so its result shows whether the read was complete. */
class KeyCollector extends LogCheck {
    final List<String> keys = new ArrayList<>();

    KeyCollector() {
        topic = PlantedPartition.TOPIC;
    }

    @Override
    public void record(ConsumerRecord<byte[], Long> record) {
        keys.add(new String(record.key(), UTF_8));
    }

    Result result() {
        return outcome(new Findings<TransactionAnomaly>(Set.of()), Set.of(), true)
                .result();
    }
}
