package scripts.lib.checks.log;

import java.nio.ByteBuffer;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Terminal;

/** Reads a topic for a check: what is committed, and then what is not, where the check asks for it. */
public final class TopicReader {
    private TopicReader() {}

    /**
     * Reads until each partition has passed its highest offset and the end that it has now, or nothing moves for
     * --timeout, or Ctrl-C. What was not reached is in log.incomplete.
     */
    public static void read(CheckContext context, LogCheck log) throws Exception {
        log.screen = Terminal.on(context.notices().err());
        try (Admin admin = context.connection().admin()) {
            read(new ClusterTopic(context, admin, log.topic, log.topicId), log);
        } catch (InterruptedException | InterruptException e) {
            Thread.interrupted();
            log.interrupt();
        } finally {
            log.screen.close();
        }
    }

    /** Marks the check as incomplete if its topic is missing or forbidden, so that other topics are still checked. */
    public static void readTolerantly(CheckContext context, LogCheck check) throws Exception {
        try {
            read(context, check);
        } catch (Exception e) {
            Cli.Exit exit = context.connection().exit(e);
            if (exit.code != Cli.INCOMPLETE && !isAccessDenied(e)) {
                throw e;
            }
            check.incomplete.add(toClause(exit.getMessage()));
        }
    }

    /** Removes the initial capital and the final period, because the verdict joins its reasons into one sentence. */
    private static String toClause(String sentence) {
        String text = sentence.replaceFirst("[.]$", "");
        return text.substring(0, 1).toLowerCase(Locale.ROOT) + text.substring(1);
    }

    private static boolean isAccessDenied(Throwable e) {
        return e instanceof AuthorizationException || (e.getCause() != null && isAccessDenied(e.getCause()));
    }

    /** Reads a topic of another kind. */
    public static void read(TopicSource topic, LogCheck log) throws Exception {
        TopicSource.Offsets offsets = topic.offsets();
        Map<TopicPartition, Long> starts = offsets.starts();
        Map<TopicPartition, Long> ends = offsets.ends();
        Map<TopicPartition, Long> stable = offsets.stable();
        ends.keySet().retainAll(stable.keySet());
        ends.keySet().retainAll(starts.keySet());
        log.begins(topic.admin(), starts, ends);
        for (TopicPartition p : offsets.partitions()) {
            if (!ends.containsKey(p)) {
                log.incomplete.add("partition " + p.partition() + " is unavailable");
            }
        }
        stable.keySet().retainAll(ends.keySet());
        stable.replaceAll((p, offset) -> Math.min(offset, ends.get(p))); // The ends were asked for earlier.
        stable.forEach((p, offset) -> {
            if (offset < ends.get(p)) log.open(p.partition(), offset);
        });
        Uncommitted whole = new Uncommitted(log);
        try {
            topic.read(log, starts, stable);
            ends.keySet().removeIf(p -> log.uncommittedFrom(p.partition()) < 0);
            if (!ends.isEmpty()) {
                topic.read(whole, starts, ends);
                log.incomplete.addAll(whole.incomplete);
            }
        } finally {
            stable.keySet().forEach(p -> log.gapsKnownTo(p.partition(), whole.position(p.partition())));
        }
    }

    /** The second reading: the whole log, from the first offset on at which no committed record is. */
    private static final class Uncommitted extends LogCheck {
        private final LogCheck check;

        Uncommitted(LogCheck check) {
            this.check = check;
            topic = check.topic;
            screen = check.screen;
        }

        @Override
        public String isolation() {
            return "read_uncommitted";
        }

        @Override
        public long startOf(int partition) {
            return check.uncommittedFrom(partition);
        }

        /** Returns the last offset that the first reading has passed: it may have gone beyond the end of then. */
        @Override
        public long highestOf(int partition) {
            return check.position(partition) - 1;
        }

        @Override
        protected Long valueOf(ByteBuffer data) {
            return check.valueOf(data);
        }

        @Override
        public void record(ConsumerRecord<byte[], Long> record) {
            check.uncommitted(record);
        }
    }
}
