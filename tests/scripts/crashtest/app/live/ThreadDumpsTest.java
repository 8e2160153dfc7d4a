package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.crashtest.logs.LogFile;
import scripts.crashtest.stacks.Wait;
import scripts.crashtest.stacks.Waiters;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.os.ProcessTree;
import scripts.lib.core.os.Program;
import scripts.lib.core.util.Await;
import support.TestCluster;

/** Dumps real processes while they wait for a server that never responds. */
class ThreadDumpsTest {
    @TempDir
    Path directory;

    private Optional<String> findLine(String file, String source, List<String> launcher) throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/limits")), "Python's threads are dumped only on Linux");
        Path log = directory.resolve("app.log");
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<String> command = new ArrayList<>(launcher);
            command.add(Files.writeString(directory.resolve(file), source.replace("PORT", "" + server.getLocalPort()))
                    .toString());
            ProcessBuilder builder =
                    new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
            builder.environment().put("PYTHONFAULTHANDLER", "1");
            ProcessTree program =
                    new ProcessTree(builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())));

            server.setSoTimeout(60_000);
            try (Socket client = server.accept()) {
                client.getOutputStream().write(1);
                TestCluster.await("the program to wait", () -> isIdle(program));
                var threads =
                        new ThreadDumps(new LogFile(log, log, ProgramSecrets.in(List.of(), Map.of()))).take(program);
                return new Waiters(threads, Wait.DEPENDENCY, Set.of()).line();
            } finally {
                program.kill();
            }
        }
    }

    private static boolean isIdle(Program program) throws InterruptedException {
        Duration before = program.cpuTime();
        return !Await.within(Duration.ofMillis(300), () -> !program.cpuTime().equals(before));
    }

    @Test
    void aJvmShowsItsLine() throws Exception {
        String source = """
            class App {
                public static void main(String... args) throws Exception {
                    var socket = new java.net.Socket("127.0.0.1", PORT);
                    socket.getInputStream().readNBytes(2);
                }
            }
            """;
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

        assertEquals(Optional.of("App.java:4"), findLine("App.java", source, List.of(java)));
    }

    @Test
    void pythonBehindAShellShowsItsLineAndLeavesNoCoreFile() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "Python isn't installed");
        String source = """
            import socket
            response = socket.create_connection(("127.0.0.1", PORT)).makefile("rb")
            response.read(2)
            """;

        Optional<String> line =
                findLine("app.py", source, List.of("sh", "-c", "ulimit -c hard; /usr/bin/python3 $0; true"));

        assertEquals(Optional.of("app.py:3"), line);
        assertEquals(Set.of("app.py", "app.log"), Set.of(directory.toFile().list()));
    }

    @Test
    void aDumpIsFoundIfAFilterPassesItOnAfterTheProcessHasExited() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "Python isn't installed");
        assumeTrue(Files.exists(Path.of("/usr/bin/perl")), "Perl isn't installed");
        String source = """
            import socket
            socket.create_connection(("127.0.0.1", PORT)).makefile("rb").read(2)
            """;
        String slowFilter = "/usr/bin/perl -e '@lines = <STDIN>; select(undef, undef, undef, 0.3); print @lines'";

        Optional<String> line =
                findLine("app.py", source, List.of("sh", "-c", "/usr/bin/python3 $0 2>&1 | " + slowFilter));

        assertEquals(Optional.of("app.py:2"), line);
    }

    @Test
    void aWorkerShowsItsLineAndNoOtherProcessReactsToItsDeath() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "Python isn't installed");
        String source = """
            import concurrent.futures, socket
            def call():
                socket.create_connection(("127.0.0.1", PORT)).makefile("rb").read(2)
            if __name__ == "__main__":
                try:
                    concurrent.futures.ProcessPoolExecutor(2).submit(call).result()
                finally:
                    open("parent-reacted", "w")
            """;

        Optional<String> line = findLine(
                "app.py", source, List.of("sh", "-c", "trap ': >shell-reacted' EXIT; /usr/bin/python3 $0 2>&1 | cat"));

        assertEquals(Optional.of("app.py:3"), line);
        assertEquals(Set.of("app.py", "app.log"), Set.of(directory.toFile().list()));
    }
}
