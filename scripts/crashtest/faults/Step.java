package scripts.crashtest.faults;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A paragraph of a built-in scenario. It must not depend on any other.
 *
 * @param isOptional true if the step is left out when an input file is too small for the whole scenario
 */
public record Step(Optional<String> title, List<String> actions, boolean isOptional) {
    public static Step of(String... actions) {
        return new Step(Optional.empty(), List.of(actions), false);
    }

    public Step titled(String text) {
        return new Step(Optional.of(text), actions, isOptional);
    }

    public Step optionalIf(boolean condition) {
        return new Step(title, actions, condition);
    }

    public List<String> lines() {
        return Stream.concat(title.map("step "::concat).stream(), actions.stream())
                .toList();
    }
}
