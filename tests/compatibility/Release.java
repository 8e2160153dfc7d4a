package compatibility;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import support.TestCluster;
import support.TestCluster.Run;

/** Runs the commands of one version of kraft-lab in this JVM, as its own catalog defines them. */
final class Release {
    private record Alias(String className, List<String> fixedArguments) {}

    private static final String CLASS_PATH = "java.class.path";

    private final ClassLoader loader;
    private final String classPath;
    private final Map<String, Alias> aliases = new LinkedHashMap<>();

    private Release(ClassLoader loader, String classPath) throws IOException {
        this.loader = loader;
        this.classPath = classPath;

        try (InputStream catalog = loader.getResourceAsStream("jbang-catalog.json")) {
            Map<?, ?> entries = (Map<?, ?>) JSON.std.mapFrom(catalog).get("aliases");
            entries.forEach((name, entry) -> addAlias(name.toString(), (Map<?, ?>) entry));
        }
    }

    static Release ofWorkingTree() throws IOException {
        return new Release(Release.class.getClassLoader(), System.getProperty(CLASS_PATH));
    }

    /** The class loader is never closed, because a command may leave daemon threads that still load classes. */
    static Release of(List<Path> classPath) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : classPath) {
            urls.add(jar.toUri().toURL());
        }
        ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), new SharedPicocli());
        return new Release(
                loader, classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
    }

    /** Returns the commands for users. The developer commands, such as {@code test}, are left out. */
    Set<String> commands() {
        return aliases.keySet();
    }

    CommandSpec model(String command) throws ReflectiveOperationException {
        Constructor<?> constructor = script(command).getDeclaredConstructor();
        constructor.setAccessible(true);
        return new CommandLine(constructor.newInstance()).getCommandSpec();
    }

    /**
     * Runs a command.
     *
     * @param words the command's name and its arguments
     * @param shouldInterrupt tests the stdout and stderr so far; if it matches, the command is stopped as by Ctrl-C
     */
    Run run(List<String> words, Predicate<String> shouldInterrupt) throws Exception {
        // The lab starts its consumers with the class path in this property.
        String ownClassPath = System.setProperty(CLASS_PATH, classPath);
        try {
            return runInThread(words, shouldInterrupt);
        } finally {
            System.setProperty(CLASS_PATH, ownClassPath);
        }
    }

    private Run runInThread(List<String> words, Predicate<String> shouldInterrupt) throws Exception {
        String command = words.get(0);
        List<String> arguments = new ArrayList<>(aliases.get(command).fixedArguments());
        arguments.addAll(words.subList(1, words.size()));

        Method entryPoint =
                script(command).getDeclaredMethod("run", PrintWriter.class, PrintWriter.class, String[].class);
        entryPoint.setAccessible(true);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        FutureTask<Object> exitCode = new FutureTask<>(() ->
                entryPoint.invoke(null, new PrintWriter(out), new PrintWriter(err), arguments.toArray(String[]::new)));

        // Kafka's clients load their plug-ins through the context class loader.
        Thread thread = new Thread(exitCode, command);
        thread.setContextClassLoader(loader);
        thread.start();
        try {
            TestCluster.await(
                    "the end of " + String.join(" ", words),
                    () -> exitCode.isDone() || shouldInterrupt.test(out + "\n" + err));
        } finally {
            thread.interrupt();
        }

        TestCluster.await("the end of the interrupted " + command, exitCode::isDone);
        return new Run((Integer) exitCode.get(), out.toString(), err.toString());
    }

    private void addAlias(String name, Map<?, ?> entry) {
        Path script = Path.of(entry.get("script-ref").toString());
        if (!script.startsWith("scripts")) {
            return;
        }

        String className = script.getFileName().toString().replace(".java", "");
        List<?> arguments = (List<?>) Objects.requireNonNullElse(entry.get("arguments"), List.of());
        aliases.put(
                name,
                new Alias(className, arguments.stream().map(Object::toString).toList()));
    }

    private Class<?> script(String command) throws ClassNotFoundException {
        return loader.loadClass("scripts." + aliases.get(command).className());
    }

    /** Hides the working tree and its libraries from a release. Picocli is shared, so that its model can be read. */
    private static final class SharedPicocli extends ClassLoader {
        SharedPicocli() {
            super(getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.startsWith("picocli.")) {
                return CommandLine.class.getClassLoader().loadClass(name);
            }
            throw new ClassNotFoundException(name);
        }
    }
}
