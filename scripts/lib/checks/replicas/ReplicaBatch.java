package scripts.lib.checks.replicas;

/** A batch of records as a replica has it. @param epoch of the leader that appended it  @param place where it lies */
record ReplicaBatch(long first, long last, int epoch, long checksum, boolean isSound, String place) {
    /** Returns whether another replica has the same here; the checksum covers all but offset and epoch. */
    boolean isSame(ReplicaBatch other) {
        return first == other.first
                && last == other.last
                && epoch == other.epoch
                && checksum == other.checksum
                && isSound == other.isSound;
    }
}
