package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.matrix.Measure.*;
import static scripts.lib.experiments.matrix.Setting.*;

import java.util.*;

/** What a matrix compares: the settings of its combinations, and what is measured in its runs. */
public enum MatrixKind {
    PRODUCERS(
            "matrix",
            Proof.CHECKED,
            List.of(ACKS, MIN_ISR, IDEMPOTENT, FLUSHED, ELR, FAULT, TIMEOUTS),
            List.of(LONGEST_GAP, ALL_SILENT, LOST, UNSEEN, ABSENT, LANDED, DUPLICATED, REORDERED, OTHER, ERRORS),
            ACKNOWLEDGED,
            SAID_LOST,
            FAILED),
    /** Here a run that was promised nothing is complete as well: its counts are. */
    CONSUMERS(
            "consumers",
            Proof.NOTHING_PROMISED,
            List.of(MODE, PROTOCOL, FAULT, TIMEOUTS),
            List.of(LONGEST_STALL, NOT_ALL_OWNED, SESSION, PROCESSED, SKIPPED, TWICE, OUTPUT_TWICE, OTHER),
            BEHIND);

    /** The name of its files, without what they end with. */
    final String file;
    /** What a complete run proves at least. */
    final Proof complete;

    final List<Setting> settings;
    final List<Measure> columns;
    /** Also those without a column, in the order of the event's fields. */
    final Set<Measure> measures;

    MatrixKind(String file, Proof complete, List<Setting> settings, List<Measure> columns, Measure... withoutColumn) {
        this.file = file;
        this.complete = complete;
        this.settings = settings;
        this.columns = columns;
        measures = EnumSet.copyOf(columns);
        measures.addAll(List.of(withoutColumn));
    }
}
