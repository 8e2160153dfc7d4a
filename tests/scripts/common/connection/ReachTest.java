package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.charset.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.*;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.*;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Endpoint;
import support.MockServerSocket;
import support.PlantedBrokers;
import support.TestCluster;
import toolkit.ContractTest;

/**
 * Proves that an endpoint that cannot be used is reported as such, with the reason, and never as a lost quorum; and
 * that client properties are read as Java reads them, and named when they are wrong.
 */
public class ReachTest {
    /** Kinds of ports, and what is reported about each. */
    public enum Kind {
        TLS("requires TLS. Set security.protocol=SSL"),
        SASL("requires authentication. Set security.protocol=SASL_PLAINTEXT"),
        CONTROLLER("the port belongs to a controller"),
        STRANGE("isn't Kafka"),
        LOST("advertises the address nowhere.invalid:9092, which is unreachable"),
        REFUSING("advertises the address localhost:1, which is unreachable"),
        MUTE("there is no response");

        public final String reason;

        Kind(String reason) {
            this.reason = reason;
        }
    }

    /** Answers as a port of the given kind does. */
    public static class Planted implements AutoCloseable {
        public final ServerSocket server;
        final Kind kind;
        final String advertised;
        /** How long a SASL listener waits before it closes the connection, as brokers do to slow down guessing. */
        volatile long hangUpAfterMs;

        public Planted(Kind kind) throws IOException {
            this(kind, "nowhere.invalid");
        }

        public Planted(Kind kind, String advertised) throws IOException {
            this(kind, advertised, 0);
        }

        public Planted(Kind kind, String advertised, int port) throws IOException {
            server = new MockServerSocket("localhost", port);
            this.kind = kind;
            this.advertised = advertised;
            Thread accepting = new Thread(this::accept, "planted");
            accepting.setDaemon(true);
            accepting.start();
        }

        public String address() {
            return "localhost:" + server.getLocalPort();
        }

        private void accept() {
            while (!server.isClosed()) {
                try {
                    Socket socket = server.accept();
                    Thread serving = new Thread(() -> serve(socket), "planted");
                    serving.setDaemon(true);
                    serving.start();
                } catch (IOException closed) {
                    return;
                }
            }
        }

        private void serve(Socket socket) {
            try (socket) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                for (byte[] answer = answer(in); answer != null; answer = answer(in))
                    socket.getOutputStream().write(answer);
            } catch (IOException gone) {
                /* the script has seen enough */
            }
        }

        /**
         * Returns the response, or null to close the connection. Like a broker, this rejects TLS as an oversized
         * request.
         */
        private byte[] answer(DataInputStream in) throws IOException {
            int size = in.readInt();
            if (size > 1_000_000) {
                return null;
            }

            RequestHeader header = RequestHeader.parse(ByteBuffer.wrap(in.readNBytes(size)));
            boolean asksForVersions = header.apiKey() == ApiKeys.API_VERSIONS;
            return switch (kind) {
                case TLS -> new byte[] {0x15, 3, 3, 0, 2, 2, 80};
                case STRANGE -> "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
                case CONTROLLER -> asksForVersions ? versions(header, 1, 17, 18, 52, 55) : null;
                case SASL -> asksForVersions ? versions(header, 0, 1, 3, 17, 18) : hangUp();
                case LOST -> asksForVersions ? versions(header, 0, 1, 3, 17, 18) : brokers(header, advertised, 9092);
                case REFUSING -> asksForVersions ? versions(header, 0, 1, 3, 17, 18) : brokers(header, "localhost", 1);
                case MUTE -> answer(in);
            };
        }

        private byte[] hangUp() {
            LockSupport.parkNanos(hangUpAfterMs * 1_000_000);
            return null;
        }

        private static byte[] versions(RequestHeader header, int... apis) {
            var response = new ApiVersionsResponseData();
            for (int api : apis) {
                response.apiKeys()
                        .add(new ApiVersionsResponseData.ApiVersion()
                                .setApiKey((short) api)
                                .setMaxVersion((short) 4));
            }
            return frame(header, response);
        }

