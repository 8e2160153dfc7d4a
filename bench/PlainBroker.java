package bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;

/**
 * Runs one Apache Kafka node with the JVM's own compilers and collector. It replicates nothing, so that it takes as
 * little from the client as a real broker can.
 */
final class PlainBroker implements AutoCloseable {
    enum Listener {
        PLAINTEXT(28192),
        SSL(28194),
        SASL_SSL(28195);

        private final int port;

        Listener(int port) {
            this.port = port;
        }

        String address() {
            return "127.0.0.1:" + port;
        }
    }

    /** A disk would stall the broker whenever the kernel writes its cache back. */
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private static final long MAX_DATA_BYTES = 6_000_000_000L;
    private static final int PARTITIONS = 4;
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    private static final String SERVER_PROPERTIES = """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@127.0.0.1:28193
        controller.listener.names=CONTROLLER
        listeners=CONTROLLER://127.0.0.1:28193,PLAINTEXT://%s,SSL://%s,SASL_SSL://%s
        listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
        log.dirs=%s
        ssl.keystore.location=%s
        ssl.keystore.password=benchmark
        sasl.enabled.mechanisms=PLAIN
        listener.name.sasl_ssl.plain.sasl.jaas.config=%s user_bench="benchmark";
        offsets.topic.replication.factor=1
        group.initial.rebalance.delay.ms=0
        log.initial.task.delay.ms=1000
        log.retention.check.interval.ms=3000
        """;

    private static final String CLIENT_PROPERTIES = """
        security.protocol=%s
        ssl.truststore.location=%s
        ssl.truststore.password=benchmark
        sasl.mechanism=PLAIN
        sasl.jaas.config=%s username="bench" password="benchmark";
        """;

    private final Path directory;
    private final Path data;
    private final Path keyStore;
    private final Process process;

    PlainBroker(Commands commands) throws Exception {
        directory = Files.createDirectories(commands.home.resolve("broker"));
        boolean fitsInMemory = SHARED_MEMORY.toFile().getUsableSpace() > MAX_DATA_BYTES;
        data = Files.createTempDirectory(fitsInMemory ? SHARED_MEMORY : directory, "kraft-lab-bench");
        keyStore = directory.resolve("key.p12");
        commands.time(Path.of(Commands.java()).resolveSibling("keytool")
                + " -genkeypair -keyalg EC -dname CN=localhost -ext san=ip:127.0.0.1 -storepass benchmark -keystore "
                + keyStore);

        Path settings = Files.writeString(
                directory.resolve("server.properties"),
                SERVER_PROPERTIES.formatted(
                        Listener.PLAINTEXT.address(),
                        Listener.SSL.address(),
                        Listener.SASL_SSL.address(),
                        data,
                        keyStore,
                        LOGIN));
        String classPath = System.getProperty("java.class.path");
        commands.time(Commands.java() + " -cp " + classPath + " kafka.tools.StorageTool format --cluster-id="
                + Uuid.randomUuid() + " -c " + settings);

        process = new ProcessBuilder(Commands.java(), "-Xmx1g", "-cp", classPath, "kafka.Kafka", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("server.log").toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Waits for the broker if it is still starting. */
    void createTopic(String name, Map<String, String> settings) throws InterruptedException, IOException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", (Object) Listener.PLAINTEXT.address()))) {
            admin.createTopics(List.of(new NewTopic(name, PARTITIONS, (short) 1).configs(settings)))
                    .all()
                    .get();
        } catch (ExecutionException e) {
            throw new IOException("The broker couldn't create " + name + ". Is one of its ports in use?", e);
        }
    }

    /** Returns the options with which either tool connects to the listener. */
    String clientOptions(Listener listener) throws IOException {
        Path file = directory.resolve(listener + ".properties");
        Files.writeString(file, CLIENT_PROPERTIES.formatted(listener, keyStore, LOGIN));
        return " --bootstrap-server " + listener.address() + " --command-config " + file;
    }

    double cpuSeconds() {
        return Commands.cpu(List.of(process.toHandle()));
    }

    @Override
    public synchronized void close() {
        process.destroyForcibly().onExit().join();
        try {
            Commands.delete(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
