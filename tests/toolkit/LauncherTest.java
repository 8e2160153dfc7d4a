package toolkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.*;
import java.nio.file.attribute.*;
import java.util.*;
import java.util.regex.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import support.Repository;

/**
 * Proves that ./jbang, called through a symbolic link from another folder, passes on arguments, stdin, output and exit
 * codes unchanged; and that it lists the commands, and suggests one for a mistyped name, without a JVM.
 */
@Tag("slow")
@Tag("processes")
class LauncherTest extends LauncherFixture {
    @Test
    void argumentsArriveUntouched() throws Exception {
        List<String> args = List.of(
                "args",
                "two words",
                " ",
                "\"double\" 'single'",
                "$HOME `id` $(id) ${x}",
                "two\nlines\n",
                "",
                "back\\slash\\",
                "*",
                "~",
                "a;b|c&d>e",
                "-Dx=y",
                "--help",
                "");
        forget();
        for (String way : List.of("through JBang", "remembered")) {
            Ended e = run(Stream.concat(Stream.of("tiny"), args.stream()).toArray(String[]::new));
            assertEquals(args, List.of(e.out().split("\0", -1)), way + ": " + e.err());
            assertEquals(0, e.code(), way);
        }
        assertEquals("args\0its own\0a b\0", run("more", "a b", "").out(), "an alias's own arguments come first");
        assertEquals(
                "a b\0c'd",
                run(repo.resolve("scripts/Tiny.java").toString(), "a b", "c'd").out(),
                "a file in place of an alias");
    }