        private static byte[] brokers(RequestHeader header, String host, int port) {
            var response = new MetadataResponseData();
            for (int id : List.of(7, 8)) {
                response.brokers()
                        .add(new MetadataResponseData.MetadataResponseBroker()
                                .setNodeId(id)
                                .setHost(host)
                                .setPort(port));
            }
            return frame(header, response);
        }

        private static byte[] frame(RequestHeader header, ApiMessage response) {
            var id = header.toResponseHeader();
            ByteBuffer body = RequestUtils.serialize(id.data(), id.headerVersion(), response, header.apiVersion());
            return ByteBuffer.allocate(Integer.BYTES + body.remaining())
                    .putInt(body.remaining())
                    .put(body)
                    .array();
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }

    /** Scripts that break or list nodes ask the cluster for them when commands are given. */
    private static final Set<String> HOOKED = Set.of("kill-node", "start-node", "nodes");

    static String[] hooks(ContractTest.Alias script) {
        String[] hooks = {"--kill-command", "false", "--start-command", "false"};
        return HOOKED.contains(script.name()) ? hooks : new String[0];
    }

    static List<ContractTest.Alias> asking() throws Exception {
        return ContractTest.scripts().stream()
                .filter(a -> a.access().needsRunningCluster())
                .toList();
    }

    @Tag("slow")
    @ParameterizedTest(name = "{0}")
    @MethodSource("asking")
    void whatCannotBeTalkedToIsExit10WithTheReason(ContractTest.Alias script, @TempDir Path folder) throws Exception {
        for (Kind kind : EnumSet.complementOf(EnumSet.of(Kind.MUTE))) // which takes the time of --timeout
        try (Planted port = new Planted(kind)) {
                // find-controller can ask a controller.
                if (kind == Kind.CONTROLLER && script.name().equals("find-controller")) continue;
                ContractTest.Ended e = ContractTest.ask(script, folder, port.address(), hooks(script));
                assertEquals(10, e.code(), kind + ": " + e.err());
                assertTrue(
                        e.saysOneLine()
                                && e.err().contains(kind.reason)
                                && e.err().contains(port.address()),
                        kind + ": " + e.err());
                assertFalse(
                        e.err().contains("quorum lost")
                                || e.err().contains("quorum is lost")
                                || e.err().contains("Exception"),
                        kind + ": " + e.err());
                assertEquals("", e.out(), "on stdout");
            }
    }

    @Tag("slow")
    @Test
    void silenceIsLookedIntoBeforeItIsCalledALostQuorum() throws Exception {
        for (Kind kind : Kind.values())
            try (Planted port = new Planted(kind)) {
                Cli.Common common = configured("-b", port.address(), "--timeout", "4s");
                Cli.Exit exit = assertThrows(Cli.Exit.class, common::requireReachable);
                assertEquals(10, exit.code);
                assertTrue(exit.getMessage().contains(kind.reason), exit.getMessage());
            }
    }

    @Tag("slow")
    @Test
    void aListenerThatHangsUpLateIsNotTakenForOneWithoutALogin() throws Exception {
        try (Planted login = new Planted(Kind.SASL)) {
            login.hangUpAfterMs = 2_500;
            Cli.Exit exit = assertThrows(Cli.Exit.class, configured("-b", login.address())::requireReachable);
            assertTrue(exit.getMessage().contains(Kind.SASL.reason), exit.getMessage());
        }
    }

    /** As when the properties of a cluster that ended with the machine are still there. */
    @Test
    void aPortWithoutTheTlsThatIsAskedForIsNamedWithTheFileThatAsks(@TempDir Path folder) throws Exception {
        try (Planted plain = new Planted(Kind.SASL)) {
            Path tls = Files.writeString(folder.resolve("tls.properties"), "security.protocol=SSL");
            TestCluster.Run run =
                    TestCluster.run(FindController::run, "-b", plain.address(), "--command-config", tls.toString());
            String expected = "10 Cannot connect to Kafka at " + plain.address() + " with the settings in " + tls
                    + ": security.protocol requires TLS, but the listener doesn't use it.\n";
            assertEquals(expected, run.code() + " " + run.err());
        }
    }

