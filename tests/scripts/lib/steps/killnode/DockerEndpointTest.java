package scripts.lib.steps.killnode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import com.sun.net.httpserver.HttpServer;
import java.io.*;
import java.net.*;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.*;
import java.security.MessageDigest;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.KillNode;
import scripts.lib.core.os.LocalProcess;
import support.ChildArchive;
import support.TestCluster;

/**
 * Checks, without an engine, which Docker endpoint kill-node uses and how it reports one it cannot reach. The answers
 * depend on whether the lab's ports are open. So the tests run in the Docker lane, whose containers publish them.
 */
@Tag("docker")
class DockerEndpointTest {
    @TempDir
    Path home;

    private record Ended(int code, String said) {}

    @BeforeAll
    static void freeThePorts() throws Exception {
        TestCluster.down();
    }

    /** Runs kill-node in its own JVM without the user's Docker settings. */
    private Ended killNode(Map<String, String> environment, String... options) throws Exception {
        return killNode(List.of(), System.getProperty("java.class.path"), environment, options);
    }

    private Ended killNode(List<String> prefix, String classPath, Map<String, String> environment, String... options)
            throws Exception {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(ChildArchive.java());
        command.addAll(List.of("-Duser.home=" + home, "-cp", classPath, "scripts.KillNode", "1", "--dry-run"));
        command.addAll(List.of(options));
        File out = home.resolve("out").toFile();
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(out);
        builder.environment().keySet().removeIf(k -> k.startsWith("DOCKER_"));
        builder.environment().put("KRAFT_LAB_HOME", home.toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            assertTrue(process.waitFor(60, TimeUnit.SECONDS));
        } finally {
            process.destroyForcibly();
        }
        return new Ended(process.exitValue(), Files.readString(out.toPath()).strip());
    }

    @ParameterizedTest
    @CsvSource({
        "unix:///nowhere/docker.sock, No such file or directory",
        "tcp://127.0.0.1:1, Connection refused",
        "ssh://me@there, Unsupported protocol scheme",
        "http://127.0.0.1:1, Unsupported protocol scheme",
        "nonsense, ''",
        "tcp://:2375, ''"
    })
    void anEngineThatIsNotThereIsOneSentence(String host, String reason) throws Exception {
        Ended run = killNode(Map.of("DOCKER_HOST", host), "--runtime", "docker");
        assertEquals(10, run.code, run.said);
        assertTrue(
                run.said.startsWith("Cannot reach a Docker engine at " + host + " (") && run.said.contains(reason),
                run.said);
        assertTrue(run.said.contains("DOCKER_HOST") && run.said.contains("ssh:// isn't supported"), run.said);
        assertEquals(1, run.said.lines().count(), run.said);
    }