    /** Java finds a folder of such a name only in a locale that has its letters. */
    @Test
    void namesThatAreNotAsciiGetALocaleThatHasThem() throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "elsewhere Java needs none");
        String home = "KRAFT_LAB_HOME=$(printf '/tmp/\\320\\270') exec \"$@\"";
        String[] tiny = {link.toString(), "tiny", "env", "LC_ALL"};
        for (String locale : List.of("C", "POSIX", "ru_RU.KOI8-R")) {
            Ended ended = run(Map.of("LC_ALL", locale), "", with(tiny, "bash", "-c", home, "bash"));
            assertEquals(locale.startsWith("ru") ? locale : "C.UTF-8", ended.out(), ended.err());
            assertEquals(locale, run(Map.of("LC_ALL", locale), "", tiny).out());
        }
    }

    /** Also when it is called from a folder whose name is. */
    @Test
    void aCloneMayLieInAFolderWhoseNameIsNotAscii() throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "elsewhere Java needs none");
        String clone = """
            d=$(printf 'l\\303\\244b'); mkdir -p "$d/scripts/launcher"
            for file in "$1"/{jbang,jbang-catalog.json,scripts/launcher/*}; do cat "$file" > "$d${file#"$1"}"; done
            bash "$d/jbang" tiny env LC_ALL; rm -r "$d"
            """;
        String java = quickJava(true).toString();
        Ended ended = run(Map.of("LC_ALL", "C", "JAVA_HOME", java), "", "bash", "-c", clone, "bash", repo.toString());
        assertEquals("C.UTF-8", ended.out().strip(), ended.err());
    }

    /** As a service manager may start it. */
    @Test
    void needsNoTerminalAndNoStreams() throws Exception {
        String[] tiny = {link.toString(), "tiny", "exit", "7"};
        Map<String, String> quick = Map.of("JAVA_HOME", quickJava(true).toString());
        for (String closed : List.of("<&-", ">&-", "<&- >&- 2>&-"))
            assertEquals(
                    7,
                    run(quick, "", with(tiny, "bash", "-c", "\"$@\" " + closed, "bash"))
                            .code(),
                    closed);
    }

    private static String[] with(String[] command, String... before) {
        return Stream.concat(Stream.of(before), Stream.of(command)).toArray(String[]::new);
    }

    @Test
    void exitCodesPassThrough() throws Exception {
        for (int code : List.of(0, 2, 13)) {
            Ended e = run("tiny", "exit", "" + code);
            assertEquals(List.of(code, "", ""), List.of(e.code(), e.out(), e.err()), "exit code, stdout, stderr");
        }
        forget();
        assertEquals(13, run("tiny", "exit", "13").code(), "when JBang is asked");
    }

    @Test
    void stdinPassesThrough() throws Exception {
        String text = "one\ntwo\0\377 without end", large = "0123456789abcdef".repeat(20_000);
        forget();
        for (String way : List.of("through JBang", "remembered")) {
            assertEquals(
                    text, run(Map.of(), text, link.toString(), "tiny", "stdin").out(), way);
            assertEquals(
                    large,
                    run(Map.of(), large, link.toString(), "tiny", "stdin").out(),
                    way);
        }
    }

    @Test
    void scriptTakesTheLaunchersPlace() throws Exception { // Ctrl-C and kill must reach it
        forget();
        for (String way : List.of("through JBang", "remembered")) {
            Ended e = run("tiny", "pid");
            assertEquals("" + e.pid(), e.out(), way + " it is another process");
        }
    }

    @Test
    void editIsNoticed() throws Exception {
        Path script = repo.resolve("scripts/Tiny.java");
        assertEquals("no!", run("tiny", "edited").out());
        FileTime time = Files.getLastModifiedTime(script);
        Files.writeString(script, TINY.replace("no!", "yes"));
        Files.setLastModifiedTime(script, time); // size and time stay the same
        try {
            assertEquals("yes", run("tiny", "edited").out());
        } finally {
            Files.writeString(script, TINY);
        }
        assertEquals("no!", run("tiny", "edited").out(), "back again");
    }

    @Test
    void rememberedCommandNeedsNoJBang() throws Exception {
        assertEquals("args", run("tiny", "args").out());
        Path jar = cache.resolve(jar().getFileName().toString().replace("-all", "")), aside = temp.resolve("aside");
        Files.move(jar, aside);
        try {
            assertEquals("args", run("tiny", "args").out());
            forget();
            Ended e = run("tiny", "args");
            assertEquals(1, e.code(), "without JBang, Maven and network: " + e.out());
            assertOneLine(e, "Install JBang or Maven");
        } finally {
            Files.move(aside, jar);
        }
    }

    @Test
    void jbangOnPathIsPreferred() throws Exception {
        Path folder = Files.createDirectories(temp.resolve("fake"));
        executable(folder.resolve("jbang"), "#!/usr/bin/env bash\n# not ours\nprintf '%s\\0' \"$@\"; cat; exit 7\n");
        Ended e = run(Map.of("PATH", folder + ":" + tools), "typed", link.toString(), "tiny", "a b", "", "$x");
        assertEquals("tiny@" + repo + "\0a b\0\0$x\0typed", e.out());
        assertEquals(7, e.code());
    }

    /** Installs JBang as its release archive does: a start script, which here only reports its use, next to the jar. */
    private static Map<String, String> withInstalledJBang(String name) throws Exception {
        Path bin = Files.createDirectories(temp.resolve(name + "/bin"));
        executable(bin.resolve("jbang"), "#!/usr/bin/env bash\n# not ours\nprintf 'start script: %s' \"$*\"\n");
        Files.createSymbolicLink(bin.resolve("jbang.jar"), jar());

        Path onPath = Files.createDirectories(temp.resolve(name + "/on-path"));
        Files.createSymbolicLink(onPath.resolve("jbang"), bin.resolve("jbang"));
        return new HashMap<>(Map.of("PATH", onPath + ":" + tools, "XDG_CACHE_HOME", temp + "/" + name + "/cache"));
    }

    @Test
    void cachesTheCommandOfAnInstalledJBang() throws Exception {
        Map<String, String> environment = withInstalledJBang("installed");
        String[] tiny = {link.toString(), "tiny", "args", "a b", ""};

        Ended first = run(environment, "", tiny);
        assertEquals("args\0a b\0", first.out(), first.err());

        // Every JVM announces this variable on stderr, so the number of lines is the number of JVMs.
        environment.put("JAVA_TOOL_OPTIONS", "-Dcounted");
        Ended second = run(environment, "", tiny);
        assertEquals(List.of(0, "args\0a b\0"), List.of(second.code(), second.out()));
        assertEquals(1, second.err().lines().count(), second.err());

        Path installedJar = temp.resolve("installed/bin/jbang.jar");
        Files.delete(installedJar);
        Files.writeString(installedJar, "This replacement fails if the launcher runs it.");
        Ended upgraded = run(environment, "", tiny);
        assertTrue(upgraded.err().contains("dev.jbang.Main"), "the upgrade went unnoticed: " + upgraded);
    }

    @Test
    void anInstalledJBangRunsWhateverCannotBeCached() throws Exception {
        Map<String, String> environment = withInstalledJBang("takes-over");
        String tiny = "start script: tiny@" + repo;

        assertEquals(
                "start script: version",
                run(environment, "", link.toString(), "version").out());
        assertEquals(
                tiny + " @file",
                run(environment, "", link.toString(), "tiny", "@file").out());

        Path oddJava = quickJava(true).resolveSibling("odd-quoting");
        executable(
                Files.createDirectories(oddJava.resolve("bin")).resolve("java"), "#!/bin/sh\necho '\"x\"'; exit 255\n");
        executable(oddJava.resolve("bin/javac"), "#!/bin/sh\n");
        Files.writeString(oddJava.resolve("release"), "JAVA_VERSION=\"25\"\n");
        Path unlockable = Files.createDirectories(temp.resolve("unlockable/kraft-lab/lock"))
                .getParent()
                .getParent();
        for (Map<String, String> obstacle : List.of(
                Map.of("XDG_CACHE_HOME", unlockable.toString()),
                Map.of("JAVA_HOME", ""),
                Map.of("JAVA_HOME", oddJava.toString()),
                Map.of("XDG_CACHE_HOME", "/proc/none", "TMPDIR", "/proc/none"))) {
            Map<String, String> changed = new HashMap<>(environment);
            changed.putAll(obstacle);
            Ended ended = run(changed, "", link.toString(), "tiny", "x");
            assertEquals(List.of(tiny + " x", ""), List.of(ended.out(), ended.err()), obstacle.toString());
        }
    }

    @Test
    void aCopyWithoutItsPartsSaysWhatIsMissing() throws Exception {
        Path alone = Files.createDirectories(temp.resolve("alone")).resolve("jbang");
        Files.copy(repo.resolve("jbang"), alone, StandardCopyOption.COPY_ATTRIBUTES);

        Ended ended = run(Map.of(), "", alone.toString(), "version");

        assertEquals(1, ended.code());
        assertOneLine(ended, "scripts/launcher is missing");
    }

    @Test
    void launcherOnPathIsNotTakenForJBang() throws Exception {
        Path folder = Files.createDirectories(temp.resolve("itself"));
        Files.createSymbolicLink(folder.resolve("jbang"), link);
        Path copy = Files.copy(
                repo.resolve("jbang"),
                Files.createDirectories(temp.resolve("copy")).resolve("jbang"),
                StandardCopyOption.COPY_ATTRIBUTES);
        Ended e =
                run(Map.of("PATH", folder + ":" + copy.getParent() + ":" + tools), "", link.toString(), "tiny", "args");
        assertEquals("args", e.out(), e.err());
    }

    @Test
    void withoutJavaOneSentence() throws Exception {
        Ended none = run(Map.of("JAVA_HOME", ""), "", link.toString(), "tiny", "args");
        assertEquals(1, none.code());
        assertOneLine(none, "Java 25 or newer is required (found: none)");
        Path old = Files.createDirectories(temp.resolve("jdk-21"));
        executable(Files.createDirectories(old.resolve("bin")).resolve("java"), "#!/usr/bin/env bash\nexit 99\n");
        Files.writeString(old.resolve("release"), "JAVA_VERSION=\"21.0.2\"\n");
        Ended tooOld = run(Map.of("JAVA_HOME", old.toString()), "", link.toString(), "tiny", "args");
        assertEquals(1, tooOld.code());
        assertOneLine(tooOld, "Java 25 or newer is required (found: " + old + "/bin/java)");
    }

    /** As in {@code docker run -u 12345}: Java calls the home of such a user "?", and makes that folder. */
    @Test
    void aUserWhomTheSystemDoesNotKnowHasFoldersOfItsOwn() throws Exception {
        Path setpriv = Path.of("/usr/bin/setpriv");
        boolean isRoot = Files.getAttribute(temp, "unix:uid").equals(0);
        assumeTrue(isRoot && Files.isExecutable(setpriv), "needs root and setpriv");
        Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path java = Files.createDirectories(temp.resolve("telling"));
        executable(Files.createDirectories(java.resolve("bin")).resolve("java"), """
            #!/bin/sh
            echo "$JBANG_DIR $JBANG_REPO $KRAFT_LAB_HOME"
            """);
        Files.writeString(java.resolve("release"), "JAVA_VERSION=\"25\"\n");
        Path own = Files.createDirectories(temp.resolve("nameless/kraft-lab"));
        Files.createFile(own.resolve(jar().getFileName().toString().replace("-all", "")));
        Files.setAttribute(own, "unix:uid", 12_345);
        Map<String, String> environment =
                Map.of("JAVA_HOME", "" + java, "XDG_CACHE_HOME", "" + own.getParent(), "JBANG_DIR", "");
        String[] nameless = {"" + setpriv, "--reuid=12345", "--regid=12345", "--clear-groups", "" + link, "tiny"};
        Ended e = run(environment, "", nameless);
        assertEquals(own + "/jbang " + own + "/repository " + own + "/home\n", e.out(), e.err());
    }

    @Test
    void aJreIsNamedAsThat() throws Exception {
        Path jre = Files.createDirectories(temp.resolve("jre"));
        executable(Files.createDirectories(jre.resolve("bin")).resolve("java"), """
            #!/bin/sh
            echo "[jbang] [ERROR] Cannot run program \\"${0}c\\": error=2, No such file or directory" >&2
            exit 1
            """);
        Files.writeString(jre.resolve("release"), "JAVA_VERSION=\"25\"\n");
        Ended e = run(Map.of("JAVA_HOME", jre.toString()), "", link.toString(), "tiny", "args");
        assertEquals(1, e.code());
        assertOneLine(e, jre + "/bin/java belongs to a JRE, which can't compile the scripts. Install a JDK");
    }

    @Test
    void closedPipeEndsTheScript() throws Exception {
        Ended e = run(
                Map.of(),
                "",
                tools.resolve("bash").toString(),
                "-c",
                "\"$0\" tiny yes | head -n 3; echo ${PIPESTATUS[0]}",
                link.toString());
        assertEquals("y\ny\ny\n0\n", e.out());
        assertEquals("", e.err());
    }

    // ---- Without a command, and with a mistyped one ----

    /** Runs without Java: neither the list nor the suggestion may start a JVM. */
    private static Ended runWithoutJava(String... args) throws Exception {
        Stream<String> inClone =
                Stream.of("bash", "-c", "cd \"$0\" && exec ./jbang \"$@\"", Repository.ROOT.toString());
        return run(
                Map.of("JAVA_HOME", ""),
                "",
                Stream.concat(inClone, Stream.of(args)).toArray(String[]::new));
    }

    @Test
    void itsAdviceWorksOutsideTheClone() throws Exception {
        Path root = Repository.ROOT.toRealPath();
        for (String arguments : List.of("", "--help", "kafka-topics", "nonsense")) {
            Ended ended = run(Map.of(), "", (root + "/jbang " + arguments).split(" "));

            String text = ended.out() + ended.err();
            assertTrue(text.contains(root + "/jbang ") && !text.contains("./jbang") && !text.contains(" docs/"), text);
        }
    }

    /** Returns the groups that the launcher lists, with the aliases of each. */
    static Map<String, List<String>> groups() throws Exception {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        for (ContractTest.Alias alias : ContractTest.aliases()) {
            assertNotNull(alias.group(), alias + " has no group in jbang-catalog.json");
            groups.computeIfAbsent(alias.group(), group -> new ArrayList<>()).add(alias.name());
        }
        return groups;
    }

    @Test
    void withoutArgumentsShowsTheFirstStepsOnOneScreen() throws Exception {
        Ended shown = runWithoutJava();

        assertEquals(List.of(0, ""), List.of(shown.code(), shown.err()));
        assertTrue(shown.out().lines().count() <= 22, "The command and the next prompt need two of the 24 lines.");
        assertTrue(shown.out().lines().allMatch(line -> line.length() < 80), shown.out());

        List<String> commands = Pattern.compile("\\./jbang ([a-z-]+)")
                .matcher(shown.out())
                .results()
                .map(match -> match.group(1))
                .toList();
        assertEquals("lab", commands.get(0));
        List<String> aliases =
                ContractTest.aliases().stream().map(ContractTest.Alias::name).toList();
        assertEquals(
                List.of("help"),
                commands.stream().filter(name -> !aliases.contains(name)).toList());

        String tutorial = "docs/guides/tutorial.md";
        assertTrue(shown.out().contains(tutorial) && Files.exists(Repository.ROOT.resolve(tutorial)), shown.out());
    }

    @Test
    void kafkasToolsPointToTheirEquivalents() throws Exception {
        Map<String, String> equivalents = Map.of(
                "kafka-topics", "create-topic",
                "kafka-producer-perf-test", "perf",
                "kafka-consumer-perf-test", "consumer-perf");
        for (var tool : equivalents.entrySet()) {
            for (String name : List.of(tool.getKey(), tool.getKey() + ".sh")) {
                Ended ended = runWithoutJava(name, "--topic", "t");

                assertEquals(List.of(2, ""), List.of(ended.code(), ended.out()), ended.err());
                assertTrue(ended.err().contains("'./jbang " + tool.getValue() + "' with the same"), ended.err());
            }
        }
    }

    @Test
    void tellsTheScriptThatTheLauncherStartedIt() throws Exception {
        String launcher = repo.resolve("jbang").toString();
        assertEquals(launcher, run("tiny", "env", "KRAFT_LAB_LAUNCHER").out());

        Path installed = Files.createDirectories(temp.resolve("prints-launcher"));
        executable(installed.resolve("jbang"), "#!/usr/bin/env bash\n# not ours\nprintenv KRAFT_LAB_LAUNCHER\n");
        Ended handedOver = run(Map.of("PATH", installed + ":" + tools), "", link.toString(), "tiny");
        assertEquals(launcher + "\n", handedOver.out());
    }

    @Test
    void helpListsTheCommandsAsTheCatalogHasThem() throws Exception {
        Ended listed = runWithoutJava("help");
        assertEquals(List.of(0, ""), List.of(listed.code(), listed.err()));
        assertEquals(listed.out(), runWithoutJava("help", ".*").out(), "./jbang help for what is no command");
        assertEquals(listed.out(), runWithoutJava("--help").out());
        Map<String, String> descriptions = new HashMap<>();
        for (ContractTest.Alias alias : ContractTest.aliases()) descriptions.put(alias.name(), alias.description());
        StringBuilder expected = new StringBuilder("Usage: ./jbang COMMAND [OPTION...]\n");
        Set<String> names = new TreeSet<>();
        for (var group : groups().entrySet()) {
            expected.append("\n").append(group.getKey()).append("\n");
            for (String name : group.getValue()) {
                assertTrue(names.add(name), name + " is in two groups");
                expected.append("  %-18s  %s\n".formatted(name, descriptions.get(name)));
            }
        }
        assertEquals(descriptions.keySet().stream().sorted().toList(), List.copyOf(names), "the aliases in the groups");
        String unwrapped = listed.out().replaceAll("\n {22}", " ");
        assertTrue(unwrapped.startsWith(expected + "\n'./jbang COMMAND --help' shows"), listed.out());
        assertEquals(
                List.of(),
                listed.out().lines().filter(line -> line.length() > 80).toList(),
                "over 80 columns");
        assertEquals(
                List.of("The six standalone scripts", "Run a whole test"),
                List.copyOf(groups().keySet()).subList(0, 2));
    }

    @Test
    void anInstalledJBangDoesNotExpandTheFilesOfOurCommands() throws Exception {
        Map<String, String> environment = new HashMap<>(withInstalledJBang("keeps-files"));
        environment.put("JAVA_HOME", "");

        Path sharedBuild = Files.createDirectories(repo.resolve("scripts/all")).resolve("LibraryCommands.java");
        Files.createFile(sharedBuild);

        try {
            for (String command : List.of("crash-test", "tiny")) {
                Ended ended = run(environment, "", link.toString(), command, "@options", "--", "java", "@own", "");

                String arguments = " %1$s@options -- java %1$s@own %1$s".formatted("kraft-lab-argument:");
                assertEquals("start script: " + command + "@" + repo + arguments, ended.out());
            }
        } finally {
            Files.delete(sharedBuild);
        }
    }

    @Test
    void theVersionIsThatOfTheCommands() throws Exception {
        assertEquals("args\0lab\0--version", run("-V").out());
    }

    @Test
    void helpOfACommandIsItsHelp() throws Exception {
        assertEquals("--help", run("help", "tiny").out());
    }

    @Test
    void aMistypedCommandIsNamedWithTheNearest() throws Exception {
        Map<String, String> meant = new LinkedHashMap<>();
        meant.put("pref", "perf"); // two letters swapped
        meant.put("prob", "probe");
        meant.put("cluster1", "cluster");
        meant.put("resilient-producre", "resilient-producer");
        meant.put("hepl", "help");
        meant.put("tests", "test"); // a folder that JBang cannot run
        meant.put("kill", "kill-node"); // a part
        meant.put("watch", "watch-isr or watch-leaders");
        meant.put("nod", "kill-node, nodes or start-node");
        meant.put("controler", "find-controller"); // a part, mistyped
        Files.createDirectories(elsewhere.resolve("tests"));
        for (var word : meant.entrySet()) {
            Ended e = runWithoutJava(word.getKey(), "--topic", "x");
            assertEquals(2, e.code(), word.getKey());
            assertOneLine(e, "Unknown command '" + word.getKey() + "'. Did you mean " + word.getValue() + "?\n");
        }
        for (String word : List.of("xyzzy", "x", "scenario")) {
            Ended e = runWithoutJava(word);
            assertEquals(2, e.code(), word);
            assertOneLine(e, "Unknown command '" + word + "'. Run './jbang help' to list the commands.\n");
        }
    }

    @Test
    void aPasswordBeforeTheCommandIsNotQuoted() throws Exception {
        Map<String, String> namesByArguments = Map.of(
                "--password=hunter2", "--password",
                "--offline --command-property=ssl.key.password=hunter2", "--command-property",
                "--deps a:b:1 -phunter2", "-p",
                "--config ssl.key.password=hunter2", "--config",
                "PGPASSWORD=hunter2", "PGPASSWORD=...",
                "--verbose sasl.password=hunter2", "sasl.password=...",
                "SASL_SSL://admin:hunter2@localhost:9092", "an address");

        for (var misplaced : namesByArguments.entrySet()) {
            Ended ended = runWithoutJava((misplaced.getKey() + " health").split(" "));

            assertEquals(2, ended.code(), misplaced.getKey());
            assertOneLine(ended, "Put the command before " + misplaced.getValue() + ", as in");
            assertFalse(ended.err().contains("hunter2"), ended.err());
        }
    }

    @Test
    void whatIsNoCommandOfOursGoesToJBang() throws Exception {
        Path fake = Files.createDirectories(temp.resolve("prints"));
        executable(fake.resolve("jbang"), "#!/usr/bin/env bash\n# not ours\nprintf '%s ' \"$@\"\n");
        Path user = Files.createDirectories(temp.resolve("jbang-dir")).resolve("jbang-catalog.json");
        Path near = Files.createDirectories(elsewhere.resolve(".jbang")).resolve("jbang-catalog.json");
        Path above = elsewhere.resolveSibling("jbang-catalog.json"), file = elsewhere.resolve("perv");
        Files.writeString(user, CATALOG.replace("tiny", "users"));
        Files.writeString(near, CATALOG.replace("tiny", "nearest"));
        Files.writeString(above, CATALOG.replace("tiny", "upper"));
        Files.writeString(file, TINY);
        try {
            for (String word : List.of(
                    "version",
                    "run",
                    "wrapper",
                    "deps",
                    "a-future-command",
                    "--help",
                    "-h",
                    "-Dname=value",
                    "--deps=group:artifact:1.0",
                    "--a-future-option",
                    "Tiny.java",
                    "tiny@more",
                    "perv",
                    "users",
                    "nearest",
                    "upper",
                    "group:artifact:1.0",
                    "https://host.example/x",
                    "-",
                    "",
                    "Perf",
                    "per f")) {
                Ended e = run(Map.of("PATH", fake + ":" + tools), "", link.toString(), word, "x");
                assertEquals(List.of(0, word + " x ", ""), List.of(e.code(), e.out(), e.err()));
            }
        } finally {
            for (Path planted : List.of(user, near, above, file)) Files.delete(planted);
        }
    }

    @Test
    void jbangDecidesWhetherAWordThatResemblesOursIsItsCommand() throws Exception {
        Path catalog = repo.resolve("jbang-catalog.json");
        Files.writeString(catalog, CATALOG.replace("\"more\"", "\"report\""));
        try {
            Ended export = run("export", "--help");
            assertEquals(0, export.code(), export.toString());
            assertTrue((export.out() + export.err()).contains("jbang export"), export.toString());

            assertOneLine(run("reprot"), "Unknown command 'reprot'. Did you mean report?\n");

            Ended unknown = run("xyzzy");
            assertEquals(2, unknown.code());
            assertTrue(unknown.err().endsWith(" help' to list the commands.\n"), unknown.err());
        } finally {
            Files.writeString(catalog, CATALOG);
        }
    }

    @Test
    void theUsersOwnJvmOptionsDoNotPreventAStart() throws Exception {
        String debugger = "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:0";
        for (String options : List.of(debugger, "-XX:ObjectAlignmentInBytes=16")) {
            forget("light");
            Ended ended = run(Map.of("JAVA_TOOL_OPTIONS", options), "", link.toString(), "light", "args");

            assertEquals(List.of(0, "args"), List.of(ended.code(), ended.out()), ended.toString());
        }
    }

    @Test
    void whatCannotBeWrittenIsNamedWithItsVariable() throws Exception {
        Ended nowhere = run(
                Map.of("XDG_CACHE_HOME", "/proc/none", "TMPDIR", "/proc/none"), "", link.toString(), "tiny", "args");
        assertEquals(1, nowhere.code());
        assertOneLine(nowhere, "Set XDG_CACHE_HOME to a directory that you own");
        forget();
        Ended jbang = run(Map.of("JBANG_DIR", "/proc/none"), "", link.toString(), "tiny", "args");
        assertNotEquals(0, jbang.code());
        assertEquals(
                "jbang: JBang cannot write to /proc/none. Make it writable, or set JBANG_DIR to a directory that you"
                        + " own.",
                jbang.err().lines().reduce((a, b) -> b).orElse(""),
                jbang.err());
        Ended wrong = run(
                Map.of("JAVA_HOME", quickJava(true).toString(), "JBANG_DIR", "/proc/none"),
                "",
                link.toString(),
                "tiny",
                "exit",
                "4");
        assertEquals(
                List.of(4, ""),
                List.of(wrong.code(), wrong.err()),
                "a script's own exit is no reason to look for folders");
    }

    @Test
    void aCheckoutWithWindowsLineEndsStarts() throws Exception {
        assumeTrue(Files.exists(Repository.ROOT.resolve(".git")), "not a git checkout");
        Path clone = temp.resolve("clone");
        Process git;
        try {
            git = new ProcessBuilder(
                            "git",
                            "-c",
                            "core.autocrlf=true",
                            "clone",
                            "-q",
                            "-c",
                            "core.autocrlf=true",
                            Repository.ROOT.toString(),
                            clone.toString())
                    .inheritIO()
                    .start();
        } catch (java.io.IOException none) {
            assumeTrue(false, "there is no git");
            return;
        }
        assertEquals(0, git.waitFor());
        List<String> wrong = new ArrayList<>();
        try (Stream<Path> files = Files.walk(clone)) {
            for (Path file : files.filter(f -> Files.isRegularFile(f)
                            && !f.startsWith(clone.resolve(".git"))
                            && !f.toString().endsWith(".png"))
                    .toList())
                if (Files.readString(file, ISO_8859_1).contains("\r\n"))
                    wrong.add(clone.relativize(file).toString());
        }
        assertEquals(List.of(), wrong, "files with CR LF");
        Ended e = run(Map.of(), "", clone.resolve("jbang").toString(), "version");
        assertEquals(0, e.code(), e.err());
    }
}
