package toolkit;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import java.util.stream.Stream;
import java.util.zip.*;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.*;

/**
 * Proves how the launcher gets a JBang that the machine lacks, and that a full disk or a half-written file changes no
 * command's outcome.
 */
@Tag("slow")
@Tag("processes")
@Tag("nightly")
class LauncherCacheTest extends LauncherFixture {
    /** Answers with a file, as curl does: an error page is written too, unless -f forbids it. */
    private static final String CURL = """
        #!/usr/bin/env bash
        for word; do
          [[ $last != -o ]] || out=$word
          [[ $word != -*f* || $word == --* ]] || strict=yes
          last=$word
        done
        printf '%s\\n' "$last" > "$ASKED"
        [[ -n $strict || $CODE != 22 ]] || { cat "$ANSWER"; exit; }
        [[ $CODE == 22 ]] || cat "$ANSWER" > "${out:-/dev/stdout}" || exit 23
        ((CODE == 0)) || echo "curl: ($CODE) it says why" >&2
        exit $CODE
        """;

    private static Path curl, fresh;

    @BeforeEach
    void startWithoutJBangAndMaven() throws Exception {
        curl = Files.createDirectories(temp.resolve("curl"));
        executable(curl.resolve("curl"), CURL);
        fresh = Files.createTempDirectory(temp, "fresh");
    }

    private static Map<String, String> answering(Path answer, int code) {
        return Map.of(
                "PATH",
                curl + ":" + tools,
                "XDG_CACHE_HOME",
                fresh.toString(),
                "ANSWER",
                answer.toString(),
                "CODE",
                "" + code,
                "ASKED",
                temp.resolve("asked").toString());
    }

