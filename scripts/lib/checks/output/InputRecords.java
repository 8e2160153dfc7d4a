package scripts.lib.checks.output;

import java.util.Optional;
import scripts.lib.checks.reported.RecordId;

/** The records that an application gets, in order. A record's index is its position in that order. */
public interface InputRecords {
    int NOT_FOUND = -1;
    int UNLIMITED = Integer.MAX_VALUE;

    /** Returns the number of records, or {@link #UNLIMITED}. */
    int limit();

    /** Returns the same record whenever it is called with the same index. */
    AppRecord get(int index);

    String id(int index);

    /** Returns the index of the first record with this ID, or {@link #NOT_FOUND}. */
    int indexOf(String id);

    /** Returns an ID that several records share, if there is one. */
    default Optional<String> repeatedId() {
        return Optional.empty();
    }

    /** Returns the index of the input record whose ID an output record carries, or {@link #NOT_FOUND}. */
    default int sourceOf(AppRecord output, RecordId location) {
        for (String id : location.candidates(output.key(), output.value(), output.headers())) {
            int index = indexOf(id);
            if (index != NOT_FOUND) {
                return index;
            }
        }
        return NOT_FOUND;
    }
}
