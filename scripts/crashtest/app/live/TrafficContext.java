package scripts.crashtest.app.live;

import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.output.OutputRecorder;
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
