package scripts.lib.steps.watchisr;

import java.util.Locale;
import java.util.function.Predicate;

/** The conditions of --until. */
public enum Until implements Predicate<Snapshot> {
    IN_SYNC,
    UNDER_REPLICATED,
    OFFLINE,
    NO_QUORUM;

    @Override
    public boolean test(Snapshot now) {
        return switch (this) {
            case IN_SYNC -> now.isInSync();
            case UNDER_REPLICATED -> now.total().underReplicated() > 0;
            case OFFLINE -> now.total().offline() > 0;
            case NO_QUORUM -> !now.alive();
        };
    }

    /** A wait lets Kafka fence a dead broker first, so that the user's next step finds new leaders and ISRs. */
    public boolean endsWait(Snapshot now) {
        return test(now) && (this == IN_SYNC || !now.isAwaitingFencing());
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
