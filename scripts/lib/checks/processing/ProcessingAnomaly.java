package scripts.lib.checks.processing;

import java.util.*;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.events.EventFields;

/** What can be wrong with the processing of a record, in the order in which it is printed; docs/reference/checks.md. */
public enum ProcessingAnomaly implements Findings.Kind {
    SKIPPED("skipped", "skipped", "{record was|records were} skipped"),
    TWICE("processedTwice", "processed twice", "{record was|records were} processed twice"),
    COMMITTED_EARLY("committedEarly", "committed early", "{record was|records were} committed before being processed"),
    OUT_OF_ORDER("outOfOrder", "out of order", "{record was|records were} processed out of order"),
    BACKWARDS("backwards", "backwards", "{commit|commits} moved the group's offset backwards"),
    TWO_OWNERS(
            "twoOwners",
            "with two owners",
            "{record was|records were} processed by a member that no longer owned the partition"),
    PHANTOM("phantoms", "phantoms", "phantom {record was|records were} processed but can't be found in the topic"),
    LOST_SINCE("lostSince", "lost since", "{record was|records were} lost from the topic after being processed"),
    WITHOUT_OUTPUT(
            "withoutOutput", "without output", "committed {record is|records are} missing from the output topic"),
    OUTPUT_TWICE("outputTwice", "output twice", "{record was|records were} written to the output topic twice"),
    ABORTED_OUTPUT("abortedOutputs", "aborted outputs", "aborted {record is|records are} visible in the output topic");

    private final Findings.Name name;

    ProcessingAnomaly(String field, String words, String clause) {
        name = new Findings.Name(field, words, clause);
    }

    @Override
    public Findings.Name named() {
        return name;
    }

    /** Returns whether it fails the check: whether the mode promises that it does not happen. */
    public boolean fails(ProcessingMode mode) {
        return switch (this) {
            case SKIPPED, COMMITTED_EARLY -> mode != ProcessingMode.AT_MOST_ONCE && mode != ProcessingMode.AUTO_COMMIT;
            case TWICE -> mode == ProcessingMode.AT_MOST_ONCE;
            case OUT_OF_ORDER, BACKWARDS -> mode != ProcessingMode.AUTO_COMMIT;
            case OUTPUT_TWICE -> mode != ProcessingMode.COPY;
            case PHANTOM, WITHOUT_OUTPUT, ABORTED_OUTPUT -> true;
            case TWO_OWNERS, LOST_SINCE -> false;
        };
    }

    /** Returns the fields of an example. @param members who processed the record, or what else is known */
    EventFields example(int partition, long offset, String key, String members) {
        return exampleAt(partition, offset).with("key", key).with("members", members);
    }
}
