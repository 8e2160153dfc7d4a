package support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.PrintStream;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.ConfigDef;

/** One of Apache's own tools, in a class loader of its own, so that not every command line needs a new JVM. */
public class ApacheTool {
    private final Method main;
    private final ClassLoader loader;
    private Ended firstExit;

    private static class Ended extends RuntimeException {
        final int code;

        Ended(int code) {
            super(null, null, false, false);
            this.code = code;
        }
    }

    /** Loads a class of org.apache.kafka.tools; aborts the test if the tools cannot be fetched. */
    public ApacheTool(String name) throws Exception {
        loader = new URLClassLoader(classPath("bench/ApacheTools.java"), ClassLoader.getPlatformClassLoader());
        Class<?> exit = loader.loadClass("org.apache.kafka.common.utils.internals.Exit");
        Class<?> procedure = loader.loadClass("org.apache.kafka.common.utils.internals.Exit$Procedure");
        Object thrower = Proxy.newProxyInstance(loader, new Class<?>[] {procedure}, (proxy, method, args) -> {
            // TopicCommand catches this exception and exits again, but a real process would have ended by then.
            firstExit = firstExit == null ? new Ended((int) args[0]) : firstExit;
            throw firstExit;
        });
        exit.getMethod("setExitProcedure", procedure).invoke(null, thrower);
        exit.getMethod("setHaltProcedure", procedure).invoke(null, thrower);
        main = loader.loadClass("org.apache.kafka.tools." + name).getMethod("main", String[].class);
    }

    /** Returns the class path that a script prints; aborts the test if it cannot be fetched. */
    public static URL[] classPath(String script) throws Exception {
        Path err = Files.createTempFile(TestCluster.HOME, "fetched", ".err");
        Process p = new ProcessBuilder(
                        Repository.ROOT.resolve("jbang").toString(),
                        Repository.ROOT.resolve(script).toString())
                .redirectError(err.toFile())
                .start();
        p.getOutputStream().close();
        String path = new String(p.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
        assumeTrue(
                p.waitFor(5, TimeUnit.MINUTES) && p.exitValue() == 0,
                "What " + script + " needs cannot be fetched: " + Files.readString(err));
        List<URL> urls = new ArrayList<>();
        for (String file : path.split(File.pathSeparator))
            urls.add(Path.of(file).toUri().toURL());
        return urls.toArray(URL[]::new);
    }

    /** Returns the properties that the load test would give its client. */
    public Properties clientProperties(String... args) throws ReflectiveOperationException {
        Class<?> tool = main.getDeclaringClass();
        boolean isProducer = tool.getSimpleName().startsWith("Producer");
        Class<?> options =
                loader.loadClass(tool.getName() + (isProducer ? "$ConfigPostProcessor" : "$ConsumerPerfOptions"));
        Constructor<?> parse = accessible(options.getConstructors()[0]);
        if (isProducer) {
            Object parsed = parse.newInstance(
                    accessible(tool.getDeclaredMethod("argParser")).invoke(null), args);
            return (Properties)
                    accessible(options.getDeclaredField("producerProps")).get(parsed);
        }
        return (Properties) accessible(options.getMethod("props")).invoke(parse.newInstance((Object) args));
    }

    private static <T extends AccessibleObject> T accessible(T member) {
        member.setAccessible(true);
        return member;
    }

    /** Returns the names of the settings that differ, after the defaults are applied. Serializers are left out. */
    public static Set<String> differences(ConfigDef definition, Properties one, Properties other) {
        Set<String> names = new TreeSet<>();
        definition.configKeys().forEach((name, key) -> {
            if (!name.endsWith("serializer") && !Objects.equals(valueOf(key, one), valueOf(key, other))) {
                names.add(name);
            }
        });
        return names;
    }

    private static Object valueOf(ConfigDef.ConfigKey key, Properties properties) {
        Object value = properties.get(key.name);
        return value == null ? key.defaultValue : ConfigDef.parseType(key.name, value, key.type);
    }

    public TestCluster.Run run(String... args) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
        ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        int code = 0;
        firstExit = null;
        try {
            System.setOut(new PrintStream(outBytes, true));
            System.setErr(new PrintStream(errBytes, true));
            Thread.currentThread().setContextClassLoader(loader);
            main.invoke(null, (Object) args);
        } catch (InvocationTargetException e) {
            code = e.getCause() instanceof Ended ended ? ended.code : 1;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        } finally {
            System.setOut(out);
            System.setErr(err);
            Thread.currentThread().setContextClassLoader(before);
        }
        return new TestCluster.Run(
                code, outBytes.toString(StandardCharsets.UTF_8), errBytes.toString(StandardCharsets.UTF_8));
    }
}