    @Test
    void aHostThatDoesNotExistIsNamed() {
        TestCluster.Run run = TestCluster.run(FindController::run, "-b", "nowhere.invalid:9092");
        assertEquals(
                "10 Cannot connect to Kafka at nowhere.invalid:9092: the host name is unknown.\n",
                run.code() + " " + run.err());
    }

    @Test
    void aPortOutOfRangeIsWrongUsage() {
        TestCluster.Run run = TestCluster.run(FindController::run, "-b", "localhost:99999");
        assertEquals(2, run.code(), run.toString());
        assertTrue(run.err().contains("'localhost:99999' is not a broker address"), run.err());
    }

    @Tag("slow")
    @Test
    void oneAddressThatCanBeTalkedToIsEnough() throws Exception {
        try (Planted mute = new Planted(Kind.MUTE);
                Planted login = new Planted(Kind.SASL)) {
            String both = mute.address() + "," + login.address();
            Cli.Common reach = configured("-b", both, "--timeout=3s");
            Cli.Exit exit = assertThrows(Cli.Exit.class, reach::requireReachable);
            assertTrue(exit.getMessage().contains(Kind.MUTE.reason), exit.getMessage());
            assertTrue(exit.getMessage().contains(Kind.SASL.reason), exit.getMessage());

            try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
                    Contact contact = Contact.withBroker(
                            configured("-b", both + "," + brokers.address()).clients())) {
                assertEquals(brokers.address(), Endpoint.address(contact.node()));
            }
        }
    }

    @Test
    void findControllerAsksAController() throws Exception {
        try (Planted port = new Planted(Kind.CONTROLLER)) {
            TestCluster.Run run = TestCluster.run(FindController::run, "-b", port.address(), "--timeout", "1s");
            assertTrue(run.err().startsWith("Found a controller at " + port.address() + ". Querying"), run.toString());
            assertEquals(11, run.code(), run.toString());
        }
    }

    // ---- Client properties ----

    @Test
    void propertiesAreReadAsJavaReadsThem(@TempDir Path folder) throws Exception {
        Path file = Files.write(
                folder.resolve("latin1.properties"),
                "# gr\u00fc\u00dfe\nssl.key.password=stra\u00dfe\nclient.id=\\u00e4\n"
                        .getBytes(StandardCharsets.ISO_8859_1));
        Properties read = configured("--command-config", file.toString()).client();
        assertEquals("stra\u00dfe", read.getProperty("ssl.key.password"));
        assertEquals("\u00e4", read.getProperty("client.id"));
    }

    /** Clients resolve it, so that no secret stands in the file. */
    @Test
    void whatAFileTakesFromTheEnvironmentIsKnownBeforeAClientReadsIt(@TempDir Path folder) throws Exception {
        String provider = org.apache.kafka.common.config.provider.EnvVarConfigProvider.class.getName();
        Path file = Files.writeString(
                folder.resolve("env.properties"),
                "bootstrap.servers=${env:PATH}\nconfig.providers=env\nconfig.providers.env.class=" + provider);
        Cli.Common common = configured("--command-config", file.toString());
        assertEquals(System.getenv("PATH"), common.client().getProperty("bootstrap.servers"));
    }

    /** As {@code --command-config <(...)} of a shell, which keeps a password off the disk. */
    @Test
    void propertiesFromAPipeAreReadOnce(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        Thread writer = new Thread(() -> assertDoesNotThrow(() -> Files.writeString(pipe, "client.id=piped")));
        writer.start();
        Cli.Common common = configured("--command-config", pipe.toString());
        assertTimeoutPreemptively(TestCluster.PATIENCE, () -> {
            for (int i = 0; i < 2; i++) assertEquals("piped", common.client().getProperty("client.id"));
        });
    }

    /** A client refuses a request.timeout.ms above the default.api.timeout.ms, which --timeout sets. */
    @Test
    void anApplicationsTimeoutsDoNotContradictTheOption(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("client.properties"), "request.timeout.ms=60000");
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            TestCluster.run(FindController::run, "-b", brokers.address(), "--command-config", "" + file)
                    .exits(0);
        }
    }

    @Test
    void aFileThatCannotBeReadSaysWhy(@TempDir Path folder) throws Exception {
        Path escape = Files.writeString(folder.resolve("escape.properties"), "a=\\u00zz");
        Path closed = Files.writeString(folder.resolve("closed.properties"), "a=b");
        assertTrue(closed.toFile().setReadable(false));
        Map<Path, String> cases = new LinkedHashMap<>(
                Map.of(folder.resolve("none"), "no such file", folder, "directory", escape, "in line 1, a backslash"));
        if (!Files.isReadable(closed)) cases.put(closed, "access denied"); // root may read everything
        cases.forEach((file, why) -> {
            TestCluster.Run e = TestCluster.run(FindController::run, "--command-config", file.toString());
            assertEquals(2, e.code(), e.err());
            assertTrue(
                    e.err().startsWith("Cannot read " + file)
                            && e.err().contains(why)
                            && e.err().lines().count() == 1,
                    e.err());
        });
    }

    /** Else the first key is lost in silence, and with it the address. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void theMarkThatEditorsPutBeforeATextIsNoPartOfIt(String charset, @TempDir Path folder) throws Exception {
        Path file = folder.resolve("client.properties");
        Files.writeString(file, "\ufeffbootstrap.servers=there:1\r\na=b\r\n", Charset.forName(charset));
        Properties client = configured("--command-config", file.toString()).client();
        assertEquals(List.of("there:1", "b"), List.of(client.get("bootstrap.servers"), client.get("a")));
        Files.writeString(file, "bootstrap.servers=there:1", StandardCharsets.UTF_16LE);
        TestCluster.Run run = TestCluster.run(FindController::run, "--command-config", file.toString());
        assertEquals(2, run.code());
        assertTrue(run.err().contains("Save the file as UTF-8"), run.err());
    }

    @Test
    void aPropertyThatCannotBeUsedIsOneSentence(@TempDir Path folder) throws Exception {
        String login = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n";
        Map<String, String> cases = Map.of(
                "none.jks",
                "security.protocol=SSL\nssl.truststore.location=" + folder + "/none.jks\nssl.truststore.password=x",
                "JAAS",
                login + "sasl.jaas.config=PlainLoginModule required username=\"a\" password=\"hunter2\"",
                "no.such.LoginModule",
                login + "sasl.jaas.config=no.such.LoginModule required password=\"hunter2\";",
                "no.such.Reporter",
                "metric.reporters=no.such.Reporter",
                "security.protocol",
                "security.protocol=TLS",
                "request.timeout.ms",
                "retry.backoff.ms=100\nrequest.timeout.ms=soon");
        try (var port = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            for (var wrong : cases.entrySet()) {
                Path file = Files.writeString(folder.resolve("client.properties"), wrong.getValue());
                TestCluster.Run e =
                        TestCluster.run(CreateTopic::run, "-b", port.address(), "--command-config", file.toString());
                assertEquals(2, e.code(), e.err());
                assertTrue(e.err().startsWith("The Kafka client rejected its properties: "), e.err());
                assertTrue(e.err().contains(wrong.getKey()), wrong.getKey() + ": " + e.err());
                assertEquals(1, e.err().lines().count(), e.err());
                assertFalse(e.err().contains("hunter2"), e.err());
            }
        }
    }

    private static Cli.Common configured(String... args) {
        return Connection.of("test", TestCluster.quiet(), event -> {}, List.of(args));
    }
}
