package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.CrashTestOutcome;
import support.SampleApp;

/** Runs an application that stores the latest ID of each key on an HTTP server, and ignores the server's errors. */
@Tag("apps")
@Tag("nightly")
class CrashTestKeyedTableTest {
    @TempDir
    Path directory;

    private final Map<String, String> table = new HashMap<>();

    private void upsert(HttpExchange request) throws IOException {
        String[] keyAndId =
                request.getRequestURI().getPath().replace("/orders/", "").split("/", 2);
        table.put(keyAndId[0], keyAndId[1]);
        Path next = Files.write(directory.resolve("next"), table.values());
        Files.move(next, directory.resolve("rows"), StandardCopyOption.ATOMIC_MOVE);
        request.sendResponseHeaders(204, -1);
        request.close();
    }

    @Test
    void aCrashIsHarmlessButAnIgnoredErrorLeavesAnOldRow() throws Exception {
        Path rows = Files.createFile(directory.resolve("rows"));
        Path scenario = Files.write(
                directory.resolve("scenario.txt"),
                List.of("set nodes 1", "crash app before commit", "down api for 1s"));
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/orders/", this::upsert);
        server.start();

        try {
            List<String> arguments = new ArrayList<>(List.of("--scenario", scenario.toString()));
            arguments.addAll(List.of("--input", "in", "--input-value", "{id}", "--keys", "4", "--keyed-table"));
            arguments.addAll(List.of("--output-delay", "2s"));
            arguments.addAll(List.of(
                    "--dependency", "api=127.0.0.1:" + server.getAddress().getPort()));
            arguments.addAll(List.of("--output-command", "cat " + rows, "--", "SERVER={api}"));
            arguments.addAll(ChildArchive.java());
            arguments.addAll(List.of(SampleApp.class.getName(), "{state}", "upserts"));
            CrashTestOutcome run =
                    CrashTestOutcome.run(directory.resolve("run"), arguments).exits(Cli.ANOMALY);

            long dropped = Files.readAllLines(run.out().resolve("app-1.log")).stream()
                    .filter(line -> line.startsWith("Dropped "))
                    .count();
            assertTrue(dropped > 0, run.text());
            assertEquals(dropped, run.verdict().whole("staleRows"), run.text());
            assertEquals(dropped, run.fault("Outage of api for 1 s").whole("lost"), run.text());
        } finally {
            server.stop(0);
        }
    }
}
