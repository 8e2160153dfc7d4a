package support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.core.cli.Jvm;
import scripts.lib.core.os.OwnFiles;

/**
 * Runs commands with a Windows JDK under Wine, in a new Wine prefix.
 *
 * <p>Wine enforces Windows' rules for open, locked and read-only files, and it has neither signals nor Unix tools. It
 * doesn't imitate consoles, Ctrl-C or NTFS. For example, it lets a process rename a directory that has open files.
 */
public final class Wine implements AutoCloseable {
    /** The space tests the quoting of paths. */
    public static final String WORK_DIRECTORY = "C:\\my lab";

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);

    /** The server exits this long after the last program, even if the tests are killed. */
    private static final int SERVER_PERSISTENCE_SECONDS = 60;

    /** JBang's start scripts run the command that JBang prints if it exits with this code. */
    private static final int JBANG_EXECUTE_EXIT_CODE = 255;

    /** A JVM with the default selector, which is based on wepoll, has crashed in Wine 8's heap code. */
    private static final String SELECTOR_OPTION =
            "-Djava.nio.channels.spi.SelectorProvider=sun.nio.ch.WindowsSelectorProvider";

    /**
     * Since JDK 21, listing the network interfaces calls a function that Wine 8 lacks. The JDK lists them to seed its
     * own random generator, and to choose between the loopback addresses of IPv4 and IPv6. These options avoid both.
     */
    private static final String NO_INTERFACE_LIST_OPTIONS =
            "-Djava.security.properties=C:\\wine.security -Djava.net.preferIPv4Stack=true";

    private static final String SECURITY_PROPERTIES = "security.provider.1=SunMSCAPI\nsecurity.provider.12=SUN\n";

    /** Wine and the JVM print these notices in every run. */
    private static final Pattern NOTICE =
            Pattern.compile("wine: .*|Picked up JAVA_TOOL_OPTIONS.*|.*Attempt to get process group affinity failed.*");

    private static final int KAFKA_JAR_DEPTH_IN_REPOSITORY = 6;

    /** This is the newest JDK for Windows that the tests can get from conda-forge. */
    private static final int JDK_VERSION = 24;

    private static final Path JDK = Path.of(
            System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
            "kraft-lab-tests/windows-jdk-" + JDK_VERSION + "/Library/lib/jvm");

    private final Path prefix;
    private final Path workDirectory;
    private final String classPath;

    /** Aborts the test if Wine or the Windows JDK is missing. */
    public Wine() throws Exception {
        boolean hasWine = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(entry -> Files.isExecutable(Path.of(entry, "wine")));
        assumeTrue(hasWine, "the tests on Windows need Wine");
        assumeTrue(
                Files.exists(JDK.resolve("bin/java.exe")),
                "the tests on Windows need a Windows JDK, as described in tests/README.md");

        prefix = Files.createTempDirectory("kraft-lab-wine");
        workDirectory = Files.createDirectories(prefix.resolve("drive_c/my lab"));
        classPath = classPath(prefix.resolve("tests.jar"));
        Files.writeString(prefix.resolve("drive_c/wine.security"), SECURITY_PROPERTIES);
        awaitOutput(0, start(List.of("wineserver", "-p" + SERVER_PERSISTENCE_SECONDS)));
        awaitOutput(0, start(List.of("wine", "wineboot", "--init")));
    }

    /** Returns the Linux path of a file in {@link #WORK_DIRECTORY}. */
    public Path file(String name) {
        return workDirectory.resolve(name);
    }

    /** Returns the Windows path of the JDK's java.exe. */
    public static String java() {
        return windowsPath(JDK.resolve("bin/java.exe"));
    }

    /** Runs a main class from the tests' class path, checks its exit code, and returns its stdout and stderr. */
    public String run(int expectedExitCode, Class<?> mainClass, String... args) throws Exception {
        return awaitOutput(expectedExitCode, start(mainClass, args));
    }

    public TestCluster.Child start(Class<?> mainClass, String... args) throws IOException {
        return startJava(List.of(mainClass.getName()), args);
    }

    /**
     * Copies the scripts and their catalog into {@link #WORK_DIRECTORY}, and runs an alias from there in the same way
     * as JBang's start script for cmd.exe. JBang has to build it first, because the prefix is new.
     */
    public String runWithJBang(int expectedExitCode, String alias, String... args) throws Exception {
        List<String> jbang = List.of("-jar", windowsPath(JBangJar.find()), "--offline");
        copyFromRepository("scripts");
        copyFromRepository("compose");
        copyFromRepository("jbang-catalog.json");
        String catalog = WORK_DIRECTORY + "\\jbang-catalog.json";
        awaitOutput(0, startJava(jbang, "catalog", "add", "--global", "--name", "kraft-lab", catalog));

        String[] run = TestCluster.with(new String[] {"run", "--java=" + JDK_VERSION, alias + "@kraft-lab"}, args);
        String command = awaitOutput(JBANG_EXECUTE_EXIT_CODE, startJava(jbang, run))
                .lines()
                .filter(line -> line.contains("java.exe "))
                .findFirst()
                .orElseThrow();

        Files.writeString(file("run.cmd"), "@" + command + "\r\n@exit %ERRORLEVEL%\r\n");
        return awaitOutput(expectedExitCode, start(List.of("wine", "cmd", "/c", "run.cmd")));
    }

    private void copyFromRepository(String name) throws IOException {
        try (Stream<Path> paths = Files.walk(Repository.ROOT.resolve(name))) {
            for (Path original : paths.filter(Files::isRegularFile).toList()) {
                Path copy = workDirectory.resolve(Repository.ROOT.relativize(original));
                Files.createDirectories(copy.getParent());
                Files.copy(original, copy);
            }
        }
    }

    /** Returns the number of Windows JVMs that are running in this prefix. */
    public long countJvms() throws Exception {
        return awaitOutput(0, start(List.of("wine", "wmic", "process", "get", "name")))
                .replace("\0", "")
                .lines()
                .filter(line -> line.contains("java.exe"))
                .count();
    }

    private TestCluster.Child startJava(List<String> program, String... args) throws IOException {
        List<String> command = new ArrayList<>(List.of("wine", java()));
        command.addAll(Jvm.LIGHTWEIGHT_OPTIONS);
        command.addAll(program);
        command.addAll(List.of(args));
        return start(command);
    }

    /** The output goes to a file, because Wine's background processes would keep a pipe open. */
    private TestCluster.Child start(List<String> command) throws IOException {
        Path output = Files.createTempFile(prefix, "command", ".out");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(workDirectory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());

        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(List.of("PATH", "HOME", "USER"));
        environment.putAll(Map.of(
                "WINEPREFIX",
                prefix.toString(),
                "WINEDEBUG",
                "-all",
                "WINEDLLOVERRIDES",
                "mscoree=;mshtml=;winemenubuilder.exe=",
                "JAVA_HOME",
                windowsPath(JDK),
                "JAVA_TOOL_OPTIONS",
                SELECTOR_OPTION + " " + NO_INTERFACE_LIST_OPTIONS,
                "CLASSPATH",
                classPath,
                "JBANG_REPO",
                windowsPath(mavenRepository()),
                "JBANG_RUNTIME_SHELL",
                "cmd",
                "JBANG_NO_VERSION_CHECK",
                "true",
                "KRAFT_LAB_HOME",
                WORK_DIRECTORY + "\\home"));
        return new TestCluster.Child(builder.start(), output);
    }

    /** Returns the output with Unix line endings and without the notices of Wine and the JVM. */
    private static String awaitOutput(int expectedExitCode, TestCluster.Child command) throws Exception {
        int exitCode = command.awaitExit(COMMAND_TIMEOUT);
        String output = new String(Files.readAllBytes(command.out()), UTF_8)
                .lines()
                .filter(NOTICE.asMatchPredicate().negate())
                .collect(Collectors.joining("\n"));
        assertEquals(expectedExitCode, exitCode, output);
        return output;
    }

    /** Returns the tests' class path, in which a copy that the Windows JDK can load replaces the tests' own jar. */
    private static String classPath(Path copy) throws Exception {
        Path ownJar = Path.of(
                Wine.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        ClassVersions.copyFor(JDK_VERSION, ownJar, copy);

        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .map(entry -> windowsPath(entry.equals(ownJar) ? copy : entry))
                .collect(Collectors.joining(";"));
    }

    private static Path mavenRepository() {
        Path path = Path.of(
                Admin.class.getProtectionDomain().getCodeSource().getLocation().getPath());
        for (int level = 0; level < KAFKA_JAR_DEPTH_IN_REPOSITORY; level++) {
            path = path.getParent();
        }
        return path;
    }

    private static String windowsPath(Path path) {
        return "Z:" + path.toAbsolutePath().normalize().toString().replace('/', '\\');
    }

    /** Stops every program in this prefix, and deletes the prefix. */
    @Override
    public void close() throws IOException {
        start(List.of("wineserver", "--kill")).process().onExit().join();
        start(List.of("wineserver", "--wait")).process().onExit().join();
        OwnFiles.delete(prefix);
    }
}
