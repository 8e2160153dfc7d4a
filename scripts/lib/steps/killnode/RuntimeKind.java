package scripts.lib.steps.killnode;

/** The ways in which the nodes can run. */
public enum RuntimeKind {
    AUTO,
    EMBEDDED,
    DOCKER,
    EXTERNAL
}
