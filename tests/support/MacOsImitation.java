package support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import scripts.lib.cluster.embedded.ClassArchive;
import scripts.lib.core.cli.Jvm;

/**
 * Runs commands on Linux without the features that macOS lacks:
 *
 * <ul>
 *   <li>The commands share a network namespace whose only IPv4 address is 127.0.0.1.
 *   <li>The PATH contains only a few tools that macOS has. They come from BusyBox, which rejects most GNU options.
 *   <li>The environment doesn't contain the machine's name.
 *   <li>kraft-lab's classes can't find /proc, because they run from a copy in which that path is misspelled.
 * </ul>
 *
 * <p>The JVM can't run on Linux without /proc, so the JDK and the libraries still use it. {@link ProcessHandle}
 * therefore works, as it does on macOS by other means. The kernel, the file system, /dev and {@code os.name} are still
 * those of Linux, and the commands don't go through the launcher.
 */
public final class MacOsImitation implements AutoCloseable {
    private static final List<String> BUSYBOX_TOOLS =
            List.of("sh", "cat", "env", "head", "kill", "mv", "rm", "sleep", "stty", "tail", "test", "uname");

    /** The first tier needs these tools too. The labs must work without them. */
    private static final List<String> BUSYBOX_TEST_TOOLS =
            List.of("cp", "date", "dirname", "false", "mkfifo", "printf", "seq", "touch", "tr", "true", "yes");

    /** These tools come with macOS or its command line tools, but not with BusyBox. */
    private static final List<String> INSTALLED_TEST_TOOLS = List.of("git", "perl");

    /** BusyBox may be built without nice. The only call is {@code nice -n 19 COMMAND}. */
    private static final String NICE_SCRIPT = "#!/bin/sh\nshift 2\nexec \"$@\"\n";

    private static final String PROC_PATH = "/proc/";

    /** This has the same length as the real path, so replacing the bytes keeps a class file valid. */
    private static final String MISSING_PROC_PATH = "/pr0c/";

    private static final String READY = "ready";

    /** The shell keeps the namespace alive until its input is closed, which also happens if this JVM dies. */
    private static final String NETWORK_SETUP = "busybox ip link set lo up"
            + " && busybox ip address del 127.0.0.1/8 dev lo"
            + " && busybox ip address add 127.0.0.1/32 dev lo"
            + " && echo " + READY + " && read -r line";

    private final Path directory;
    private final Path toolDirectory;
    private final String nsenter;
    private final String setsid;
    private final String classPath;
    private final Process namespaceHolder;
    private final List<Process> children = new ArrayList<>();

    /** Aborts the test if this machine can't provide the imitation. */
    public MacOsImitation(Path directory) throws Exception {
        this.directory = Files.createDirectories(directory);
        nsenter = requireTool("nsenter").toString();
        setsid = requireTool("setsid").toString();
        toolDirectory = installTools(requireTool("busybox"));
        classPath = createClassPath();
        namespaceHolder = createNamespace();
    }

