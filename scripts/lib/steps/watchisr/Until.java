package scripts.lib.steps.watchisr;

import java.util.Locale;
import java.util.function.Predicate;

/** The conditions of --until. Only no-quorum can hold while the metadata is frozen. */
public enum Until implements Predicate<Snapshot> {
    IN_SYNC,
    UNDER_REPLICATED,
    OFFLINE,
    NO_QUORUM;

    @Override
    public boolean test(Snapshot now) {
        return switch (this) {
            case IN_SYNC -> now.isInSync();
            case UNDER_REPLICATED -> now.alive() && now.total().underReplicated() > 0;
            case OFFLINE -> now.alive() && now.total().offline() > 0;
            case NO_QUORUM -> !now.alive();
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
