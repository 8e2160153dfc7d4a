package scripts.lib.experiments.crash;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** One row of the result: the time from a fault until the application has drained its input. */
final class Period {
    /** The number of a period whose fault was skipped. */
    static final int SKIPPED = -1;

    /** Numbers the periods that were run, starting at 0 for the one without a fault. */
    final int number;

    /** The scenario's line, or 0 for a period without a fault. */
    final int line;

    final Instant start = Instant.now();

    /** Joins the titles of faults that overlap. */
    String title;

    /** Is null until the input has drained. */
    Instant end;

    /** When each fault took effect. */
    final List<Instant> faultTimes = new ArrayList<>();

    /** The longest time that an input record had to wait. */
    Duration recovery = Duration.ZERO;

    /** Says why the fault was skipped, or why it had no effect. */
    Optional<String> remark = Optional.empty();

    /** The committed offsets after a crash and before the restart. The map is empty if the period had no crash. */
    Map<TopicPartition, Long> committedAtCrash = Map.of();

    /** The number of input records at the crash, or 0 if the period had none. */
    int fedAtCrash;

    boolean affectsApp;

    Period(int number, String title, int line) {
        this.number = number;
        this.title = title;
        this.line = line;
    }

    boolean isSkipped() {
        return number == SKIPPED;
    }

    boolean hasFault() {
        return line > 0;
    }

    boolean hasMissed() {
        return !isSkipped() && remark.isPresent();
    }
}