    private static Optional<Path> findTool(String name) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(entry -> Path.of(entry, name).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static Path requireTool(String name) {
        return findTool(name).orElseGet(() -> abort("imitating macOS needs Linux with " + name));
    }

    private Path installTools(Path busybox) throws IOException {
        Path tools = Files.createDirectories(directory.resolve("bin"));

        // JUnit warns about links that lead out of a temporary directory, so the tools link to a copy.
        Path copy = Files.copy(busybox, directory.resolve("busybox"));
        for (String name : BUSYBOX_TOOLS) {
            Files.createSymbolicLink(tools.resolve(name), copy);
        }

        writeScript(tools.resolve("nice"), NICE_SCRIPT);
        return tools;
    }

    private Path installTestTools() throws IOException {
        Path tools = Files.createDirectories(directory.resolve("test-bin"));
        for (String name : BUSYBOX_TEST_TOOLS) {
            Files.createSymbolicLink(tools.resolve(name), directory.resolve("busybox"));
        }
        for (String name : INSTALLED_TEST_TOOLS) {
            writeScript(tools.resolve(name), "#!/bin/sh\nexec '" + requireTool(name) + "' \"$@\"\n");
        }

        // On macOS, sh is bash. BusyBox's sh would run its built-in setsid, unshare and ip whatever the PATH is.
        Path bash = Files.copy(requireTool("bash"), tools.resolve("bash"));
        Files.createSymbolicLink(tools.resolve("sh"), bash);
        return tools;
    }

    private static void writeScript(Path file, String text) throws IOException {
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Returns the tests' class path, in which kraft-lab's jar is replaced with a copy that can't find /proc. */
    private String createClassPath() throws Exception {
        Path original = Path.of(
                Jvm.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        assumeTrue(Files.isRegularFile(original), "imitating macOS needs the tests' classes in a jar");
        Path copy = directory.resolve("without-proc.jar");
        copyWithoutProc(original, copy);

        List<String> entries = new ArrayList<>(List.of(copy.toString()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!Path.of(entry).toRealPath().equals(original.toRealPath())) {
                entries.add(entry);
            }
        }
        return String.join(File.pathSeparator, entries);
    }

    /** Loads a class again, together with a copy of kraft-lab's classes that can't find /proc. This needs no root. */
    public static Class<?> loadWithoutProc(Class<?> type) throws ClassNotFoundException {
        ClassLoader loader = new ClassLoader(type.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (!name.startsWith("scripts.")) {
                    return super.loadClass(name, resolve);
                }
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }

            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                    byte[] code = new String(in.readAllBytes(), ISO_8859_1)
                            .replace(PROC_PATH, MISSING_PROC_PATH)
                            .getBytes(ISO_8859_1);
                    return defineClass(name, code, 0, code.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        };
        return loader.loadClass(type.getName());
    }

    private static void copyWithoutProc(Path original, Path copy) throws IOException {
        boolean hasReplaced = false;
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(original));
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(copy))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                String content = new String(in.readAllBytes(), ISO_8859_1);
                if (entry.getName().matches("scripts/.*\\.class") && content.contains(PROC_PATH)) {
                    content = content.replace(PROC_PATH, MISSING_PROC_PATH);
                    hasReplaced = true;
                }

                out.putNextEntry(new ZipEntry(entry.getName()));
                out.write(content.getBytes(ISO_8859_1));
            }
        }
        assertTrue(hasReplaced, "no class in " + original + " refers to " + PROC_PATH);
    }

    private static Process createNamespace() throws IOException {
        Process holder = new ProcessBuilder(requireTool("unshare").toString(), "--net", "sh", "-c", NETWORK_SETUP)
                .redirectErrorStream(true)
                .start();

        String firstLine = holder.inputReader().readLine();
        if (!READY.equals(firstLine)) {
            holder.destroy();
            abort("imitating macOS needs a network namespace, which only root can create: " + firstLine);
        }
        return holder;
    }

    /** Starts a main class as the leader of a new process group, as an interactive shell would. */
    public TestCluster.Child start(Class<?> mainClass, String... args) throws Exception {
        List<String> command = new ArrayList<>(List.of(nsenter, "--net", "--target", "" + namespaceHolder.pid()));
        command.add(setsid);

        // The original PATH is needed until here, because the env command that resets SIGINT is GNU's.
        command.addAll(TestCluster.signalled());
        command.addAll(List.of("env", "PATH=" + toolDirectory));
        command.addAll(javaCommand());
        command.add(mainClass.getName());
        command.addAll(List.of(args));
        return startChild(new ProcessBuilder(command));
    }

    /**
     * Starts the equivalent of {@code ./jbang test} with the reduced PATH. It keeps this JVM's network and class path,
     * because tests that check {@code os.name} expect all of Linux's loopback addresses.
     */
    public TestCluster.Child startFirstTier() throws Exception {
        List<String> command = new ArrayList<>(TestCluster.signalled());
        command.addAll(List.of("env", "PATH=" + installTestTools() + File.pathSeparator + toolDirectory));
        command.addAll(ChildArchive.java());
        command.add("AllTests");

        return startChild(new ProcessBuilder(command).directory(Repository.ROOT.toFile()));
    }

    private TestCluster.Child startChild(ProcessBuilder builder) throws IOException {
        Path output = directory.resolve("command-" + children.size() + ".out");
        builder.redirectErrorStream(true).redirectInput(new File("/dev/null")).redirectOutput(output.toFile());
        builder.environment().keySet().removeAll(List.of("HOSTNAME", "HOST"));

        Process process = builder.start();
        children.add(process);
        return new TestCluster.Child(process, output);
    }

    /** Returns the command that starts a JVM without /proc, up to the main class. */
    public List<String> javaCommand() {
        List<String> command = new ArrayList<>(List.of(ClassArchive.java()));
        command.addAll(Jvm.LIGHTWEIGHT_OPTIONS);
        command.addAll(List.of("-cp", classPath));
        return command;
    }

    /** Sends SIGINT to the command's whole process group, as a terminal does. */
    public void pressCtrlC(TestCluster.Child command) throws Exception {
        String script = "kill -INT -" + command.process().pid();
        assertTrue(new ProcessBuilder("sh", "-c", script).start().waitFor() == 0, "the process group should exist");
    }

    /** Stops the commands that are still running. SIGTERM lets a lab stop its own nodes. */
    public void stopCommands() {
        children.forEach(Process::destroy);
        for (Process child : children) {
            child.onExit()
                    .completeOnTimeout(child, TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join()
                    .destroyForcibly();
        }
    }

    @Override
    public void close() {
        stopCommands();
        namespaceHolder.destroy();
    }
}
