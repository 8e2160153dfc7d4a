package scripts.crashtest.faults;

import java.util.Optional;
import scripts.crashtest.app.RunPlan;

/**
 * What the period without a fault has shown about the application.
 *
 * @param writesToKafka false if it writes only at its start, as a Kafka Connect worker with a sink does
 * @param writtenOutput the first output topic that it has written
 */
public record AppTraits(
        RunPlan plan,
        boolean writesToKafka,
        Optional<String> writtenOutput,
        boolean writesWithoutAllAcks,
        boolean usesRegistry,
        boolean commitsOffsets) {
    public static final String NO_INPUT_TOPIC = "the input isn't a Kafka topic";
    public static final String NO_WRITES = "the application wrote nothing to Kafka without a fault";

    /**
     * Returns the traits that lead to the most steps, because a scenario is validated before the application starts.
     */
    public static AppTraits possible(RunPlan plan) {
        boolean hasTopic = !plan.header().outputs().isEmpty();
        return new AppTraits(
                plan,
                true,
                Optional.empty(),
                hasTopic,
                plan.servers().registryProxy().isPresent(),
                true);
    }

    /** Returns why a fault on the writes must be skipped. */
    public Optional<String> whyWritesAreMissing() {
        return writesToKafka ? Optional.empty() : Optional.of(NO_WRITES);
    }

    /** Returns why a fault on the commits must be skipped. */
    public Optional<String> whyCommitsAreMissing() {
        return commitsOffsets ? Optional.empty() : Optional.of("the application commits no offsets for its input");
    }
}
