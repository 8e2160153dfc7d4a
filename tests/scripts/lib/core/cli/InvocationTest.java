package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.CreateTopic;
import scripts.Lab;
import support.ChildArchive;
import support.Repository;

/** Tests that advice names the command that the user can type. */
class InvocationTest {
    private static final Map<String, String> CATALOG = Map.of("JBANG_RUNTIME_SHELL", "bash");
    private static final Map<String, String> LAUNCHER =
            Map.of("JBANG_RUNTIME_SHELL", "bash", "KRAFT_LAB_LAUNCHER", "/clone/jbang");

    @TempDir
    Path temp;

    @BeforeEach
    void registerCatalog() throws Exception {
        Files.createDirectory(temp.resolve("jbang"));
        Files.writeString(temp.resolve("jbang/jbang-catalog.json"), "{\"catalogs\": {\"kraft-lab\": {}}}");
    }

    @Tag("slow")
    @Test
    void suggestsTheCatalogOnlyIfItIsRegistered() throws Exception {
        Files.delete(temp.resolve("jbang/jbang-catalog.json"));

        String alone = createTopic(CATALOG, "--list");
        assertTrue(alone.contains("'jbang WatchIsr.java --once'"), alone);

        // A new cluster is suggested only if the closed port belongs to the lab.
        Files.writeString(
                Files.createDirectory(temp.resolve("cluster")).resolve("client.properties"),
                "bootstrap.servers=localhost:1");
        String needsClone =
                createTopic(Map.of("JBANG_RUNTIME_SHELL", "bash", "KRAFT_LAB_HOME", temp.toString()), "orders");
        assertTrue(needsClone.contains("'KRAFT_LAB_CLONE/jbang cluster up'"), needsClone);

        String inClone = run(CreateTopic.class, CATALOG, Repository.ROOT, "--list");
        assertTrue(inClone.contains("'jbang watch-isr --once'"), inClone);
    }

    @Test
    void quotesArgumentsForTheShellOfTheSystem() {
        assertEquals("\"C:\\my lab\"", Invocation.quote("C:\\my lab", true));
        assertEquals("'/my lab'", Invocation.quote("/my lab", false));
        assertEquals("--fresh", Invocation.quote("--fresh", true));
    }

    @Test
    void namesTheReleaseJarAsTheUserTypedIt() throws Exception {
        String error = createTopic(Map.of("JAVA_TOOL_OPTIONS", "-Dkraft-lab.jar=$1/kraft-lab.jar"), "--list");

        assertTrue(error.contains("java -jar '$1/kraft-lab.jar' watch-isr --once"), error);
    }

    @Test
    void rewritesCommandsButNotPaths() throws Exception {
        String paths = "../jbang lab, a/./jbang lab, ./jbang app.java, ./jbang tests/x, ./jbang perf@mine";
        Files.writeString(temp.resolve("options"), "'--timeout=" + paths + ", then ./jbang find-controller.'");

        String error = createTopic(CATALOG, "@options");

        assertTrue(error.contains(paths + ", then jbang find-controller@kraft-lab."), error);
    }

    @Tag("slow")
    @Test
    void errorsAndExamplesFollowTheWayTheScriptWasStarted() throws Exception {
        String error = createTopic(CATALOG, "--list");
        assertTrue(error.contains("'jbang watch-isr@kraft-lab --once'"), error);

        String copy = createTopic(CATALOG, "--help");
        assertTrue(copy.startsWith("Examples:\n  jbang CreateTopic.java test_topic"), copy);

        Map<String, String> alias =
                Map.of("JBANG_RUNTIME_SHELL", "bash", "JDK_JAVA_OPTIONS", "-Dkraft-lab-name=create-topic");
        String help = createTopic(alias, "--help").replaceFirst("NOTE: .*\n", "");
        assertTrue(help.startsWith("Examples:\n  jbang create-topic@kraft-lab test_topic"), help);
        assertFalse(help.contains("./jbang"), help);

        String launcherError = createTopic(LAUNCHER, "--list");
        assertTrue(launcherError.contains("'/clone/jbang watch-isr --once'"), launcherError);
    }

    @Test
    void messagesQuoteTheUsersOwnLauncherUnchanged() throws Exception {
        String error = createTopic(CATALOG, "--timeout=./jbang start-node");

        assertTrue(error.contains("./jbang start-node"), error);
    }

    @Tag("slow")
    @Test
    void pathsToTheManualWorkOutsideTheClone() throws Exception {
        String fromLauncher = run(Lab.class, LAUNCHER, temp, "--help");
        assertTrue(fromLauncher.contains(" /clone/docs/guides/scenarios.md"), fromLauncher);

        String fromCatalog = run(Lab.class, CATALOG, temp, "--help").replaceAll("\\s+", " ");
        assertTrue(fromCatalog.contains("docs/guides/scenarios.md in kraft-lab's repository"), fromCatalog);

        String inClone = run(Lab.class, LAUNCHER, Repository.ROOT, "--help");
        assertTrue(inClone.contains("./jbang lab") && !inClone.contains("/clone"), inClone);
    }

    private String createTopic(Map<String, String> environment, String option) throws Exception {
        return run(CreateTopic.class, environment, temp, option);
    }

    private String run(Class<?> script, Map<String, String> environment, Path directory, String option)
            throws Exception {
        List<String> command = new ArrayList<>(ChildArchive.java());
        command.addAll(List.of(script.getName(), option));
        Path output = temp.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.directory(directory.toFile());
        builder.environment().remove("KRAFT_LAB_LAUNCHER");
        builder.environment().put("JBANG_DIR", temp.resolve("jbang").toString());
        builder.environment().putAll(environment);

        builder.start().waitFor();
        return Files.readString(output);
    }
}
