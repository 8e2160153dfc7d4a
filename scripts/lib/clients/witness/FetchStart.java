package scripts.lib.clients.witness;

/** How a fetch offset relates to the earlier fetches of the partition on the same connection. */
enum FetchStart {
    FIRST,

    /** The offset is beyond everything that the connection has requested or received. */
    JUMP,

    /** The consumer continues to read, or goes back. */
    CONTINUED
}
