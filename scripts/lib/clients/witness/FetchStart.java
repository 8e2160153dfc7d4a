package scripts.lib.clients.witness;

/** How a fetch offset relates to the earlier fetches of the partition on the same connection. */
enum FetchStart {
    FIRST,

    /** The first fetch, while another open connection with this client ID has read the partition from this broker. */
    BESIDE_ANOTHER,

    /** The offset is beyond everything that the connection has requested or received. */
    JUMP,

    /** The consumer continues to read, or goes back. */
    CONTINUED;

    boolean isFirst() {
        return this == FIRST || this == BESIDE_ANOTHER;
    }
}
