package scripts.crashtest.checks;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.lib.checks.verdict.Quantity;

/** Reports commits that never came. That doesn't fail, because an application may commit only every N records. */
final class CommitCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        if (!history.has(Entry.CommitOverdue.class) || !history.isComplete()) {
            return List.of();
        }

        Map<String, Long> committed =
                new HashMap<>(history.last(Entry.PeriodEnd.class).orElseThrow().committed());
        history.replay(
                Entry.Commit.class,
                (commit, period) ->
                        commit.offsets().forEach((partition, offset) -> committed.merge(partition, offset, Math::max)));
        long count = IntStream.range(0, history.drainedInputs())
                .filter(index -> history.inputs.isAcknowledged(index) && !history.inputs.isCommitted(index, committed))
                .count();
        String text = "The application never committed " + Quantity.of(count, "record") + ".";
        return count == 0 ? List.of() : List.of(new Finding.Caveat(text));
    }
}
