package scripts.lib.core.cli;

/** Receives a script's events. The fields come from a record or a map. */
public interface EventSink {
    void emit(String type, Object fields);
}
