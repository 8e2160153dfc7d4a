package scripts.lib.experiments.matrix;

import java.io.IOException;
import java.util.List;

/** The results in the output directory of a failover matrix. {@code toString()} must return the directory's path. */
public interface MatrixResults {
    List<?> runs();

    /** Returns the number of runs whose checks were incomplete. */
    int unfinished();

    /** Writes the result table to a Markdown file, and returns it as plain text of at most {@code width} columns. */
    String writeTable(int width) throws IOException;
}
