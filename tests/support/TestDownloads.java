package support;

import compatibility.ReleaseBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import scripts.crashtest.input.schema.CodecLibraries;
import scripts.crashtest.input.schema.SchemaFormat;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.core.cli.Cli;
import toolkit.AliasTest;

/**
 * Downloads the programs that only some tests use. This must happen before the lanes start, because a lane's
 * network namespace has no route to a repository. If a download fails, the tests that need it are skipped.
 */
public final class TestDownloads {
    public static final String KAFKAJS = "kafkajs@2.2.4";

    public static final String WIREMOCK = "org.wiremock:wiremock-standalone:3.13.2";

    private static final List<String> OLDER_KAFKA_VERSIONS = List.of("3.7.2", "3.9.1", "4.0.1");
    private static final int NPM_TIMEOUT_SECONDS = 120;

    private TestDownloads() {}

    /** @param testIds the unique IDs of the selected test methods */
    static void fetch(TestTier tier, Set<String> testIds, Consumer<String> problems) throws InterruptedException {
        boolean isSoak = tier == TestTier.SOAK;
        if (includesClass(testIds, "KnownFailuresTest")) {
            fetchKafka(isSoak ? List.of("3.5.2", "3.9.1") : List.of("3.9.1"), problems);
        }
        if (includesClass(testIds, "HealthUpgradeTest")) {
            fetchKafka(List.of("3.5.2", "3.7.2"), problems);
        }
        if (includesClass(testIds, "MavenTest") && Terminal.has("mvn")) {
            fetchMavenPlugins(problems);
        }
        if (Stream.of(
                        "SchemaTest",
                        "DecodingTest",
                        "RegistryServerTest",
                        "LintTest",
                        "FrameworksTest",
                        "CrashTestContainerTest")
                .anyMatch(name -> includesClass(testIds, name))) {
            fetchCodecLibraries(problems);
        }
        if (testIds.stream().anyMatch(id -> id.contains("doesWhatItExistsFor"))) {
            fetchLibrariesOfCommands(problems);
        }
        if (includesClass(testIds, "CompatibilityTest")) {
            fetchLibrariesOfRelease(problems);
        }
        fetchExamples(testIds, problems);
        if (!isSoak) {
            return;
        }

        if (includesClass(testIds, "OlderKafkaTest")) {
            fetchKafka(OLDER_KAFKA_VERSIONS, problems);
        }

        if (includesClass(testIds, "LabProgramTest") || includesClass(testIds, "WitnessedConsumersTest")) {
            try {
                fillNpmCache();
            } catch (IOException e) {
                problems.accept("npm couldn't download " + KAFKAJS + ": " + e.getMessage());
            }
        }
    }

    private static void fetchExamples(Set<String> testIds, Consumer<String> problems) throws InterruptedException {
        try {
            if (includesClass(testIds, "PublishedBugsTest")) {
                Examples.downloadPublishedBugs();
            }
            if (includesClass(testIds, "FrameworksTest")) {
                Examples.downloadFrameworks();
            }
            if (testIds.stream().anyMatch(id -> id.contains("wireMock"))) {
                Examples.run("./jbang", WIREMOCK, "--version");
            }
            if (includesClass(testIds, "MariaDbCallsTest") || includesClass(testIds, "ServerErrorsTest")) {
                MavenJars.load(MariaDb.DRIVERS).close();
                MavenJars.load(Postgres.CLIENT).close();
            }
            if (includesClass(testIds, "TestSuiteExamplesTest")) {
                Examples.download("test-suites");
            }
        } catch (IOException e) {
            problems.accept(e.getMessage());
        }
    }

    private static void fetchCodecLibraries(Consumer<String> problems) {
        try {
            CodecLibraries.jars(SchemaFormat.AVRO);
            CodecLibraries.jars(SchemaFormat.PROTOBUF);
            CodecLibraries.protoc();
        } catch (Cli.Exit e) {
            problems.accept(e.getMessage());
        }
    }

    private static void fetchLibrariesOfCommands(Consumer<String> problems) throws InterruptedException {
        try {
            AliasTest.download();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception | AssertionError e) {
            problems.accept("JBang couldn't download the commands' libraries: " + e.getMessage());
        }
    }

    private static void fetchLibrariesOfRelease(Consumer<String> problems) throws InterruptedException {
        try {
            ReleaseBuild.downloadLibraries();
        } catch (IOException | AssertionError e) {
            problems.accept("JBang couldn't download the latest release's libraries: " + e.getMessage());
        }
    }

    private static boolean includesClass(Set<String> testIds, String simpleName) {
        return testIds.stream().anyMatch(id -> id.contains("." + simpleName + "]"));
    }

    private static void fetchKafka(List<String> versions, Consumer<String> problems) {
        for (String version : versions) {
            try {
                BrokerJars.classPath(version);
            } catch (Cli.Exit e) {
                problems.accept(e.getMessage());
            }
        }
    }

    /** Maven downloads its JUnit provider only when it runs a test, so this build runs one small class. */
    private static void fetchMavenPlugins(Consumer<String> problems) throws InterruptedException {
        try {
            TestCluster.Run build = MavenBuild.run("--quiet", "package", "-Dtest=ChecksumTest");
            if (build.code() != 0) {
                problems.accept("Maven couldn't build the project: " + build.out());
            }

            // This build loads every plugin of the example, but runs no test.
            Path service = MavenBuild.copyService(TestCluster.HOME.resolve("service"));
            String jar = "-Dkraft-lab.jar=" + MavenBuild.RELEASE.resolve("kraft-lab.jar");
            String log = MavenBuild.runIn(service, Map.of(), "verify", jar, "-Dcrash-test.options=--version")
                    .out();
            if (!log.contains("(crash-test)")) {
                problems.accept("Maven couldn't build the Spring Boot example: " + log);
            }
        } catch (IOException e) {
            problems.accept("Maven couldn't be started: " + e.getMessage());
        }
    }

    /** Installs the package once. {@link TestCluster} deletes its home and stops child processes when the JVM exits. */
    private static void fillNpmCache() throws IOException, InterruptedException {
        Path directory = Files.createDirectories(TestCluster.HOME.resolve("npm"));
        Path log = directory.resolve("npm.log");
        Process npm = new ProcessBuilder("npm", "install", "--no-audit", "--prefix", directory.toString(), KAFKAJS)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();

        if (!npm.waitFor(NPM_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            npm.destroyForcibly();
            throw new IOException("it didn't finish in " + NPM_TIMEOUT_SECONDS + " s.");
        }
        if (npm.exitValue() != 0) {
            throw new IOException(Files.readString(log).strip());
        }
    }
}
