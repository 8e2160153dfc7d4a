package scripts.lib.teaching.notebook;

import java.util.List;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;

/** Renders a notebook as Markdown with Mermaid charts, which Git hosts can display. */
public final class MarkdownNotebook {
    private MarkdownNotebook() {}

    public static String render(List<NotebookPart> parts) {
        return parts.stream().map(MarkdownNotebook::renderPart).collect(Collectors.joining("\n"));
    }

    private static String renderPart(NotebookPart part) {
        if (part instanceof NotebookPart.Command command) {
            return codeBlock("console", "$ " + Cli.printable(command.line()) + "\n" + command.printableOutput());
        }
        if (part instanceof NotebookPart.Drawing drawing) {
            return codeBlock("mermaid", drawing.chart().mermaid());
        }
        return ((NotebookPart.Prose) part).markdown() + "\n";
    }

    /** The fence is longer than any run of backticks in the text, so the text can't close the block. */
    private static String codeBlock(String language, String text) {
        String fence = "```";
        while (text.contains(fence)) {
            fence += "`";
        }
        return fence + language + "\n" + text + fence + "\n";
    }
}
