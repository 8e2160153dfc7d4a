package scripts.crashtest.faults.eachcall;

import java.util.Locale;
import java.util.Optional;
import scripts.crashtest.history.EnumWords;

/** Why a cell of the table has no result. */
enum Gap {
    SAME_AS_PREVIOUS(false, "A retry would begin with the transaction's first statement, which covers this."),
    SAME_AS_CRASH(false, "A commit that never succeeds is the same as a crash before it."),
    SAME_AS_PAUSE(false, "The group itself rejects a commit after a rebalance, as in the column PAUSE."),
    KEEPS_ORDER(false, "Kafka's clients keep their requests in order."),
    ONE_AT_A_TIME(false, "The application began no other record while the call was held."),
    HELD_BACK(false, "The later records got no output until the held call was done."),
    NO_LONGER_FAILING(false, "The application had exited, or had done without the call, before the stop or rebalance."),
    NO_RESPONSE(false, "The call has no response."),
    NO_GROUP(false, "The application doesn't share its input through a consumer group."),
    ONE_INSTANCE(true, "This needs a second instance. Add --instances 2."),
    ONE_REQUEST(true, "With --keys, only one request is open at a time."),
    NO_SIGNALS(true, "Windows has no signals."),
    NO_ERROR(true, "crash-test has no temporary error for this protocol or this command."),
    NO_TAKEOVER(true, "No other instance handled the record during the pause."),
    GOT_THROUGH(true, "A retry reached the server before the fault was complete."),
    GAVE_UP(true, "The application gave up on the held call, which ended the hold."),
    SHARED_CONNECTION(true, "The later calls shared the held call's connection, so the proxy had to hold them too."),
    NOT_REACHED(true, "The application didn't make the call again."),
    FEW_RECORDS(true, "The input file had too few records."),
    ENDED_EARLY(true, "The run ended before this cell.");

    /** Is false if another cell covers this one, or if the fault can't happen to this application. */
    final boolean isUntested;

    final String reason;

    Gap(boolean isUntested, String reason) {
        this.isUntested = isUntested;
        this.reason = reason;
    }

    static Optional<Gap> named(String word) {
        return EnumWords.find(values(), word);
    }

    /** Returns the reason in a form that can follow "because". */
    String asClause() {
        String clause = reason.substring(0, reason.length() - 1);
        return this == NO_SIGNALS ? clause : clause.substring(0, 1).toLowerCase(Locale.ROOT) + clause.substring(1);
    }
}
