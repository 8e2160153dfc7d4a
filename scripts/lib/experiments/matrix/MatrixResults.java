package scripts.lib.experiments.matrix;

import java.io.IOException;
import java.util.List;

/** A folder with the runs of a matrix; its name is the folder's. */
public interface MatrixResults {
    List<?> runs();

    /** Returns how many of them were not checked to the end. */
    int unfinished();

    /** Writes the table as Markdown. Returns it as text of at most so many columns. */
    String writeTable(int width) throws IOException;
}
