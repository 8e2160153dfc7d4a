package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.ResilientProducer;
import scripts.WatchIsr;

class StandaloneTest {
    static List<RuntimeException> exits() {
        return List.of(
                new CreateTopic.Exit(Cli.REFUSED, "No."),
                new PerfTest.Exit(Cli.REFUSED, "No."),
                new FindController.Exit(Cli.REFUSED, "No."),
                new KillNode.Exit(Cli.REFUSED, "No."),
                new WatchIsr.Exit(Cli.REFUSED, "No."),
                new ResilientProducer.Exit(Cli.REFUSED, "No."));
    }

    static List<Exception> otherFailures() {
        return List.of(new IOException("disk"), new IllegalStateException("bug"));
    }

    @ParameterizedTest
    @MethodSource("exits")
    void convertsTheExitOfEachScript(RuntimeException original) {
        Cli.Exit converted = assertThrows(Cli.Exit.class, () -> callThatThrows(original));

        assertEquals(Cli.REFUSED, converted.code);
        assertEquals("No.", converted.getMessage());
        assertSame(original, converted.getCause());
    }

    @ParameterizedTest
    @MethodSource("otherFailures")
    void leavesOtherExceptionsUnchanged(Exception original) {
        assertSame(original, assertThrows(Exception.class, () -> callThatThrows(original)));
    }

    private static void callThatThrows(Exception failure) throws Exception {
        Standalone.call(() -> {
            throw failure;
        });
    }
}
