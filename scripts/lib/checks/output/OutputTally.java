package scripts.lib.checks.output;

import java.util.Iterator;

/**
 * Accumulates an application's output. A run consists of periods, one for each fault, and the application drains its
 * input at the end of each. Implementations are thread-safe.
 */
public interface OutputTally {
    void add(String topic, AppRecord record);

    /** Replaces the previous result of --output-command. */
    void replaceSink(Iterator<String> lines);

    /** Attributes all changes since the previous call to the period with this number, which starts at 0. */
    void endPeriod(int period);

    /** Returns the number of output records. */
    long size();

    /** Returns true if the output is known to contain the input record with this index. */
    default boolean contains(int inputIndex) {
        return false;
    }
}
