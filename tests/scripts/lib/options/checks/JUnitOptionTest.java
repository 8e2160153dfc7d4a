package scripts.lib.options.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.CheckDelivery;
import scripts.CheckProcessing;
import scripts.CheckReplicas;
import scripts.CheckTopic;
import scripts.CrashTest;
import scripts.Lab;
import scripts.Outages;
import scripts.Witness;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Tests that a command that fails to start leaves no earlier report for a CI server to show. */
class JUnitOptionTest {
    private static final String GREEN =
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?><testsuite name=\"kraft-lab outages\" failures=\"0\"/>";

    @TempDir
    Path directory;

    private Path report;

    @BeforeEach
    void writeEarlierReport() throws Exception {
        report = Files.writeString(directory.resolve("junit.xml"), GREEN);
    }

    static Stream<TestCluster.Script> commands() {
        return Stream.of(
                Outages::run,
                CheckDelivery::run,
                CheckProcessing::run,
                CheckReplicas::run,
                CheckTopic::run,
                CrashTest::run,
                Lab::run,
                Witness::run);
    }

    private void assertSetAside() throws Exception {
        assertFalse(Files.exists(report));
        assertEquals(GREEN, Files.readString(Path.of(report + ".before-1")));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void aMistakeBeforeTheOptionSetsTheReportAside(TestCluster.Script command) throws Exception {
        TestCluster.run(command, "--timeout=soon", "--junit", report.toString()).exits(Cli.USAGE);

        assertSetAside();
    }

    @Test
    void theOptionMayBeInAFileOfArguments() throws Exception {
        Path arguments = Files.write(directory.resolve("args"), List.of("--slo=stall=5", "--junit=" + report));

        TestCluster.run(Outages::run, "@" + arguments).exits(Cli.USAGE);

        assertSetAside();
    }

    @Test
    void aDamagedArgumentFileOfCrashTestSetsTheReportAside() throws Exception {
        Path arguments = Files.writeString(directory.resolve("args"), "--input \"orders\n");

        TestCluster.Run run = TestCluster.run(CrashTest::run, "--junit", report.toString(), "@" + arguments);

        assertTrue(run.exits(Cli.USAGE).err().contains("A quote isn't closed"), run.err());
        assertSetAside();
    }

    @Test
    void helpAndAnotherProgramsFileStayAsTheyAre() throws Exception {
        TestCluster.run(Outages::run, "--junit", report.toString(), "--help").exits(Cli.OK);
        assertEquals(GREEN, Files.readString(report));

        Files.writeString(report, "<testsuite/>");
        TestCluster.run(Outages::run, "--slo=stall=5", "--junit", report.toString())
                .exits(Cli.USAGE);
        assertEquals("<testsuite/>", Files.readString(report));
    }
}
