package support;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import scripts.KillNode;
import scripts.Lab;
import scripts.PerfTest;
import scripts.ResilientConsumer;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.lib.cluster.embedded.ClassArchive;
import scripts.lib.core.cli.Jvm;

/**
 * A CDS archive beside the tests' jar: with it, lanes and the scripts that tests start as children, some hundred, need
 * less CPU time to start.
 */
public class ChildArchive {
    private static final Path FILE = Path.of(ChildArchive.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .getPath())
            .resolveSibling("children.jsa");

    private static final Path HUGE_PAGE_MODES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    /** Returns the command of a script's JVM, up to further options or the class. */
    public static List<String> java() {
        return java(Files.exists(FILE) ? "-XX:SharedArchiveFile=" + FILE : "-Xshare:auto");
    }

    private static List<String> java(String... options) {
        List<String> command = new ArrayList<>(List.of(ClassArchive.java()));
        command.addAll(Jvm.LIGHTWEIGHT_OPTIONS);
        command.addAll(List.of("-Xlog:disable", "-Xlog:all=warning,cds*=off:stderr"));
        if (hasHugePages()) {
            command.add("-XX:+UseTransparentHugePages");
        }
        // By default, every JVM moves the archive to a random address, which takes longer the larger it is.
        command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0"));
        // Most of these JVMs exit before they gain from compiling a method that they have called only 200 times.
        command.add("-XX:CompileThresholdScaling=4");
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        return command;
    }

    /** Huge pages save page faults, but the JVM prints a warning if it can't get them. */
    private static boolean hasHugePages() {
        try {
            return !Files.readString(HUGE_PAGE_MODES).contains("[never]");
        } catch (IOException notLinux) {
            return false;
        }
    }

    /** Creates it in the background if it is missing. Until then, and without it, the tests run as well. */
    static void createMeanwhile() {
        Thread creation = new Thread(
                () -> {
                    try {
                        create();
                    } catch (IOException | InterruptedException e) {
                        System.err.println("The tests go on without a CDS archive: " + e);
                    }
                },
                "archive");
        creation.setDaemon(true);
        creation.start();
    }

    private static void create() throws IOException, InterruptedException {
        if (Files.exists(FILE)) return;
        Path made = Path.of(FILE + "." + ProcessHandle.current().pid());
        List<String> command = new ArrayList<>(java("-XX:ArchiveClassesAtExit=" + made));
        command.add(ChildArchive.class.getName());
        int exitCode = new ProcessBuilder(command)
                .directory(FILE.getParent().toFile()) // a JVM may crash as it writes an archive, and leaves its report
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
        if (exitCode != 0) {
            Files.deleteIfExists(made);
            throw new IOException("The JVM that creates it exited with code " + exitCode + ".");
        }
        if (Files.exists(made)) {
            Files.move(made, FILE, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Loads the classes in the JAR that contains the given class, without initializing them. */
    private static void loadClassesBeside(Class<?> member) throws Exception {
        Path jar = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (JarFile file = new JarFile(jar.toFile())) {
            for (JarEntry entry : Collections.list(file.entries())) {
                if (entry.getName().endsWith(".class")) {
                    tryLoad(entry.getName().replaceFirst("\\.class$", "").replace('/', '.'));
                }
            }
        }
    }

    private static void tryLoad(String className) {
        try {
            Class.forName(className, false, ChildArchive.class.getClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
            // The class needs an optional library, so no test uses it.
        }
    }

    /** Loads the classes that most scripts need. */
    public static void main(String... args) throws Exception {
        loadClassesBeside(Lab.class);
        loadClassesBeside(Admin.class);

        PrintWriter nowhere = new PrintWriter(java.io.Writer.nullWriter());
        List<TestCluster.Script> scripts = List.of(
                KillNode::run, PerfTest::run, WatchIsr::run, ResilientProducer::run, ResilientConsumer::run, Lab::run);
        for (TestCluster.Script script : scripts) script.run(nowhere, nowhere, "--help");
        // An Admin that is closed waits for its last question to be given up.
        Map<String, Object> noCluster = Map.of(
                "bootstrap.servers",
                "127.0.0.1:1",
                "max.block.ms",
                1000,
                "request.timeout.ms",
                1000,
                "default.api.timeout.ms",
                1000);
        try (Admin admin = Admin.create(noCluster);
                var producer = new KafkaProducer<>(noCluster, new ByteArraySerializer(), new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<>(noCluster, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition("none", 0)));
            consumer.poll(Duration.ofMillis(100));
            admin.describeCluster().nodes().get(1, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException expected) {
            // There is no cluster, so either this thread or the client gives up first.
        }
    }
}
