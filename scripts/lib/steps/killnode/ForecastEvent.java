package scripts.lib.steps.killnode;

import java.util.List;

/** The result of a dry run. */
public record ForecastEvent(
        String action,
        List<Integer> nodes,
        boolean refused,
        List<EffectFields> effects,
        List<PartitionFields> partitionFaults) {
    public record EffectFields(String kind, boolean harmful, String text) {}

    public record PartitionFields(String topic, int partition, String state) {}

    public static ForecastEvent of(String action, Plan plan) {
        var effects =
                plan.effects().stream().map(each -> new EffectFields(each.key(), each.isHarmful(), each.sentence()));
        var partitions = plan.effects().stream()
                .flatMap(effect -> effect.stopped().stream())
                .map(each -> new PartitionFields(
                        each.partition().topic(),
                        each.partition().partition(),
                        each.state().toString()));
        return new ForecastEvent(
                action, Target.ids(plan.nodes()), plan.isRefused(), effects.toList(), partitions.toList());
    }
}
