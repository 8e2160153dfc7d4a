package scripts.lib.teaching.notebook;

import java.util.List;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;

/** A part of a run's notebook, which each form of it writes in its own way. */
public sealed interface NotebookPart {
    /** Paragraphs in Markdown. */
    record Prose(String markdown) implements NotebookPart {}

    /** A command as one types it, and the lines that it printed. */
    record Command(String line, List<String> output) implements NotebookPart {
        String printed() {
            return output.stream().map(text -> Cli.printable(text) + "\n").collect(Collectors.joining());
        }
    }

    record Drawing(Chart chart) implements NotebookPart {}
}
