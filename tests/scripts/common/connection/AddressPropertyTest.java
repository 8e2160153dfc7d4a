package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import support.CommandJvm;
import support.TestCluster;

/** An address in a client property selects the cluster, so nothing about the cluster in KRAFT_LAB_HOME applies. */
class AddressPropertyTest {
    @TempDir
    static Path home;

    private static CommandJvm commands;

    @BeforeAll
    static void startJvm() throws Exception {
        commands = new CommandJvm(Map.of("KRAFT_LAB_HOME", home.toString()));
    }

    @AfterAll
    static void stopJvm() throws Exception {
        commands.close();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
        PerfTest          | --record-size 1 --num-records 1 --throughput -1 --producer-props ADDRESS
        ConsumerPerf      | --num-records 1 --command-property ADDRESS
        ResilientProducer | --count 1 --command-property ADDRESS
        ResilientConsumer | --command-property ADDRESS
        FindMaxRate       | --record-size 1 --slo p99=1s --command-property ADDRESS
        CompareSettings   | --record-size 1 --setting ADDRESS --setting ADDRESS
        """)
    void theLabsCredentialsAreLeftOut(String script, String options) throws Exception {
        try (Socket closedPort = new Socket();
                Socket labPort = new Socket()) {
            String address = reserve(closedPort);
            Path labFile = Files.createDirectories(home.resolve("cluster")).resolve("client.properties");
            Files.writeString(labFile, "bootstrap.servers=" + reserve(labPort) + "\nsecurity.protocol=SSL\n");

            String line = "--topic t --timeout 1s " + options.replace("ADDRESS", "bootstrap.servers=" + address);
            TestCluster.Run run = commands.run(Class.forName("scripts." + script), line.split(" "));

            String printed = run.exits(Cli.UNREACHABLE).out() + run.err();
            assertTrue(printed.contains(address), printed);
            assertFalse(printed.contains(labFile.toString()), printed);
        }
    }

    /** A bound socket that doesn't listen refuses connections, and keeps other tests off its port. */
    private static String reserve(Socket socket) throws Exception {
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return "127.0.0.1:" + socket.getLocalPort();
    }
}
