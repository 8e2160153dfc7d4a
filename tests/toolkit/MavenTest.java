package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.embedded.ClassArchive;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Output;
import support.AvoidsDefaultPorts;
import support.FileServer;
import support.MavenBuild;
import support.Postgres;
import support.Repository;
import support.TestCluster;
import support.TestOrder;
import support.TestRun;

/** Runs {@code mvn package} with one class of unit tests, and then uses the release outside the checkout. */
@Tag("shell")
@Tag("nightly")
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class MavenTest {
    private static final int MAX_REQUESTS = 5;

    /** The builds end before the optimizing compiler would pay off. */
    private static final Map<String, String> QUICK_JVM =
            Map.of("MAVEN_OPTS", System.getenv().getOrDefault("MAVEN_OPTS", "") + " -XX:TieredStopAtLevel=1");

    private static TestCluster.Run build;

    @TempDir
    Path directory;

    /** The lane has no network, so the test runner has downloaded Maven's plugins. */
    @BeforeAll
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    static void buildTheRelease() throws Exception {
        TestRun.needs("cluster");
        build = MavenBuild.runIn(Repository.ROOT, QUICK_JVM, "--offline", "package", "-Dtest=ChecksumTest")
                .exits(0);
    }

    @Test
    void mavenRunsTheSelectedClass() {
        assertTrue(build.out().matches("(?s).*Tests run: [1-9]\\d*, Failures: 0, Errors: 0.*"), build.out());
    }

    @Test
    @AvoidsDefaultPorts
    void theReleaseCatalogRunsTheLabWithFewRequests() throws Exception {
        try (FileServer server = new FileServer(MavenBuild.RELEASE)) {
            runJBang("trust", "add", server.url()).exits(0);
            String catalog = "@" + server.url() + "jbang-catalog.json";

            TestCluster.Run lab =
                    runJBang("lab" + catalog, "--scenario", "power-cut-one", "--timeouts", "fast", "--records", "1000");

            List<String> lines = lab.exits(Cli.OK).out().lines().toList();
            assertTrue(lines.get(lines.size() - 1).startsWith("PASS: "), lab.toString());
            assertTrue(server.requested.size() <= MAX_REQUESTS, server.requested.toString());
            assertEquals(List.of(), server.missing);
        }
    }

    /** The first build downloads the JAR, and the later ones must not need to. */
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aCopyOfTheSpringServicePassesTwiceAndFailsWithItsBug() throws Exception {
        Path service = MavenBuild.copyService(directory.resolve("my service"));
        Files.writeString(service.resolve("steps.txt"), "set nodes 1\ninject crash at Kafka: write to invoices\n");
        try (Postgres database = new Postgres();
                FileServer release = new FileServer(MavenBuild.RELEASE)) {
            Map<String, String> variables = new HashMap<>(database.environment());
            variables.put("PGHOST", "127.0.0.1");
            variables.putAll(QUICK_JVM);
            String[] verify = {
                "--offline",
                "verify",
                "-Dkraft-lab.url=" + release.url() + "kraft-lab.jar",
                "-Dkraft-lab.jar=" + directory.resolve("cache/kraft-lab.jar"),
                "-Dcrash-test.options=--scenario steps.txt --rate 20"
            };
            for (int round = 0; round < 2; round++) {
                String log =
                        MavenBuild.runIn(service, variables, verify).exits(0).out();
                assertTrue(log.contains("PASS: "), log);
            }

            Path options = service.resolve("crash-test.args");
            Files.writeString(options, Files.readString(options).stripTrailing() + " --dual-write\n");
            String log = MavenBuild.runIn(service, variables, verify).exits(1).out();

            String junit = Files.readString(service.resolve("target/crash-test.xml"));
            for (String text : List.of(log, junit)) {
                assertTrue(text.contains("crashed here, in SpringBootOutbox.java:"), text);
                assertTrue(text.contains("Repeat: java -jar " + directory + "/cache/kraft-lab.jar crash-test"), text);
            }
            assertEquals(1, release.requested.size(), release.requested.toString());
        }
    }

    @Test
    void theSpringServiceNeedsAJarOrAnAddressUnlessItSkipsTheTests() throws Exception {
        Path service = MavenBuild.copyService(directory.resolve("service"));

        String log = verify(service).exits(1).out();
        assertTrue(log.contains("The crash test needs kraft-lab's JAR."), log);
        assertFalse(Files.exists(service.resolve("target/classes")), "The build must fail before it compiles.");

        String jar = "-Dkraft-lab.jar=" + MavenBuild.RELEASE.resolve("kraft-lab.jar");
        log = verify(service, jar + ".missing").exits(1).out();
        assertTrue(log.contains("kraft-lab.jar is an existing file."), log);

        log = verify(service, jar, "-Dcrash-test.options=--version").exits(0).out();
        assertTrue(log.contains("kraft-lab " + Output.VERSION), log);

        verify(service, "-DskipTests").exits(0);
    }

    @Test
    void theJarRunsEveryCommand() throws Exception {
        String list = runJar("help").exits(Cli.OK).out().replaceAll("\\s+", " ");

        for (ContractTest.Alias alias : ContractTest.scripts()) {
            assertTrue(list.contains(alias.group()), list);
            assertTrue(list.contains(alias.name() + " " + alias.description()), list);
            TestCluster.Run help = runJar(alias.name(), "--help").exits(Cli.OK);
            String unwrapped = help.out().replaceAll("\\\\\n +", "");
            assertTrue(unwrapped.contains("java -jar " + MavenBuild.RELEASE), help.toString());
        }
    }

    @Test
    void theJarPrintsItsVersion() throws Exception {
        assertEquals(
                runJar("lab", "--version").exits(Cli.OK).out(),
                runJar("--version").exits(Cli.OK).out());
    }

    @Test
    void theJarRejectsAnUnknownCommand() throws Exception {
        TestCluster.Run run = runJar("labb").exits(Cli.USAGE);

        assertTrue(run.err().startsWith("Unknown command 'labb'."), run.toString());
    }

    @Test
    void completionFindsTheJarFromAnyDirectory() throws Exception {
        TestCluster.Run run =
                AloneTest.run(MavenBuild.RELEASE, ClassArchive.java(), "-jar", "kraft-lab.jar", "completion", "bash");

        assertTrue(run.exits(Cli.OK).out().contains(MavenBuild.RELEASE + "/kraft-lab.jar"), run.toString());
    }

    private static TestCluster.Run verify(Path service, String... options) throws Exception {
        Map<String, String> variables = new HashMap<>(QUICK_JVM);
        variables.putAll(Map.of("PGHOST", "127.0.0.1", "PGPORT", "1", "PGDATABASE", "unused"));
        return MavenBuild.runIn(service, variables, TestCluster.with(new String[] {"--offline", "verify"}, options));
    }

    /** With a home of its own, the lab takes the brokers from the JAR instead of reusing an earlier class path. */
    private TestCluster.Run runJBang(String... arguments) throws Exception {
        Path home = TestCluster.HOME.resolve("release");
        String[] jbang = {"env", "KRAFT_LAB_HOME=" + home, "JBANG_DIR=" + home + "-jbang", Repository.ROOT + "/jbang"};
        return AloneTest.run(directory, TestCluster.with(jbang, arguments));
    }

    private TestCluster.Run runJar(String... arguments) throws Exception {
        String[] java = {
            ClassArchive.java(),
            "-jar",
            MavenBuild.RELEASE.resolve("kraft-lab.jar").toString()
        };
        return AloneTest.run(directory, TestCluster.with(java, arguments));
    }
}
