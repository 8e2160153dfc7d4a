package scripts.crashtest.app.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import support.ChildArchive;
import support.TestCluster;

@EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has the filter.")
class FilteredStartTest {
    /**
     * The script connects before and after its parent dies. It can't start programs then, so it uses only built-ins.
     */
    private static final String APPLICATION = """
        connect() { (exec 3<>/dev/tcp/127.0.0.1/$1) 2>/dev/null; echo $? >"$2"; }
        connect "$1" before
        while kill -0 $PPID 2>/dev/null; do read -r; done
        connect "$1" after
        """;

    /** Stands in for crash-test, and allows every connection for as long as it lives. */
    static final class Supervisor implements ConnectJudge {
        static void main(String... args) throws Exception {
            ProcessBuilder application = new ProcessBuilder("bash", "-c", APPLICATION, "application", args[0]);
            new FilteredStart(new Supervisor()).start(application, _ -> {}).waitFor();
        }

        @Override
        public void onFilterInstalled() {
            IO.println("filtered");
        }

        @Override
        public Answer judge(InetSocketAddress destination) {
            return Answer.ALLOW;
        }

        @Override
        public Answer judgeHidden(ProcessHandle process) {
            return Answer.ALLOW;
        }

        @Override
        public Answer judgeForeign(ProcessHandle process) {
            return Answer.ALLOW;
        }
    }

    @Test
    void anApplicationCannotConnectOnceItsSupervisorHasBeenKilled(@TempDir Path directory) throws Exception {
        try (var server = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.configureBlocking(false);
            List<String> command = new ArrayList<>(ChildArchive.java());
            command.addAll(List.of(
                    Supervisor.class.getName(), String.valueOf(server.socket().getLocalPort())));
            Path log = directory.resolve("log");
            Process supervisor = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                assertEquals("0", awaitExitCode(directory.resolve("before")));
                server.accept().close();
            } finally {
                supervisor.destroyForcibly().waitFor();
            }

            String afterKill = awaitExitCode(directory.resolve("after"));
            assumeTrue(Files.readString(log).contains("filtered"), "This kernel refuses the filter.");
            assertEquals("1", afterKill);
            assertNull(server.accept());
        }
    }

    private static String awaitExitCode(Path file) throws Exception {
        TestCluster.await("an attempt to connect", () -> Files.exists(file) && Files.size(file) > 0);
        return Files.readString(file).strip();
    }
}
