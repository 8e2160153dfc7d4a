package scripts.lib.clients.group;

/** A member of a group, whatever it runs in. */
interface RunningMember {
    /** Has it commit what it processed, and leave the group. */
    void leave();

    /** See {@link GroupMember#rejoinAfterFirstAssignment()}. */
    void rejoinAfterFirstAssignment();

    boolean isAlive();

    /** Waits for its end. */
    void join(long timeoutMs) throws InterruptedException;
}
