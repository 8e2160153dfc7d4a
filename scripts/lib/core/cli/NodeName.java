package scripts.lib.core.cli;

/** Converts node names to node IDs. */
public final class NodeName {
    /** Returns the ID in a name such as 1, kafka01, KAFKA1 or node1. Any other text is returned unchanged. */
    public static String toId(String text) {
        return text.replaceFirst("(?i)^(kafka|node)?0*(?=\\d{1,9}$)", "");
    }
}
