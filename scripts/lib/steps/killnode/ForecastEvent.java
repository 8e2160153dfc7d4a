package scripts.lib.steps.killnode;

import java.util.List;
import scripts.lib.core.forecast.Impact;

/** The result of a dry run. */
public record ForecastEvent(
        String action,
        List<Integer> nodes,
        boolean refused,
        List<EffectFields> effects,
        List<PartitionFields> partitionFaults) {
    public record EffectFields(String kind, boolean harmful, String text) {}

    public record PartitionFields(String topic, int partition, String state, boolean already) {}

    public static ForecastEvent of(String action, Plan plan) {
        var effects =
                plan.effects().stream().map(each -> new EffectFields(each.key(), each.isHarmful(), each.sentence()));
        var partitions = plan.impacts().stream()
                .map(each -> new PartitionFields(
                        each.partition().topic(),
                        each.partition().partition().partition(),
                        each.state().toString(),
                        each.kind() == Impact.Kind.ALREADY));
        return new ForecastEvent(
                action, Target.ids(plan.nodes()), plan.isRefused(), effects.toList(), partitions.toList());
    }
}
