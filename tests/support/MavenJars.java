package support;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Loads libraries that aren't on the tests' class path, because only the nightly tier needs them. */
final class MavenJars {
    private MavenJars() {}

    /** Downloads the libraries if necessary. */
    static URLClassLoader load(List<String> coordinates) throws IOException, InterruptedException {
        List<URL> jars = new ArrayList<>();
        for (String library : coordinates) {
            String classPath =
                    Examples.run("./jbang", "info", "classpath", library).strip();
            for (String jar : classPath.split(File.pathSeparator)) {
                jars.add(Path.of(jar).toUri().toURL());
            }
        }
        return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
