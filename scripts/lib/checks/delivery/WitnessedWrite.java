package scripts.lib.checks.delivery;

import java.util.List;
import java.util.stream.Stream;
import scripts.lib.core.util.Checksum;

/**
 * The last attempt to write a record through the witness proxy.
 *
 * @param keyChecksum null if the ledger doesn't give it
 * @param sentAtMicros when the proxy saw the request, in epoch microseconds
 * @param commits the number of offsets that the program had committed when the attempt failed
 */
record WitnessedWrite(long checksum, Long keyChecksum, long sentAtMicros, long commits) {
    /** Returns the checksums of the key and of the value, in that order, unless they are unknown, null or empty. */
    List<Long> parts() {
        if (keyChecksum == null) {
            return List.of();
        }

        long valueChecksum = checksum - Checksum.combine(keyChecksum, 0);
        return Stream.of(keyChecksum, valueChecksum)
                .filter(part -> part != Checksum.of(null) && part != 0)
                .toList();
    }

    /** Returns the checksums by which another record can be recognized as a version of this one. */
    List<Long> marks() {
        return Stream.concat(Stream.of(checksum), parts().stream()).distinct().toList();
    }
}
