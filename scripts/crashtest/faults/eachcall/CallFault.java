package scripts.crashtest.faults.eachcall;

import java.util.Optional;
import scripts.crashtest.history.EnumWords;
import scripts.crashtest.story.TraceEvent;

/** What can go wrong at a call. These are the columns of the table, in the order in which they are tested. */
public enum CallFault {
    CRASH("a crash before", "crashed here"),
    ERROR("a temporary error at", "got an injected temporary error here"),
    LOST_RESPONSE("a lost response to", "done, but the response was lost here"),
    STOP("a stop during a lasting failure of", "began to fail here"),
    REBALANCE("a rebalance during a lasting failure of", "failed from here until a rebalance"),
    PAUSE("a pause until a takeover, just before", "paused here until the takeover"),
    OVERTAKEN("a later record that overtook", "held here while later records went ahead");

    /** Is followed by the name of a call. */
    final String subject;

    /** Stands beside the call in a story. */
    final String result;

    CallFault(String subject, String result) {
        this.subject = subject;
        this.result = result;
    }

    static Optional<CallFault> named(String word) {
        return EnumWords.find(values(), word);
    }

    /** Returns true if the fault has happened as named only if no retry reached the server before its end. */
    boolean blocksCall() {
        return this == CRASH || this == STOP || this == REBALANCE || this == OVERTAKEN;
    }

    TraceEvent.Outcome outcome() {
        return switch (this) {
            case CRASH -> TraceEvent.Outcome.DISCARDED;
            case ERROR, STOP, REBALANCE -> TraceEvent.Outcome.FAILED;
            case LOST_RESPONSE -> TraceEvent.Outcome.RESPONSE_LOST;
            case PAUSE, OVERTAKEN -> TraceEvent.Outcome.DELAYED;
        };
    }

    boolean movesPartitions() {
        return this == REBALANCE || this == PAUSE;
    }

    String heading() {
        return name().replace('_', ' ');
    }
}
