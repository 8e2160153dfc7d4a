package scripts.lib.teaching.notebook;

import java.util.List;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;

/** Writes a notebook as Git hosts show it: Markdown, with charts that they draw themselves. */
public final class MarkdownNotebook {
    private MarkdownNotebook() {}

    public static String text(List<NotebookPart> parts) {
        return parts.stream().map(MarkdownNotebook::text).collect(Collectors.joining("\n"));
    }

    private static String text(NotebookPart part) {
        if (part instanceof NotebookPart.Command command) {
            return fenced("console", "$ " + Cli.printable(command.line()) + "\n" + command.printed());
        }
        return part instanceof NotebookPart.Drawing drawing
                ? fenced("mermaid", drawing.chart().mermaid())
                : ((NotebookPart.Prose) part).markdown() + "\n";
    }

    /** Returns text within a fence that is longer than any it contains. */
    private static String fenced(String language, String text) {
        String fence = "```";
        while (text.contains(fence)) {
            fence += "`";
        }
        return fence + language + "\n" + text + fence + "\n";
    }
}