    /** Creates a release as JBang packs it, with this jar. */
    private static Path release(Path jar) throws Exception {
        Path release = Files.createTempFile(temp, "release", ".zip");
        String folder = jar().getFileName().toString().replaceAll("jbang-cli-([\\d.]+\\d).*", "jbang-$1");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(release))) {
            zip.setLevel(Deflater.NO_COMPRESSION);
            zip.putNextEntry(new ZipEntry(folder + "/bin/jbang.jar"));
            Files.copy(jar, zip);
        }
        return release;
    }

    private static List<String> cached() throws IOException {
        try (Stream<Path> files = Files.list(fresh.resolve("kraft-lab"))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void withoutMavenItTakesTheReleaseFromJBangsOwnPage() throws Exception {
        Ended first = run(answering(release(jar()), 0), "", link.toString(), "tiny", "args");
        assertEquals("args", first.out(), first.err());
        String asked = Files.readString(temp.resolve("asked"));
        assertTrue(asked.startsWith("https://github.com/jbangdev/jbang/releases/download/v"), asked);
        assertEquals(1, first.err().lines().count(), first.err());
        assertTrue(
                first.err().startsWith("jbang: Downloading JBang")
                        && first.err().endsWith(asked.strip() + ". This is needed only once.\n"),
                first.err());
        Files.delete(temp.resolve("asked"));
        assertEquals(
                "args",
                run(answering(temp, 6), "", link.toString(), "light", "args").out(),
                "fetched once");
        assertTrue(Files.notExists(temp.resolve("asked")), "asked again");
    }

    @Test
    void whatIsNotTheReleaseIsNotRun() throws Exception {
        Path trapped = temp.resolve("trapped"), page = temp.resolve("page"), cut = temp.resolve("cut");
        Files.writeString(page, "touch '" + trapped + "'\n");
        byte[] whole = Files.readAllBytes(release(jar()));
        Files.write(cut, Arrays.copyOf(whole, whole.length / 2));
        String remedy = "install JBang or Maven.\n";
        for (var answer : Map.of(
                        "(curl: (22) it says why)", answering(page, 22),
                        "(curl: (18) it says why)", answering(cut, 18),
                        "(curl: (6) it says why)", answering(page, 6),
                        "is incomplete", answering(cut, 0),
                        "isn't a JBang release", answering(page, 0),
                        "has the wrong SHA-256", answering(release(page), 0))
                .entrySet()) {
            Ended e = run(answer.getValue(), "", link.toString(), "tiny", "args");
            assertEquals(List.of(1, ""), List.of(e.code(), e.out()), answer.getKey());
            List<String> said = e.err().lines().toList();
            assertTrue(said.size() == 2 && said.get(0).startsWith("jbang: Downloading JBang"), e.err());
            assertTrue(said.get(1).contains(answer.getKey()) && e.err().endsWith(remedy), e.err());
            assertTrue(Files.notExists(trapped), answer.getKey() + ": it was run");
            assertEquals(List.of("lock"), cached(), answer.getKey());
        }
    }

    /** Uses the messages that Maven prints. */
    @Test
    void whyMavenCouldNotFetchIt() throws Exception {
        Map<String, String> reasons = new LinkedHashMap<>();
        reasons.put(
                "[ERROR] Could not create local repository at /x/.m2/repository -> [Help 1]",
                "Maven cannot write to its local repository");
        reasons.put(
                "[ERROR] Could not transfer artifact ... /x/.m2/repository/org/y.jar.123.tmp (Read-only file system)"
                        + " -> [Help 1]",
                "set JBANG_REPO to a directory that you own");
        reasons.put(
                "[ERROR] Could not transfer artifact ... /x/.m2/repository/org/y.jar.123.tmp (Permission denied) ->"
                        + " [Help 1]",
                "set JBANG_REPO to a directory that you own");
        reasons.put(
                "[ERROR] GET request of: y.jar from central failed: No space left on device -> [Help 1]",
                "There is no space left");
        reasons.put(
                "[ERROR] Could not transfer artifact ... Unknown host repo.example.org -> [Help 1]",
                "Check your network");
        Path maven = Files.createDirectories(temp.resolve("maven"));
        Map<String, String> environment = Map.of("XDG_CACHE_HOME", fresh.toString(), "PATH", maven + ":" + tools);
        for (var reason : reasons.entrySet()) {
            executable(maven.resolve("mvn"), "#!/usr/bin/env bash\nprintf '%s\\n' '" + reason.getKey() + "'\nexit 1\n");
            Ended e = run(environment, "", link.toString(), "tiny", "args");
            assertEquals(1, e.code(), reason.getKey());
            assertEquals("jbang: Downloading JBang", e.err().substring(0, 24));
            List<String> said = e.err().lines().skip(1).toList();
            assertEquals(1, said.size(), e.err());
            assertTrue(said.get(0).startsWith("jbang: ") && said.get(0).contains(reason.getValue()), e.err());
            assertEquals(reason.getValue().contains("network"), said.get(0).contains("network"), e.err());
        }
    }

    /** The launcher chooses one for a user without a home, whose Maven has none either. */
    @Test
    void mavenAndJBangHaveOneRepository() throws Exception {
        Path maven = Files.createDirectories(temp.resolve("asked-maven"));
        executable(maven.resolve("mvn"), "#!/usr/bin/env bash\nprintf '%s\\n' \"$@\"\nexit 1\n");
        Map<String, String> environment =
                Map.of("XDG_CACHE_HOME", "" + fresh, "PATH", maven + ":" + tools, "JBANG_REPO", "/my own");
        assertEquals(1, run(environment, "", link.toString(), "tiny", "args").code());
        List<String> asked = Files.readAllLines(fresh.resolve("kraft-lab/fetch.log"));
        assertTrue(asked.contains("-Dmaven.repo.local=/my own"), asked.toString());
    }

    // ---- A full disk ----

    /** Runs commands in a mount namespace where a folder is a disk of its own; {@code $disk} names it. */
    private static Ended onADisk(Path disk, Map<String, String> more, String commands) throws Exception {
        List<String> needed = Stream.of("unshare", "mount")
                .flatMap(name -> Stream.of("/usr/bin/", "/bin/").map(folder -> folder + name))
                .filter(file -> Files.isExecutable(Path.of(file)))
                .toList();
        assumeTrue(
                needed.size() > 1
                        && new ProcessBuilder(needed.get(0), "-m", "true")
                                        .start()
                                        .waitFor()
                                == 0,
                "only root can give a test a small disk of its own");
        Map<String, String> environment = new HashMap<>(more);
        environment.put("disk", Files.createDirectories(disk).toString());
        environment.put("launcher", link.toString());
        environment.put("mount", needed.get(needed.size() - 1));
        return run(environment, "", needed.get(0), "-m", tools.resolve("bash").toString(), "-c", commands);
    }

    @Test
    void aFullCacheIsNamedAndWorksOnceThereIsRoom() throws Exception {
        Ended e = onADisk(fresh, answering(release(jar()), 0), """
            $mount -t tmpfs -o size=1m,mode=700 disk "$disk"
            "$launcher" tiny args; echo " $?"
            $mount -o remount,size=200m "$disk"
            "$launcher" tiny args; echo " $?"
            """);
        assertEquals(" 1\nargs 0\n", e.out(), e.err());
        assertEquals(
                "jbang: There is no space left for JBang in " + fresh
                        + "/kraft-lab. Free some space, or set XDG_CACHE_HOME to a directory on another disk.",
                e.err().lines().skip(1).findFirst().orElse(""));
        assertEquals(3, e.err().lines().count(), e.err());
    }

    @Test
    void aFullCacheChangesNoExitCode() throws Exception {
        Path jar = cache.resolve(jar().getFileName().toString().replace("-all", ""));
        Map<String, String> environment = Map.of(
                "XDG_CACHE_HOME", fresh.toString(), "jar", jar.toRealPath().toString(), "name", "" + jar.getFileName());
        Ended e = onADisk(fresh, environment, """
            $mount -t tmpfs -o size=12m,mode=700 disk "$disk"
            mkdir -m 700 "$disk/kraft-lab"
            cat "$jar" > "$disk/kraft-lab/$name"
            "$launcher" light exit 13; echo $?
            cat /dev/zero 2> /dev/null > "$disk/full"
            "$launcher" more; echo " $?"
            "$launcher" light exit 14; echo $?
            """);
        assertEquals(List.of("13\nargs\0its own 0\n14\n", ""), List.of(e.out(), e.err()));
    }

    /** Adds an alias whose script has a dependency, and returns the arguments that call it. */
    private static String[] scriptWithADependency() throws Exception {
        Files.writeString(repo.resolve("scripts/Needs.java"), """
            //JAVA 25+
            //DEPS info.picocli:picocli:4.7.7
            class Needs {
                public static void main(String... args) {
                    System.out.print(picocli.CommandLine.VERSION);
                }
            }
            """);
        Files.writeString(
                repo.resolve("jbang-catalog.json"),
                CATALOG.replace("\"tiny\"", "\"needs\": {\"script-ref\": \"scripts/Needs.java\"}, \"tiny\""));
        return new String[] {link.toString(), "needs"};
    }

    @Test
    void aFullDiskOfJBangsIsNamedAndWorksOnceThereIsRoom() throws Exception {
        scriptWithADependency();
        Path disk = temp.resolve("disk of jbang");
        Ended e = onADisk(disk, Map.of("JBANG_DIR", disk.toString()), """
            $mount -t tmpfs -o size=4k disk "$disk"
            "$launcher" needs; echo " $?"
            $mount -o remount,size=100m "$disk"
            "$launcher" needs 2> /dev/null; echo " $?"
            """);
        assertTrue(e.out().matches(" [1-9]\n4.7.7 0\n"), e.out() + e.err());
        assertTrue(
                e.err()
                        .endsWith("jbang: JBang writes to " + disk
                                + ", which has only 0 MB of free space. Free some space, or set JBANG_DIR to a"
                                + " directory on another disk.\n"),
                e.err());
    }

    // ---- Half-written files ----

    @Test
    void jbangsListOfDependenciesMayBeCutOff() throws Exception {
        String[] needs = scriptWithADependency();
        Path folder = Files.createDirectories(fresh.resolve("jbang"));
        Map<String, String> environment = Map.of("JBANG_DIR", folder.toString());
        assertEquals("4.7.7", run(environment, "", needs).out());
        Path list = folder.resolve("cache/dependency_cache.json");
        String whole = Files.readString(list);
        for (String left : List.of("", whole.substring(0, whole.length() / 2))) {
            Files.writeString(list, left);
            forget("needs");
            Ended e = run(environment, "", needs);
            assertEquals(List.of(0, "4.7.7"), List.of(e.code(), e.out()), left + e.err());
            assertEquals(whole, Files.readString(list));
        }
    }

    @Test
    void aRememberedCommandThatIsCutOffIsNotRun() throws Exception {
        Map<String, String> quick = Map.of("JAVA_HOME", quickJava(true).toString());
        String[] more = {link.toString(), "more"};
        forget("more");
        assertEquals("a b", run(quick, "", more).out());
        Path entry = remembered("more");
        byte[] whole = Files.readAllBytes(entry);
        for (int length : List.of(0, whole.length / 4, whole.length / 2, whole.length - 1)) {
            Files.write(entry, Arrays.copyOf(whole, length));
            assertEquals("a b", run(quick, "", more).out(), "the first " + length + " bytes");
            assertArrayEquals(whole, Files.readAllBytes(entry));
        }
    }

    @Test
    void aDamagedAotCacheOfJBangIsIgnored() throws Exception {
        awaitCaches();
        Path aot;
        try (Stream<Path> files = Files.list(cache)) {
            aot = files.filter(file -> file.toString().endsWith(".aot"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] whole = Files.readAllBytes(aot);
        byte[] zeroed = whole.clone();
        Arrays.fill(zeroed, whole.length / 4, whole.length / 2, (byte) 0);

        for (byte[] content : List.of(zeroed, whole)) {
            Files.delete(aot);
            Files.write(aot, content);
            forget();
            Ended ended = run("tiny", "exit", "13");
            assertEquals(List.of(13, "", ""), List.of(ended.code(), ended.out(), ended.err()));
        }
    }

    @Test
    void aShellAndCronRememberOneCommand() throws Exception {
        Path java = quickJava(true);
        forget("more");
        run(Map.of("JAVA_HOME", java.toString()), "", link.toString(), "more");
        Path entry = remembered("more");
        Object made = Files.readAttributes(entry, "unix:ino");
        Map<String, String> cron = Map.of("JAVA_HOME", "", "HOME", "/", "PATH", java.resolve("bin") + ":" + tools);
        assertEquals("a b", run(cron, "", link.toString(), "more").out());
        assertEquals(made, Files.readAttributes(entry, "unix:ino"));
        run("more");
        assertTrue(Files.exists(entry), "forgotten for another java");
    }

    @Test
    void anotherCloneKeepsWhatIsRememberedOfIt() throws Exception {
        Map<String, String> quick = Map.of("JAVA_HOME", quickJava(true).toString());
        Path other = Files.createDirectories(repo.resolveSibling(repo.getFileName() + ".old"));
        copyLauncherTo(other);
        Files.copy(repo.resolve("jbang-catalog.json"), other.resolve("jbang-catalog.json"));
        forget("more");
        run(quick, "", other.resolve("jbang").toString(), "more");
        Path kept = remembered("more");
        run(quick, "", link.toString(), "more");
        assertTrue(Files.exists(kept), "deleted " + kept);
    }

    @Test
    void theFilesOfADeletedCloneOrJdkAreDeletedByTheNextCommandOfAnyClone() throws Exception {
        Path java = quickJava(true);
        Map<String, String> quick = Map.of("JAVA_HOME", java.toString());
        run(quick, "", link.toString(), "more");
        run("tiny", "exit", "0");
        Path gone = Files.createDirectories(temp.resolve("gone"));
        copyLauncherTo(gone);
        Files.copy(repo.resolve("jbang-catalog.json"), gone.resolve("jbang-catalog.json"));
        run(quick, "", gone.resolve("jbang").toString(), "more");
        Files.createFile(cache.resolve(filesWith("_gone.on-quick.").getFirst() + ".more.aot"));

        run("tiny", "exit", "0");
        assertEquals(3, filesWith("_gone.on-quick.").size());

        Utils.delete(gone.toFile());
        run("tiny", "exit", "0");
        assertEquals(List.of(), filesWith("_gone.on-quick."));
        assertNotEquals(List.of(), filesWith(".on-quick."));

        Utils.delete(java.toFile());
        run("tiny", "exit", "0");
        assertEquals(List.of(), filesWith(".on-quick."));
    }

    /** That release recorded no owners, and its caches can stop a JVM. */
    @Test
    void theFirstBuildDeletesTheCachesOfTheEarlierRelease() throws Exception {
        awaitCaches();
        for (String name : filesWith(".aot")) {
            Files.delete(cache.resolve(name));
        }
        Files.createFile(cache.resolve("jbang-0.132.1.4135210614-17867.aot"));
        Files.createFile(cache.resolve("_all._home_old.on-jdk-25.1-2.lab.aot"));
        Files.createDirectory(cache.resolve("_all._home_old.on-jdk-25.1-2.lab.aot.list"));
        forget();

        assertEquals(0, run("tiny", "exit", "0").code());
        awaitCaches();

        List<String> left = filesWith(".aot");
        assertTrue(String.join(" ", left).matches("(jbang-[.0-9]+-[0-9]+-[0-9]+[.]aot) \\1[.]pid"), left.toString());
    }

    private static List<String> filesWith(String part) {
        return Stream.of(cache.toFile().list())
                .filter(name -> name.contains(part))
                .sorted()
                .toList();
    }
}
