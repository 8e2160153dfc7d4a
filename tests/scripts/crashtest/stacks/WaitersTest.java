package scripts.crashtest.stacks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A thread is written as its frames from the inside out. Those of the package "com.shop" are the application's. */
class WaitersTest {
    private static final String POLLING = "org.apache.kafka.clients.consumer.KafkaConsumer.poll com.shop.Main.main";
    private static final String QUERY = "sun.nio.ch.NioSocketImpl.read ";

    private static final String JOINING = "java.util.concurrent.CompletableFuture.join com.shop.Listener.accept"
            + " org.springframework.kafka.listener.Container.run";

    private static Waiters jvm(Wait call, Set<Wait> otherCalls, String... threads) {
        List<String> lines = new ArrayList<>();
        for (String thread : threads) {
            lines.add("\"worker\" #2");
            for (String method : thread.split(" ", -1)) {
                lines.add("\tat " + method + "(" + method.replaceAll(".*\\.(\\w+)[\\w$]*\\.\\w+", "$1") + ".java:7)");
            }
        }
        lines.add("JNI global refs: 1");
        return new Waiters(JvmDump.read(lines), call, otherCalls);
    }

    @Test
    void theLineIsTheInnermostOneOutsideTheLibraries() {
        String thread = QUERY + "org.postgresql.Stream.receive com.shop.Orders$$Proxy.save"
                + " com.shop.store.Repository.save com.shop.Listener.accept org.springframework.Container.run";

        assertEquals(
                Optional.of("Repository.java:7"),
                jvm(Wait.DEPENDENCY, Set.of(), POLLING, thread).line());
        assertEquals(
                Optional.empty(),
                jvm(Wait.DEPENDENCY, Set.of(), thread + " net.unheard.Framework.run")
                        .line());
    }

    @ParameterizedTest
    @ValueSource(strings = {QUERY + "com.shop.Poller.run", QUERY + "org.apache.kafka.connect.Task.put", JOINING})
    void twoThreadsThatMayWaitForTheCallProveNothing(String other) {
        Waiters waiters = jvm(Wait.DEPENDENCY, Set.of(), POLLING, QUERY + "com.shop.Store.save", other);

        assertEquals(Optional.empty(), waiters.line());
        assertFalse(waiters.isNobodyWaiting());
    }

    @Test
    void aFutureCountsOnlyInAHandlerAndIfNoOtherCallCouldCompleteIt() {
        assertEquals(
                Optional.of("Listener.java:7"),
                jvm(Wait.KAFKA_WRITE, Set.of(), JOINING).line());
        assertEquals(
                Optional.empty(),
                jvm(Wait.KAFKA_WRITE, Set.of(Wait.DEPENDENCY), JOINING).line());
        assertEquals(
                Optional.empty(),
                jvm(Wait.KAFKA_WRITE, Set.of(), JOINING.replaceFirst(" org.*", ""))
                        .line());
    }

    @ParameterizedTest
    @CsvSource({
        "java.lang.Thread.sleep com.shop.Poller.run, true",
        "sun.nio.ch.NioSocketImpl.read com.shop.Poller.run, true",
        "com.shop.Listener.accept, false",
        "org.apache.kafka.clients.producer.KafkaProducer.flush org.apache.kafka.streams.Task.run, false",
        "java.lang.VirtualThread.park, false",
        "io.netty.channel.EventLoop.run, false"
    })
    void nobodyWaitsForAWriteOnlyIfEveryThreadIsKnownToWaitForSomethingElse(String thread, boolean isNobodyWaiting) {
        Waiters waiters = jvm(Wait.KAFKA_WRITE, Set.of(), POLLING, thread);

        assertEquals(isNobodyWaiting, waiters.isNobodyWaiting());
        assertEquals(Optional.empty(), waiters.line());
    }

    @ParameterizedTest
    @CsvSource({
        "cursor.execute(statement), DEPENDENCY, line",
        "producer.flush(), KAFKA_WRITE, line",
        "consumer.commit(record), KAFKA_WRITE, nobody",
        "consumer.poll(1)  # .flush( is missing, KAFKA_WRITE, nobody",
        "producer.poll(1), KAFKA_WRITE, nothing",
        "time.sleep(1), KAFKA_WRITE, nothing"
    })
    void aPythonLineWithoutLibraryFramesIsJudgedByItsText(
            String source, Wait call, String result, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("app.py"), "import shop\n" + source);
        List<String> dump =
                List.of("Current thread 0x7f (most recent call first):", "  File \"" + file + "\", line 2 in <module>");

        Waiters waiters = new Waiters(PythonDump.read(dump), call, Set.of());

        assertEquals(result.equals("line") ? Optional.of("app.py:2") : Optional.empty(), waiters.line());
        assertEquals(result.equals("nobody"), waiters.isNobodyWaiting());
    }
}
