package scripts.lib.clients.group;

import java.io.File;
import java.io.IOException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A program in which several threads write to one ledger as fast as they can. Its argument is the ledger's path. */
public final class ConcurrentLedgerWriters {
    public static final int MEMBERS = 4;
    public static final int RECORDS_PER_MEMBER = 5_000;

    private ConcurrentLedgerWriters() {}

    public static void main(String... args) {
        File file = new File(args[0]);
        IntStream.range(0, MEMBERS).forEach(partition -> new Thread(() -> process(file, partition)).start());
    }

    private static void process(File file, int partition) {
        try (MemberLedger ledger = new MemberLedger("member-" + partition, file, range -> {})) {
            for (int offset = 0; offset < RECORDS_PER_MEMBER; offset++) {
                ledger.processed(new ConsumerRecord<>("topic", partition, offset, new byte[0], new byte[0]));
                ledger.flush();
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
