package scripts.crashtest.faults.eachcall;

import java.util.Optional;
import scripts.lib.core.util.Guarantee;

/** What became of the record in one cell. */
enum Fate {
    ONCE("ok", "stored once", ""),
    LOST("lost", "lost", "was lost"),
    PARTIAL("partial", "in one output only", "was left in only one of the outputs"),
    DUPLICATED("", "", "was repeated"),
    REORDERED("order", "out of order", "was put behind a later record of its key"),
    STALLED("stalled", "stalled", "was the last record before a stall"),
    DEAD_LETTER("dead", "dead-lettered", ""),
    NOT_ACCEPTED("refused", "not accepted", ""),
    UNKNOWN("?", "not traceable without IDs", ""),
    NOT_REACHED("", "not reached", ""),
    SKIPPED("", "skipped", "");

    /** Follows the record in a sentence, if this fate can fail a run. */
    final String effect;

    private final String shortText;
    private final String longText;

    Fate(String shortText, String longText, String effect) {
        this.shortText = shortText;
        this.longText = longText;
        this.effect = effect;
    }

    boolean hasResult() {
        return this != NOT_REACHED && this != SKIPPED;
    }

    boolean fails(Guarantee guarantee) {
        return this == DUPLICATED ? guarantee.forbidsDuplicates() : !effect.isEmpty();
    }

    String inCell(long copies) {
        return this == DUPLICATED ? times(copies) : shortText;
    }

    String inWords(long copies) {
        return this == DUPLICATED ? "stored " + times(copies) : longText;
    }

    private static String times(long copies) {
        return copies == 2 ? "twice" : copies + " times";
    }

    /** Explains a cell's text, unless it speaks for itself. */
    Optional<String> explanation() {
        return switch (this) {
            case PARTIAL -> Optional.of("PARTIAL: The record is in only one of the outputs.");
            case REORDERED -> Optional.of("ORDER: The record came after a later one of its key.");
            case DEAD_LETTER -> Optional.of("dead: The record went to a dead-letter topic.");
            case NOT_ACCEPTED -> Optional.of("refused: The request wasn't accepted, so its record needn't be stored.");
            case UNKNOWN ->
                Optional.of("?: The output doesn't show what became of the record, so only the whole table is judged.");
            default -> Optional.empty();
        };
    }
}
