package compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import scripts.lib.core.cli.Jvm;
import scripts.lib.core.os.OwnFiles;
import support.Repository;
import support.TestCluster;
import support.TestCluster.Run;

/** Builds the latest release from the git history, and keeps the result in the user's cache. */
public final class ReleaseBuild {
    /** After a release, update this commit, and clear the intended differences. */
    static final String LATEST = "b6def437";

    private static final int TIMEOUT_MINUTES = 5;

    private static final String ALL_COMMANDS = "scripts/all/AllCommands.java";

    private final String commit;
    private final Path jar;
    private final Path libraryList;

    /** @param commit a full commit ID */
    private ReleaseBuild(String commit) {
        this.commit = commit;

        // An older JDK can't load the classes that a newer one compiled.
        String name = commit + "-java" + Runtime.version().feature();
        Path cache = TestCluster.HOME.resolve("cache/releases");
        jar = cache.resolve(name + ".jar");
        libraryList = cache.resolve(name + ".libraries");
    }

    /** Returns nothing if git or the release's commit is missing. */
    static Optional<ReleaseBuild> findLatest() throws InterruptedException {
        try {
            Run git = run(Repository.ROOT, "git", "rev-parse", "--verify", "--quiet", LATEST + "^{commit}");
            return git.code() == 0 ? Optional.of(new ReleaseBuild(git.out().strip())) : Optional.empty();
        } catch (IOException noGit) {
            return Optional.empty();
        }
    }

    /** The release may need other versions of a library than the working tree, and its lane can't download them. */
    public static void downloadLibraries() throws IOException, InterruptedException {
        Optional<ReleaseBuild> latest = findLatest();
        if (latest.isPresent() && !latest.get().isCached()) {
            resolveClassPath(latest.get().export());
        }
    }

    /** Returns the commit's jar followed by its libraries. Builds the jar unless it is in the cache. */
    List<Path> classPath() throws IOException, InterruptedException {
        if (!isCached()) {
            store(build(export()));
        }
        return cachedClassPath();
    }

    private boolean isCached() throws IOException {
        return Files.exists(libraryList) && cachedClassPath().stream().allMatch(Files::exists);
    }

    private List<Path> cachedClassPath() throws IOException {
        Stream<Path> libraries = Files.readAllLines(libraryList).stream().map(Path::of);
        return Stream.concat(Stream.of(jar), libraries).toList();
    }

    private Path export() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(TestCluster.HOME, "release");
        String archive = directory.resolve("sources.tar").toString();
        run(Repository.ROOT, "git", "archive", "--output", archive, commit).exits(0);
        run(directory, "tar", "-xf", archive).exits(0);
        return directory;
    }

    private static List<String> build(Path sources) throws IOException, InterruptedException {
        Stream<String> options = Stream.concat(
                Stream.of("-proc:none"), Jvm.LIGHTWEIGHT_OPTIONS.stream().map(option -> "-J" + option));
        List<String> build = new ArrayList<>(List.of("build"));
        options.forEach(option -> build.add("--compile-option=" + option));
        build.add(ALL_COMMANDS);
        runJBang(sources, build);

        return resolveClassPath(sources);
    }

    /** This downloads the missing libraries, but doesn't compile anything. */
    private static List<String> resolveClassPath(Path sources) throws IOException, InterruptedException {
        Run info = runJBang(sources, List.of("info", "classpath", ALL_COMMANDS));
        return List.of(info.out().strip().split(File.pathSeparator));
    }

    /** Uses a temporary cache for JBang, because other tests run JBang at the same time. */
    private static Run runJBang(Path sources, List<String> arguments) throws IOException, InterruptedException {
        String cache = "JBANG_CACHE_DIR=" + sources.resolve("jbang-cache");
        List<String> command = new ArrayList<>(
                List.of("env", cache, Repository.ROOT.resolve("jbang").toString()));
        command.addAll(arguments);
        return run(sources, command.toArray(String[]::new)).exits(0);
    }

    /** Replaces each file atomically, and the list last, so that a concurrent test run never sees a partial entry. */
    private void store(List<String> classPath) throws IOException {
        OwnFiles.makeFolders(jar.getParent());
        replace(jar, Files.readAllBytes(Path.of(classPath.get(0))));

        String libraries = String.join("\n", classPath.subList(1, classPath.size()));
        replace(libraryList, libraries.getBytes(UTF_8));
    }

    private static void replace(Path file, byte[] content) throws IOException {
        Path temporary = Files.write(Files.createTempFile(file.getParent(), "partial", null), content);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static Run run(Path directory, String... command) throws IOException, InterruptedException {
        Path out = Files.createTempFile(TestCluster.HOME, "build", ".out");
        Path err = Files.createTempFile(TestCluster.HOME, "build", ".err");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();

        try {
            assertTrue(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES), "Timed out: " + String.join(" ", command));
        } finally {
            process.destroyForcibly();
        }
        return new Run(process.exitValue(), Files.readString(out), Files.readString(err));
    }
}
