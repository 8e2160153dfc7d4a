package scripts.crashtest.app;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** What the application's requests to Kafka have shown so far. Its methods are thread-safe. */
public interface Traffic {
    /** Returns true if the application commits offsets of the first input topic to Kafka. */
    boolean commitsOffsets();

    boolean commitsOffsetsOfAll(List<String> topics);

    boolean commitsInTransactions();

    /** Returns true once two commits are far enough apart to show the commit interval. */
    boolean hasCommittedRepeatedly();

    /** Returns the group that reads the input, if the application has one. */
    Optional<String> group();

    boolean hasJoinedGroup();

    /** Returns true if the application has asked for a group's offsets, or has committed some. */
    boolean usesGroupOffsets();

    boolean usesShareGroup();

    Duration sessionTimeout();

    /** Returns true once the session of a dead or paused instance couldn't be ended early. */
    boolean hasLingeringSession();

    /** Returns 0 unless a dead instance may leave a transaction open. */
    Duration transactionTimeout();

    /** Counts the input records in all fetch responses, including the repeated ones. */
    long deliveredRecords();

    SortedSet<String> writtenTopics();

    boolean hasWrittenSince(long nanoTime);

    /** Concerns only the writes to the output topics. */
    boolean writesWithoutAllAcks();
}
