package scripts.lib.checks.replicas;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Node;
import scripts.lib.checks.verdict.Result;

/** Builds the verdict on one partition with three replicas. */
public final class PlantedReplicaVerdict {
    private PlantedReplicaVerdict() {}

    public static ReplicaVerdict of(Result result, long bytes) {
        List<ReplicaFinding.Kind> kinds = switch (result) {
            case PASS -> List.of();
            case INCOMPLETE -> List.of(ReplicaFinding.Kind.CATCHING_UP);
            case FAIL -> List.of(ReplicaFinding.Kind.HOLE);
        };
        var task = new ReplicaComparison.Task("t-0", 9, 1, Set.of(1, 2, 3));

        ReplicaVerdict verdict = new ReplicaVerdict();
        verdict.add(
                new ReplicaQuery.Partition(task, null, Collections.nCopies(3, Node.noNode()), false),
                kinds.stream()
                        .map(kind -> new ReplicaFinding("t-0", 2, kind, 7, "0.log"))
                        .toList(),
                bytes);
        return verdict;
    }
}
