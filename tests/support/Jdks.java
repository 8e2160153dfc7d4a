package support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the installed JDKs that kraft-lab supports. */
public final class Jdks {
    private static final int OLDEST_VERSION = 25;
    private static final Path INSTALLED = Path.of("/usr/lib/jvm");
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d+)");

    private Jdks() {}

    /** Returns the home of one JDK for each version, including the one that runs the tests. */
    public static NavigableMap<Integer, Path> byVersion() throws IOException {
        NavigableMap<Integer, Path> homes = new TreeMap<>();
        homes.put(Runtime.version().feature(), Path.of(System.getProperty("java.home")));
        if (!Files.isDirectory(INSTALLED)) {
            return homes;
        }

        try (Stream<Path> installed = Files.list(INSTALLED)) {
            for (Path home : installed.sorted().filter(Jdks::isJdk).toList()) {
                Matcher version = VERSION.matcher(Files.readString(home.resolve("release")));
                if (version.find()) {
                    homes.putIfAbsent(Integer.valueOf(version.group(1)), home);
                }
            }
        }
        return homes.tailMap(OLDEST_VERSION, true);
    }

    public static Path newest() throws IOException {
        return byVersion().lastEntry().getValue();
    }

    private static boolean isJdk(Path home) {
        return Files.isExecutable(home.resolve("bin/javac")) && Files.isReadable(home.resolve("release"));
    }
}
