package scripts.lib.core.cli;

/** Reads a node as people name it. */
public final class NodeName {
    /** Returns the id of a node that was typed as 1, kafka01, KAFKA1 or node1, and any other text as it is. */
    public static String id(String text) {
        return text.replaceFirst("(?i)^(kafka|node)?0*(?=\\d{1,9}$)", "");
    }
}
