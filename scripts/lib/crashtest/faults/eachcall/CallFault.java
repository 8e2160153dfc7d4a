package scripts.lib.crashtest.faults.eachcall;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What can go wrong at a call. These are the columns of the table, in the order in which they are tested. */
public enum CallFault {
    CRASH("A crash before"),
    ERROR("A temporary error at"),
    LOST_RESPONSE("A lost response to"),
    STOP("A stop during the retries of"),
    REBALANCE("A rebalance during the retries of"),
    PAUSE("A pause until a takeover, just before"),
    OVERTAKEN("A later record that overtakes");

    /** Begins a sentence, and is followed by the name of a call. */
    final String subject;

    CallFault(String subject) {
        this.subject = subject;
    }

    static Optional<CallFault> named(String word) {
        return Stream.of(values()).filter(fault -> fault.word().equals(word)).findFirst();
    }

    /** Returns the name in scenarios and in JSON. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns true if the application sees its call fail. */
    boolean failsCall() {
        return this == ERROR || this == LOST_RESPONSE || this == STOP || this == REBALANCE;
    }

    boolean movesPartitions() {
        return this == REBALANCE || this == PAUSE;
    }

    String heading() {
        return name().replace('_', ' ');
    }
}
