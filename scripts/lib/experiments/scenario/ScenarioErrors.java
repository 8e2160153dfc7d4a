package scripts.lib.experiments.scenario;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.model.ScenarioLine;

/** Collects the errors of a scenario file, so that the user can correct all of them at once. */
public final class ScenarioErrors {
    private static final int MAX_SHOWN = 20;

    /** A file with this many errors isn't a scenario. */
    private static final int MAX_COLLECTED = 1_000;

    private record Problem(int line, String message) {}

    private final String file;
    private final Set<Problem> problems = new LinkedHashSet<>();

    ScenarioErrors(String file) {
        this.file = file;
    }

    public void add(ScenarioAction action, String problem) {
        add(action.position().line(), problem);
    }

    void add(int line, String problem) {
        add(line, ScenarioLine.error(file, line, problem));
    }

    /** The message of the exception must already name the file. */
    void add(int line, Cli.Exit error) {
        problems.add(new Problem(line, error.getMessage()));
    }

    public void addAll(ScenarioErrors other) {
        problems.addAll(other.problems);
    }

    boolean areTooMany() {
        return problems.size() >= MAX_COLLECTED;
    }

    boolean isEmpty() {
        return problems.isEmpty();
    }

    /**
     * Throws {@link Cli.Exit} if there is a new error. Several errors are first printed, in the order of their lines.
     */
    void requireNone(Consumer<String> printer) {
        List<String> messages = problems.stream()
                .sorted(Comparator.comparingInt(Problem::line))
                .map(Problem::message)
                .toList();
        String unread = areTooMany() ? " The rest of the file wasn't read." : "";
        problems.clear();

        if (messages.size() == 1) {
            throw new Cli.Exit(Cli.USAGE, messages.get(0));
        }
        if (messages.size() > 1) {
            messages.stream().limit(MAX_SHOWN).forEach(printer);
            String shown = messages.size() > MAX_SHOWN ? " Only the first " + MAX_SHOWN + " are shown." : "";
            throw new Cli.Exit(Cli.USAGE, file + " has " + messages.size() + " errors." + shown + unread);
        }
    }
}
