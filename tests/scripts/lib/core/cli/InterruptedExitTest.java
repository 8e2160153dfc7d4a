package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import support.TestCluster;

/** If a command passed its own code to System.exit after Ctrl-C, that code would sometimes replace 130. */
@Tag("slow")
class InterruptedExitTest {
    /** Like witness, this command handles Ctrl-C by finishing its checks and returning their result. */
    @Command(name = "checks")
    public static class ChecksAfterCtrlC implements Callable<Integer> {
        @Mixin
        Cli.Common common = new Cli.Common();

        public static void main(String... args) {
            CompletableFuture<Void> printed = new CompletableFuture<>();
            Runtime.getRuntime().addShutdownHook(new Thread(printed::join));

            ChecksAfterCtrlC command = new ChecksAfterCtrlC();
            System.out.println("returned " + command.common.run(command, StandardStream.OUT, StandardStream.ERR, args));
            printed.complete(null);
        }

        @Override
        public Integer call() {
            try {
                System.out.println("waiting");
                new CountDownLatch(1).await();
                return Cli.OK;
            } catch (InterruptedException e) {
                return Cli.INCOMPLETE;
            }
        }
    }

    @Test
    void ctrlCOutranksTheResultOfTheCommand() throws Exception {
        TestCluster.Child child = TestCluster.child(ChecksAfterCtrlC.class);
        TestCluster.await("the command's start", () -> child.text().contains("waiting"));

        assertEquals(Cli.INTERRUPTED, child.interrupt(), child.text());
        assertTrue(child.text().contains("returned " + Cli.INTERRUPTED), child.text());
    }
}