    /** docker-java would take the default engine, and its containers are another lab. */
    @Test
    void aContextThatIsNotThereIsNotReplacedByTheDefault() throws Exception {
        Ended chosen = killNode(Map.of("DOCKER_CONTEXT", "elsewhere"), "--runtime", "docker");
        assertEquals(
                "2 The Docker context 'elsewhere' doesn't exist",
                chosen.code + " " + chosen.said.split("\\. ")[0]);
        Files.writeString(
                Files.createDirectories(home.resolve(".docker")).resolve("config.json"),
                "{\"currentContext\":\"gone\"}");
        Ended used = killNode(Map.of(), "--runtime", "docker");
        assertEquals(
                "2 The Docker context 'gone' doesn't exist",
                used.code + " " + used.said.split("\\. ")[0]);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " \n", "null"})
    void anEmptyConfigurationHasNoSettings(String text) throws Exception {
        assertEquals(Map.of(), DockerEngine.readJson(Files.writeString(home.resolve("config.json"), text)));
    }

    @Test
    void emptyCredentialsDoNotHideTheCurrentContext() throws Exception {
        HttpServer engine = engineWithoutContainers();
        try {
            writeContext("mine", "tcp://127.0.0.1:" + engine.getAddress().getPort());
            Files.writeString(
                    home.resolve(".docker/config.json"),
                    "{\"auths\":{\"a\":{\"auth\":\"\"}},\"currentContext\":\"mine\"}");

            Ended run = killNode(Map.of(), "--runtime", "docker");

            assertEquals("The lab's containers don't exist", run.said.split("\\. ")[0]);
        } finally {
            engine.stop(0);
        }
    }

    @Test
    void aContextWithAnInvalidHostIsNamed() throws Exception {
        Path file = writeContext("mine", "127.0.0.1:1");

        Ended run = killNode(Map.of("DOCKER_CONTEXT", "mine"), "--runtime", "docker");

        assertEquals(new Ended(2, "The Host in " + file + " isn't a URL such as tcp://HOST:PORT."), run);
    }

    private Path writeContext(String name, String host) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8));
        Path directory = home.resolve(".docker/contexts/meta/" + HexFormat.of().formatHex(hash));
        return Files.writeString(
                Files.createDirectories(directory).resolve("meta.json"),
                "{\"Endpoints\":{\"docker\":{\"Host\":\"" + host + "\"}}}");
    }

    @Test
    void aDamagedConfigurationIsNamedOnlyIfDockerIsNeeded() throws Exception {
        Path file = Files.createDirectories(home.resolve(".docker")).resolve("config.json");
        Files.writeString(file, "{\"auths\":");

        Ended docker = killNode(Map.of(), "--runtime", "docker");
        assertTrue(docker.said.startsWith("Cannot read Docker's " + file + ": "), docker.said);

        Ended automatic = killNode(Map.of());
        assertTrue(automatic.said.startsWith("No local cluster was found."), automatic.said);
    }

    /** Podman doesn't report the network's name as the network mode, and an older client sends "all" as it is. */
    @Test
    void aNodeIsReconnectedToTheNetworkOfTheComposeFile() throws Exception {
        String container = """
            {"Id":"c1","State":{"Running":true,"Paused":false},"NetworkSettings":{"Networks":{}},
             "Config":{"Env":[],"Labels":{"kraft-lab.node":"1","com.docker.compose.service":"kafka01"}},
             "HostConfig":{"NetworkMode":"bridge","CapDrop":["all"],"PortBindings":{"1/tcp":[]}}}\
            """;
        List<String> changes = new CopyOnWriteArrayList<>();
        HttpServer engine = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        engine.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (exchange.getRequestMethod().equals("POST")) {
                changes.add(path);
            }
            byte[] body = (path.endsWith("/containers/json") ? "[{\"Id\":\"c1\"}]" : container).getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        engine.start();
        try {
            String host = "tcp://127.0.0.1:" + engine.getAddress().getPort();
            TestCluster.Child child = TestCluster.child(
                    Map.of("DOCKER_HOST", host), KillNode.class, "1", "--restore", "--no-wait", "--runtime=docker");

            assertEquals(0, child.awaitExit(), child.text());
            assertEquals(List.of("/networks/kraft-lab_default/connect"), changes);
        } finally {
            engine.stop(0);
        }
    }

    /** The default socket may be what a context names. This engine only has the same path in its address. */
    @Test
    void aContextMayNameTheDefaultSocket() throws Exception {
        HttpServer engine = engineWithoutContainers();
        byte[] hash = MessageDigest.getInstance("SHA-256").digest("mine".getBytes(UTF_8));
        Path context = home.resolve(".docker/contexts/meta/" + HexFormat.of().formatHex(hash));
        String host = "tcp://127.0.0.1:" + engine.getAddress().getPort() + "/var/run/docker.sock";
        String meta = "{\"Name\":\"mine\",\"Endpoints\":{\"docker\":{\"Host\":\"" + host + "\"}}}";
        Files.writeString(Files.createDirectories(context).resolve("meta.json"), meta);
        try {
            Ended run = killNode(Map.of("DOCKER_CONTEXT", "mine"), "--runtime", "docker");
            assertEquals("The lab's containers don't exist", run.said.split("\\. ")[0]);
        } finally {
            engine.stop(0);
        }
    }

    /** A hung daemon still accepts connections but never answers. */
    @Tag("nightly")
    @ParameterizedTest
    @CsvSource({"unix", "tcp"})
    void anEngineThatHangsIsGivenUp(String scheme) throws Exception {
        boolean unix = scheme.equals("unix");
        Path file = home.resolve("docker.sock");
        try (ServerSocketChannel silent =
                unix ? ServerSocketChannel.open(StandardProtocolFamily.UNIX) : ServerSocketChannel.open()) {
            silent.bind(
                    unix
                            ? UnixDomainSocketAddress.of(file)
                            : new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String host = unix
                    ? "unix://" + file
                    : "tcp://127.0.0.1:" + ((InetSocketAddress) silent.getLocalAddress()).getPort();
            Ended run = assertTimeout(
                    TestCluster.BELOW_DEFAULT_TIMEOUT,
                    () -> killNode(Map.of("DOCKER_HOST", host), "--runtime", "docker", "--timeout", "1500ms"));
            assertEquals(10, run.code, run.said);
            assertTrue(run.said.startsWith("Cannot reach a Docker engine at " + host + " (timed out). "), run.said);
        }
    }

    @Test
    void anEngineThatRefusesIsQuoted() throws Exception {
        HttpServer engine = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        engine.createContext("/", exchange -> {
            byte[] answer = "{\"message\":\"the disk is full\"}".getBytes(UTF_8);
            exchange.sendResponseHeaders(500, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        engine.start();
        try {
            Ended run = killNode(
                    Map.of(
                            "DOCKER_HOST",
                            "tcp://127.0.0.1:" + engine.getAddress().getPort()),
                    "--runtime",
                    "docker");
            assertEquals(1, run.code, run.said);
            assertTrue(run.said.matches("Docker rejected the request: .*the disk is full.*"), run.said);
        } finally {
            engine.stop(0);
        }
    }

    /**
     * The docker command does not always forward a signal to its plugin, which would go on creating containers in the
     * background.
     */
    @Tag("nightly")
    @Test
    void anInterruptedLabEndsComposeAndWhatItStarted() throws Exception {
        HttpServer engine = engineWithoutContainers();
        Path bin = Files.createDirectory(home.resolve("bin")),
                pid = home.resolve("pid"),
                down = home.resolve("down"),
                out = home.resolve("lab.out");
        Files.writeString(
                bin.resolve("docker"),
                "#!/bin/sh\ncase \"$*\" in\n*' up '*) trap '' TERM; sleep 300 & echo $! > " + pid
                        + "; wait ;;\n*' down '*) case $(ps -o stat= -p $(cat " + pid + ")) in ''|Z*) touch " + down
                        + " ;; esac ;;\nesac\n");
        assertTrue(bin.resolve("docker").toFile().setExecutable(true));
        Process lab = startLab(engine, bin, out);
        try {
            TestCluster.await(
                    "compose up",
                    () -> !lab.isAlive()
                            || Files.exists(pid) && !Files.readString(pid).isBlank());
            assertTrue(lab.isAlive(), Files.readString(out));
            new ProcessBuilder("kill", "-INT", "" + lab.pid()).start().waitFor();
            assertTrue(lab.waitFor(120, TimeUnit.SECONDS), Files.readString(out));
            assertEquals(130, lab.exitValue(), Files.readString(out));
            assertTrue(
                    Files.exists(down),
                    "compose down came when what made containers was gone: " + Files.readString(out));
        } finally {
            lab.destroyForcibly();
            engine.stop(0);
        }
    }

    /** Ctrl-C in a terminal reaches all that runs there, unless it has a session of its own. */
    @Test
    void ctrlCDoesNotCutOffWhatAFailedLabCleansUp() throws Exception {
        HttpServer engine = engineWithoutContainers();
        Path bin = Files.createDirectory(home.resolve("bin")), down = home.resolve("down"), out = home.resolve("out");
        String cases = " *' up '*) exit 1 ;; *' down '*) echo began > %1$s; sleep 1; echo ended >> %1$s; exit 1 ;; ";
        Files.writeString(bin.resolve("docker"), "#!/bin/sh\ncase \"$*\" in" + cases.formatted(down) + "esac\n");
        assertTrue(bin.resolve("docker").toFile().setExecutable(true));
        Process lab = startLab(engine, bin, out);
        try {
            TestCluster.await("compose down", () -> !lab.isAlive() || Files.exists(down));
            new ProcessBuilder("kill", "-INT", "--", "-" + lab.pid()).start().waitFor();
            assertTrue(lab.waitFor(120, TimeUnit.SECONDS), Files.readString(out));
            assertEquals("began\nended\n", Files.readString(down), Files.readString(out));
            String remedy = "The nodes that the lab started are still running. Stop them with `docker compose -f ";
            assertTrue(Files.readString(out).contains(remedy), Files.readString(out));
        } finally {
            lab.destroyForcibly();
            engine.stop(0);
        }
    }

    private static HttpServer engineWithoutContainers() throws IOException {
        HttpServer engine = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        engine.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("[]".getBytes(UTF_8));
            exchange.close();
        });
        engine.start();
        return engine;
    }

    /** Starts a lab in a process group of its own, as in a terminal. */
    private Process startLab(HttpServer engine, Path bin, Path out) throws Exception {
        List<String> command = new ArrayList<>(LocalProcess.detached());
        command.addAll(TestCluster.signalled());
        command.addAll(ChildArchive.java());
        command.addAll(List.of(
                "-Duser.home=" + home,
                "scripts.Lab",
                "--runtime",
                "docker",
                "--out",
                home.resolve("run").toString()));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(out.toFile());
        builder.environment()
                .putAll(Map.of(
                        "DOCKER_HOST",
                        "tcp://127.0.0.1:" + engine.getAddress().getPort(),
                        "PATH",
                        bin + File.pathSeparator + System.getenv("PATH"),
                        "KRAFT_LAB_HOME",
                        home.resolve("lab").toString()));
        return builder.start();
    }

    @Test
    void withoutClusterAndEngineBothWaysAreNamed() throws Exception {
        Ended run = killNode(Map.of("DOCKER_HOST", "unix:///nowhere/docker.sock"));
        assertEquals(10, run.code, run.said);
        assertTrue(
                run.said.contains("cluster up")
                        && run.said.contains("--runtime docker")
                        && run.said.contains("--kill-command"),
                run.said);
        assertEquals(1, run.said.lines().count(), run.said);
    }
}
