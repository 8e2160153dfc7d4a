package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import scripts.lib.cluster.embedded.ClassArchive;
import scripts.lib.core.cli.Jvm;

/** Resolves the libraries of many scripts in one JVM, because starting JBang takes longer than a resolution. */
public final class ScriptLibraries {
    private ScriptLibraries() {}

    /** Returns each script's class path, without the script's own JAR. */
    public static Map<Path, String> resolve(List<Path> scripts) throws Exception {
        Optional<Path> jar = JBangJar.findIfDownloaded();
        List<String> lines = jar.isPresent() ? resolveTogether(jar.get(), scripts) : resolveOneByOne(scripts);
        assertEquals(scripts.size(), lines.size(), "JBang should print one line for each script: " + lines);

        Map<Path, String> classPaths = new HashMap<>();
        for (int i = 0; i < scripts.size(); i++) {
            classPaths.put(scripts.get(i), lines.get(i));
        }
        return classPaths;
    }

    private static List<String> resolveTogether(Path jbangJar, List<Path> scripts) throws Exception {
        List<String> command = new ArrayList<>(List.of(ClassArchive.java()));
        command.addAll(Jvm.LIGHTWEIGHT_OPTIONS);
        command.addAll(List.of("-cp", jbangJar + File.pathSeparator + System.getProperty("java.class.path")));
        command.add(ScriptLibraries.class.getName());
        scripts.forEach(script -> command.add(script.toString()));
        return Examples.run(command.toArray(String[]::new)).lines().toList();
    }

    /** An installed JBang may have any version, so only its command line is reliable. */
    private static List<String> resolveOneByOne(List<Path> scripts) throws Exception {
        List<String> lines = new ArrayList<>();
        for (Path script : scripts) {
            lines.add(Examples.run("./jbang", "info", "classpath", "--deps-only", script.toString())
                    .strip());
        }
        return lines;
    }

    /** Runs {@code jbang info classpath} for each script. JBang isn't among the tests' libraries, hence reflection. */
    public static void main(String... scripts) throws ReflectiveOperationException {
        for (String script : scripts) {
            Object jbang = Class.forName("dev.jbang.cli.JBang")
                    .getMethod("getCommandLine")
                    .invoke(null);
            int exitCode = ((CommandLine) jbang).execute("info", "classpath", "--deps-only", script);
            if (exitCode != 0) {
                System.exit(exitCode);
            }
        }
        System.exit(0);
    }
}
