package scripts.lib.clients.group;

import java.io.File;
import java.io.IOException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * One of several processes whose threads write to one ledger as fast as they can. The arguments are the ledger's path
 * and the number of this process, starting at 0.
 */
public final class ConcurrentLedgerWriters {
    public static final int PROCESSES = 3;
    private static final int THREADS = 2;
    private static final int RECORDS_PER_THREAD = 2_000;
    public static final int RECORDS = PROCESSES * THREADS * RECORDS_PER_THREAD;

    private ConcurrentLedgerWriters() {}

    public static void main(String... args) throws Exception {
        File ledger = new File(args[0]);
        int number = Integer.parseInt(args[1]);
        awaitOtherProcesses(ledger, number);

        for (int thread = 0; thread < THREADS; thread++) {
            int partition = number * THREADS + thread;
            new Thread(() -> process(ledger, partition)).start();
        }
    }

    private static void awaitOtherProcesses(File ledger, int number) throws Exception {
        new File(ledger + ".ready" + number).createNewFile();
        while (!IntStream.range(0, PROCESSES).allMatch(other -> new File(ledger + ".ready" + other).exists())) {
            Thread.sleep(10);
        }
    }

    private static void process(File file, int partition) {
        try (MemberLedger ledger = new MemberLedger("member-" + partition, file, range -> {})) {
            for (int offset = 0; offset < RECORDS_PER_THREAD; offset++) {
                ledger.processed(new ConsumerRecord<>("topic", partition, offset, new byte[0], new byte[0]));
                ledger.flush();
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
