package scripts.lib.analysis.outage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.faults.timeline.InjectedFault;

/** Derives the producer's {@link Recovery} from the stalls that are attributed to a fault. */
final class WriteRecovery {
    private WriteRecovery() {}

    /** Returns the producer's recovery from all faults of one step. */
    static Recovery of(
            List<InjectedFault> step, Map<TopicPartition, SendTimes.Waits> waitsByPartition, OutageCauses causes) {
        List<Recovery> partitions = new ArrayList<>();
        waitsByPartition.forEach((partition, waits) -> step.stream()
                .flatMap(fault -> ofStalls(fault, causes.outageStalls(fault, partition, waits), causes).stream())
                .reduce(Recovery::later)
                .ifPresent(partitions::add));

        return Recovery.ofPartitions(partitions);
    }

    /** A further stall after the partition has resumed under its new leader delays only the last time. */
    private static Optional<Recovery> ofStalls(InjectedFault fault, List<SendTimes.Wait> stalls, OutageCauses causes) {
        if (stalls.isEmpty()) {
            return Optional.empty();
        }

        long resumedMicros = Recovery.endMicros(stalls.get(0));
        long lastMicros = resumedMicros;
        for (SendTimes.Wait stall : stalls) {
            lastMicros = Math.max(lastMicros, Recovery.endMicros(stall));
            if (!causes.startsAfterResuming(fault, stall)) {
                resumedMicros = lastMicros;
            }
        }
        return Optional.of(new Recovery(resumedMicros, lastMicros));
    }
}
