package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.raft.DynamicVoters;
import scripts.lib.cluster.embedded.KafkaJvm;

/**
 * Kafka processes whose settings a test edits as an operator would, including wrongly. Each process has a number from 1
 * to 4, which is also its node ID unless the test changes that.
 */
public final class PlainCluster {
    private static final int MAX_PROCESSES = 4;

    /** The listeners of each process. Nothing listens on the unused port. */
    public enum Port {
        CLIENT,
        APPS,
        TLS,
        INTERNAL,
        CONTROLLER,
        UNUSED
    }

    private final Path directory;
    private final List<Integer> ports = Ports.reserve(MAX_PROCESSES * Port.values().length);
    private final Map<Integer, Properties> settings = new HashMap<>();
    private final Map<Integer, Process> processes = new HashMap<>();

    public PlainCluster(Path directory) {
        TestRun.needs("cluster");
        this.directory = directory;
    }

    public String address(int number, Port port) {
        return "127.0.0.1:" + ports.get((number - 1) * Port.values().length + port.ordinal());
    }

    public String addresses(Port port, int... numbers) {
        return IntStream.of(numbers).mapToObj(number -> address(number, port)).collect(Collectors.joining(","));
    }

    /** Returns a value for the setting listeners, or for advertised.listeners. */
    public String listeners(int number, Port... listeners) {
        return List.of(listeners).stream()
                .map(port -> port + "://" + address(number, port))
                .collect(Collectors.joining(","));
    }

    /** Returns a value for controller.quorum.voters. */
    public String voters(int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(number -> number + "@" + address(number, Port.CONTROLLER))
                .collect(Collectors.joining(","));
    }

    /** Changes settings in the form NAME=VALUE. They take effect at the next start. */
    public void set(int number, String... pairs) {
        Properties properties = settings.computeIfAbsent(number, this::defaults);
        for (String pair : pairs) {
            String[] nameAndValue = pair.split("=", 2);
            properties.put(nameAndValue[0], nameAndValue[1]);
        }
    }

    public String get(int number, String name) {
        return settings.get(number).getProperty(name);
    }

    /** @param initialControllers the voters of a dynamic quorum with their directory IDs, or an empty string */
    public void format(int number, String clusterId, String initialControllers) throws Exception {
        Properties properties = settings.get(number);
        Formatter formatter = new Formatter()
                .setPrintStream(new PrintStream(OutputStream.nullOutputStream()))
                .setClusterId(clusterId)
                .setNodeId(Integer.parseInt(properties.getProperty("node.id")))
                .setControllerListenerName(Port.CONTROLLER.name())
                .setMetadataLogDirectory(logDirectory(number).toString())
                .setDirectories(List.of(properties.getProperty("log.dirs").split(",")))
                .setHasDynamicQuorum(!properties.containsKey("controller.quorum.voters"));
        if (!initialControllers.isEmpty()) {
            formatter.setInitialControllers(DynamicVoters.parse(initialControllers));
        }
        formatter.run();
    }

    public static String newId() {
        return Uuid.randomUuid().toString();
    }

    /** Starts the processes without waiting for them. */
    public void start(int... numbers) throws IOException {
        for (int number : numbers) {
            try (Writer file = Files.newBufferedWriter(settingsFile(number))) {
                settings.get(number).store(file, null);
            }

            List<String> command = new ArrayList<>(KafkaJvm.command());
            command.add(settingsFile(number).toString());
            var log = ProcessBuilder.Redirect.appendTo(
                    directory.resolve(number + ".log").toFile());
            processes.put(
                    number,
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(log)
                            .start());
        }
    }

    /** A broker responds once it is registered and unfenced. */
    public void awaitBrokers(int... numbers) throws Exception {
        for (int number : numbers) {
            int port = Utils.getPort(address(number, Port.INTERNAL));
            TestCluster.await("broker " + number, () -> {
                if (!isRunning(number)) {
                    throw new AssertionError("Process " + number + " has exited:\n" + errors(number));
                }
                return Ports.answers("127.0.0.1", port, 1_000);
            });
        }
    }

    public boolean isRunning(int number) {
        return processes.containsKey(number) && processes.get(number).isAlive();
    }

    public void kill(int number) throws InterruptedException {
        processes.get(number).destroyForcibly().waitFor();
    }

    /** Shuts a process down cleanly. */
    public void stop(int number) throws Exception {
        processes.get(number).destroy();
        TestCluster.await("the end of process " + number, () -> !isRunning(number));
    }

    /** Suspends a process until it is killed. */
    public void pause(int number) throws Exception {
        String pid = String.valueOf(processes.get(number).pid());
        assertEquals(0, new ProcessBuilder("kill", "-STOP", pid).start().waitFor());
    }

    /** Shuts a process down cleanly, changes its settings, and waits until its broker is back. */
    public void restartWith(int number, String... pairs) throws Exception {
        stop(number);
        set(number, pairs);
        start(number);
        awaitBrokers(number);
    }

    public void deleteLogDirectory(int number) throws IOException {
        Utils.delete(logDirectory(number).toFile());
    }

    public Path logDirectory(int number) {
        return directory.resolve("data" + number);
    }

    public Path settingsFile(int number) {
        return directory.resolve(number + ".properties");
    }

    public void killAll() throws InterruptedException {
        for (int number : processes.keySet()) {
            kill(number);
        }
    }

    private String errors(int number) throws IOException {
        return Files.readAllLines(directory.resolve(number + ".log")).stream()
                .filter(line -> line.contains("ERROR") || line.contains("Exception"))
                .limit(10)
                .collect(Collectors.joining("\n"));
    }

    private Properties defaults(int number) {
        Properties properties = new Properties();
        properties.put("node.id", String.valueOf(number));
        properties.put("process.roles", "broker,controller");
        properties.put("log.dirs", logDirectory(number).toString());
        properties.put("listeners", listeners(number, Port.CLIENT, Port.INTERNAL, Port.CONTROLLER));
        properties.put("controller.listener.names", Port.CONTROLLER.name());
        properties.put("inter.broker.listener.name", Port.INTERNAL.name());
        properties.put(
                "listener.security.protocol.map",
                "CLIENT:PLAINTEXT,APPS:PLAINTEXT,TLS:SSL,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT");
        properties.put("log.cleaner.dedupe.buffer.size", "2097152");
        properties.put("auto.leader.rebalance.enable", "false");
        properties.put("broker.heartbeat.interval.ms", "500");
        properties.put("broker.session.timeout.ms", "5000");
        properties.put("replica.lag.time.max.ms", String.valueOf(RestartTrial.REPLICA_LAG_TIME.toMillis()));

        // A busy machine must not cause an election, because some misconfigured quorums never finish one.
        properties.put("controller.quorum.fetch.timeout.ms", "5000");
        return properties;
    }
}
