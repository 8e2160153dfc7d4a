package scripts.lib.core.util;

import java.io.PrintWriter;

/** Receives the progress and the warnings of a task, which aren't a part of its result. */
public interface Notices {
    /** Without values, the text isn't treated as a format. */
    void say(String format, Object... values);

    /** Leaves out a warning that has already been given. */
    void sayOnce(String warning);

    /** Returns the stream of the notices, on which a task may draw a progress bar. */
    PrintWriter err();
}
