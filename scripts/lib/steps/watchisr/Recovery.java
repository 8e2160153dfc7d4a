package scripts.lib.steps.watchisr;

import java.util.Locale;

/**
 * A live broker that is behind in some partitions.
 *
 * @param bytes an estimate of the data that the broker lacks, or null
 * @param bytesPerSecond how fast that estimate is shrinking or growing, or null
 */
public record Recovery(int node, int partitions, Progress progress, Long bytes, Long bytesPerSecond) {
    static Recovery withoutSize(int node, int partitions, Progress progress) {
        return new Recovery(node, partitions, progress, null, null);
    }

    public enum Progress {
        MEASURING,
        FIRST_ESTIMATE,
        SHRINKING,
        UNCHANGED,
        GROWING,
        OFFLINE_DIRECTORY,
        DENIED,
        UNKNOWN;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
