package scripts.lib.crashtest.app.live;

import scripts.lib.crashtest.history.HistoryFile;
import scripts.lib.crashtest.output.OutputRecorder;
import scripts.lib.faults.wire.WireFaults;

/** What the observer of an instance's Kafka traffic needs. */
record TrafficContext(
        AppSetup setup,
        AppTraffic traffic,
        TopicRequests topics,
        WireFaults wireFaults,
        AppOffsets offsets,
        OutputRecorder output,
        HistoryFile history,
        KafkaGate gate) {}
