package scripts.lib.teaching.notebook;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;

/**
 * Writes a notebook for Jupyter, in its form 4.5: a cell for each command, with what it printed below, and the charts
 * as pictures. It records a run; docs/lab.ipynb is the one to run.
 */
public final class JupyterNotebook {
    private final List<EventFields> cells = new ArrayList<>();
    /** The paragraphs of the next cell of text. */
    private final List<String> prose = new ArrayList<>();

    private JupyterNotebook() {}

    public static String text(List<NotebookPart> parts) throws IOException {
        JupyterNotebook notebook = new JupyterNotebook();
        for (NotebookPart part : parts) {
            notebook.add(part);
        }
        notebook.endProse();
        EventFields kernel = new EventFields()
                .with("display_name", "Bash")
                .with("language", "bash")
                .with("name", "bash");
        EventFields language = new EventFields().with("name", "bash");
        EventFields file = new EventFields()
                .with("cells", notebook.cells)
                .with("metadata", new EventFields().with("kernelspec", kernel).with("language_info", language))
                .with("nbformat", 4)
                .with("nbformat_minor", 5);
        return JSON.std
                        .with(JSON.Feature.PRETTY_PRINT_OUTPUT, JSON.Feature.WRITE_NULL_PROPERTIES)
                        .asString(file.asMap())
                + "\n";
    }

    private void add(NotebookPart part) throws IOException {
        if (part instanceof NotebookPart.Prose said) {
            if (said.markdown().startsWith("#")) {
                endProse();
            }
            prose.add(said.markdown());
            return;
        }
        endProse();
        if (part instanceof NotebookPart.Command command) {
            command(command);
        } else if (part instanceof NotebookPart.Drawing drawing) {
            picture(drawing.chart());
        }
    }

    private void endProse() {
        if (!prose.isEmpty()) {
            cell("markdown", String.join("\n\n", prose));
        }
        prose.clear();
    }

    private EventFields cell(String kind, String source) {
        EventFields cell = new EventFields()
                .with("id", "cell-" + (cells.size() + 1))
                .with("cell_type", kind)
                .with("metadata", new EventFields())
                .with("source", source);
        cells.add(cell);
        return cell;
    }

    private void command(NotebookPart.Command command) {
        EventFields printed = new EventFields()
                .with("output_type", "stream")
                .with("name", "stdout")
                .with("text", command.printed());
        cell("code", Cli.printable(command.line()))
                .with("execution_count", null)
                .with("outputs", command.output().isEmpty() ? List.of() : List.of(printed));
    }

    private void picture(Chart chart) throws IOException {
        String png = Base64.getEncoder().encodeToString(chart.png());
        EventFields picture = new EventFields().with("image/png", png);
        cell("markdown", "![](attachment:chart.png)").with("attachments", new EventFields().with("chart.png", picture));
    }
}
