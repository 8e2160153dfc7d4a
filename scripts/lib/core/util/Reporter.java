package scripts.lib.core.util;

import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Receives the events and the result lines of a task, in addition to its notices. */
public interface Reporter extends Notices {
    /** Prints a sentence of the result, unless the result is wanted as events. */
    void print(String sentence);

    /** Returns true if stdout carries events, so that nothing else may be written to {@link #out}. */
    boolean isJson();

    PrintWriter out();

    /** Emits an event with alternating names and values. */
    void emit(String type, Object... pairs);

    /** Emits an event whose fields come from a record or a map. */
    void emit(String type, Object fields);

    /** Emits an event whose type follows from the record's name. */
    void emit(Record event);

    /** Emits an event on behalf of another command, whose engine this task has called. */
    void emitAs(String source, Record fields);

    /** Call this before a change that must not go unrecorded. */
    void requireWritableEvents();

    /** Lets a task that must not wait for a slow reader write its events on another thread. */
    void writeEventsWith(Executor executor);

    /** Passes each event to this observer before the other listeners get it. */
    void observeEvents(Consumer<Map<String, Object>> observer);

    /** Sends the notices to another stream, such as one that prints above a progress line. */
    void redirectNotices(PrintWriter stream);
}
