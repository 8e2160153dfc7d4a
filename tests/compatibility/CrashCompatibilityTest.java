package compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.Repository;
import support.SampleApp;
import support.TestCluster.Run;

/** Shows the intended differences of crash-test. */
@Tag("releases")
class CrashCompatibilityTest {
    @TempDir
    Path directory;

    /** The history is cut off in its second row. The first has ten records, and two more have reached the output. */
    @Change
    void theRecordsOfAnUnfinishedRowHaveArrived(Version version) throws Exception {
        Path stored = Repository.ROOT.resolve("tests/released/7785764/crash-test-ids/history.jsonl");
        List<String> lines = new ArrayList<>(Files.readAllLines(stored).subList(0, 73));
        lines.set(0, lines.get(0).replace("\"sink\":true", "\"sink\":false"));
        lines.removeIf(line -> line.matches(".*\"op\":\"(sink-|mirrored).*"));
        lines.add("{\"op\":\"end\",\"ending\":\"aborted\",\"inputs\":12,\"log\":[]}");
        Files.write(directory.resolve("history.jsonl"), lines);

        Event records = checkHistory(version.release()).object("records").orElseThrow();

        assertEquals(version.expects(10L, 12L), records.whole("arrived"));
    }

    /** No command checks a stored history again, so this calls the release's classes. */
    private Event checkHistory(Release release) throws Exception {
        Object codec = release.load("scripts.lib.crashtest.run.Families")
                .getField("CODEC")
                .get(null);
        Object history = call(release, "history.HistoryFile", "read", directory, codec);
        Object judgement = call(release, "run.Families", "judge", history);
        Object result = call(release, "report.ResultBuilder", "from", judgement);
        Object fields = call(release, "report.ResultJson", "write", result);
        return new Event(JSON.std.mapFrom(
                JSON.std.asString(fields.getClass().getMethod("asMap").invoke(fields))));
    }

    private static Object call(Release release, String className, String name, Object... arguments) throws Exception {
        return Stream.of(release.load("scripts.lib.crashtest." + className).getMethods())
                .filter(method -> method.getName().equals(name) && method.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow()
                .invoke(null, arguments);
    }

    @Tag("nightly")
    @Change
    void theFindingsFollowTheTablesAndRepeatMasksAJaasPassword(Version version) throws Exception {
        String jaas = "sasl.jaas.config=a.PlainLoginModule required user_admin=\"made-up-7\";";
        List<String> command = command("--rate 50", scenario("crash app with writes held for 1s"), SampleApp.class);
        command.addAll(List.of("{state}", "commits-first", jaas));

        Run run = version.release().run(command, output -> false).exits(Cli.ANOMALY);

        String out = run.out();
        assertEquals(version.expects(true, false), run.toString().contains("made-up-7"), run.toString());
        assertTrue(out.contains("FAULT") && out.contains("committed"), out);
        assertEquals(version.expects(false, true), out.indexOf("FAULT") < out.indexOf("committed"), out);
    }

    @Tag("nightly")
    @Change
    void aCommitOfTheLastOffsetEndsWithAWarning(Version version) throws Exception {
        List<String> command =
                command("--compare records --rate 20 --timeout 10s", scenario("crash app"), LastOffsetApp.class);

        Run run = version.release().run(command, output -> false).exits(version.expects(Cli.INCOMPLETE, Cli.OK));

        String lastLine = run.out().lines().reduce("", (earlier, later) -> later);
        assertEquals(
                version.expects(false, true),
                lastLine.contains("Warning: The application commits the last record's offset"),
                lastLine);
    }

    /** The run is interrupted once it has saved its steps. */
    @Tag("nightly")
    @Change
    void theScenarioForDependenciesRebalancesDuringAnOutage(Version version) throws Exception {
        Path steps = directory.resolve("run/scenario.txt");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        try {
            int port = server.getAddress().getPort();
            List<String> command = command(
                    "--instances 2 --rate 20 --dependency api=127.0.0.1:" + port, "dependencies", SampleApp.class);
            command.addAll(List.of("{state}", "connects-to-{api}"));

            version.release()
                    .run(command, output -> steps.toFile().length() > 0)
                    .exits(Cli.INTERRUPTED);
        } finally {
            server.stop(0);
        }

        String text = Files.readString(steps);
        assertTrue(text.contains("down api for"), text);
        assertEquals(version.expects(false, true), text.contains("down api until rebalance"), text);
    }

    private Path scenario(String step) throws IOException {
        return Files.writeString(directory.resolve("steps.txt"), "set nodes 1\n" + step + "\n");
    }

    private List<String> command(String options, Object scenario, Class<?> application) throws IOException {
        Path script = Files.writeString(
                directory.resolve("app.sh"), "exec " + Inputs.javaCommand() + " " + application.getName() + " \"$@\"");
        List<String> command = new ArrayList<>(Version.words("crash-test --input in --output out " + options));
        command.addAll(Version.words("--scenario", scenario, "--out", directory.resolve("run"), "--", "sh", script));
        return command;
    }
}
