package scripts.lib.teaching.notebook;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;

/**
 * Renders a notebook in Jupyter's nbformat 4.5. Each command becomes a code cell with its output, and each chart
 * becomes a PNG attachment. The result documents a finished run, unlike the executable {@code examples/lab.ipynb}.
 */
public final class JupyterNotebook {
    private static final int NBFORMAT_MAJOR = 4;
    private static final int NBFORMAT_MINOR = 5;

    private final List<EventFields> cells = new ArrayList<>();

    /** Consecutive paragraphs share one Markdown cell, until a heading or another kind of part follows. */
    private final List<String> pendingParagraphs = new ArrayList<>();

    private JupyterNotebook() {}

    public static String render(List<NotebookPart> parts) throws IOException {
        JupyterNotebook notebook = new JupyterNotebook();
        for (NotebookPart part : parts) {
            notebook.add(part);
        }
        notebook.flushParagraphs();
        return notebook.toJson();
    }

    private String toJson() throws IOException {
        EventFields kernel = new EventFields()
                .with("display_name", "Bash")
                .with("language", "bash")
                .with("name", "bash");
        EventFields language = new EventFields().with("name", "bash");
        EventFields document = new EventFields()
                .with("cells", cells)
                .with("metadata", new EventFields().with("kernelspec", kernel).with("language_info", language))
                .with("nbformat", NBFORMAT_MAJOR)
                .with("nbformat_minor", NBFORMAT_MINOR);

        JSON writer = JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT, JSON.Feature.WRITE_NULL_PROPERTIES);
        return writer.asString(document.asMap()) + "\n";
    }

    private void add(NotebookPart part) throws IOException {
        if (part instanceof NotebookPart.Prose prose) {
            if (prose.markdown().startsWith("#")) {
                flushParagraphs();
            }
            pendingParagraphs.add(prose.markdown());
            return;
        }

        flushParagraphs();
        if (part instanceof NotebookPart.Command command) {
            addCommand(command);
        } else if (part instanceof NotebookPart.Drawing drawing) {
            addChart(drawing.chart());
        }
    }

    private void flushParagraphs() {
        if (!pendingParagraphs.isEmpty()) {
            addCell("markdown", String.join("\n\n", pendingParagraphs));
        }
        pendingParagraphs.clear();
    }

    private void addCommand(NotebookPart.Command command) {
        EventFields stdout = new EventFields()
                .with("output_type", "stream")
                .with("name", "stdout")
                .with("text", command.printableOutput());
        addCell("code", Cli.printable(command.line()))
                .with("execution_count", null)
                .with("outputs", command.output().isEmpty() ? List.of() : List.of(stdout));
    }

    private void addChart(Chart chart) throws IOException {
        String base64 = Base64.getEncoder().encodeToString(chart.png());
        EventFields image = new EventFields().with("image/png", base64);
        addCell("markdown", "![](attachment:chart.png)")
                .with("attachments", new EventFields().with("chart.png", image));
    }

    private EventFields addCell(String type, String source) {
        EventFields cell = new EventFields()
                .with("id", "cell-" + (cells.size() + 1))
                .with("cell_type", type)
                .with("metadata", new EventFields())
                .with("source", source);
        cells.add(cell);
        return cell;
    }
}
