package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.ChildArchive;

/** A cluster on the default ports must not be confused with a cluster that later starts in the user's home. */
@Tag("slow")
class OtherClusterTest {
    @Test
    void clientsStayWithTheirClusterIfTheHomeHasAnother(@TempDir Path directory) throws Exception {
        Path home = directory.resolve("home");
        Files.writeString(
                Files.createDirectories(home.resolve("cluster")).resolve("client.properties"),
                "bootstrap.servers=localhost:1\n");

        List<String> command = new ArrayList<>(ChildArchive.java());
        command.addAll(List.of(
                OtherClusterTest.class.getName(), directory.resolve("other").toString()));
        ProcessBuilder child = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        child.environment().put("KRAFT_LAB_HOME", home.toString());
        String output = new String(child.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(
                List.of("localhost:1", Cli.Common.LAB_NODES), output.lines().toList());
    }

    /** Prints the addresses that a client would use, first without and then with a chosen cluster. */
    public static void main(String... args) {
        Cli.Common common = Connection.of("lab", new PrintWriter(Writer.nullWriter()), event -> {}, List.of());
        System.out.println(common.client().getProperty("bootstrap.servers"));

        new LocalCluster(Path.of(args[0])).connect(common);
        System.out.println(common.client().getProperty("bootstrap.servers"));
    }
}
