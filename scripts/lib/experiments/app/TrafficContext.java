package scripts.lib.experiments.app;

import java.util.function.Predicate;
import scripts.lib.checks.history.HistoryFile;
import scripts.lib.checks.output.OutputRecorder;
import scripts.lib.faults.dependency.Call;
import scripts.lib.faults.wire.WireFaults;

/**
 * What the observers of all instances' Kafka traffic share.
 *
 * @param callGate sees each write and each commit, and returns false to discard it
 */
record TrafficContext(
        AppSetup setup,
        AppTraffic traffic,
        WireFaults wireFaults,
        AppOffsets offsets,
        OutputRecorder output,
        HistoryFile history,
        Predicate<Call> callGate) {}
