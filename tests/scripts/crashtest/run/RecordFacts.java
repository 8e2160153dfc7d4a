package scripts.crashtest.run;

import java.util.ArrayList;
import java.util.List;
import scripts.crashtest.calls.Treatment;

/** What really happened to one record, as the generated service noted it. None of this comes from a history. */
final class RecordFacts {
    /** The calls that took effect for good, once for each time. */
    final List<Blueprint.Operation> effects = new ArrayList<>();

    /** The effects that came before a later fault made Kafka deliver the record again. */
    final List<Blueprint.Operation> effectsBeforeLaterFault = new ArrayList<>();

    /** The first call for the record that the proxy didn't simply forward, and what it did instead. */
    Blueprint.Operation disturbedCall;

    Treatment disturbance;

    boolean hasRetriedDisturbedCall;

    int copies;
    int deadLetters;
    boolean isHeld;
    boolean wasOvertaken;
    boolean wasTakenOver;

    /** A retry in another form has reached the database. */
    boolean evadedFault;

    boolean wasCommittedEarly;
    boolean wasCommittedWhileFailing;
    boolean wasIgnored;
    boolean causedRestart;

    /** The service gave up on a held call. */
    boolean hasTimedOut;

    /** The service then stopped working, and a cell killed it before the supervisor noticed that. */
    boolean wasKilledAfterTimeout;

    /** The record was fetched again after a fault had hit a later one. */
    boolean isRevisited;

    /** A fault has hit the Kafka commit of a later record. */
    boolean precedesDisturbedCommit;

    /** Like {@link #isRevisited}, but a fault at a Kafka commit counts too. */
    boolean isFetchedAfterLaterFault;

    /** The record was in the batch of a later record when a fault hit that one. */
    boolean sharedLaterFault;

    boolean isRepeatedByDamage;

    /** The record was finished but not committed when its instance got SIGTERM. */
    boolean wasLeftAtStop;

    /** The same happened when its instance gave up its partitions. */
    boolean wasLeftAtRevoke;

    boolean isRepeatedForLackOfCommit;

    @Override
    public String toString() {
        return "disturbed at " + disturbedCall + ", effects " + effects + ", " + copies + " copies, " + deadLetters
                + " dead letters";
    }
}
