package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import support.JBangJar;
import support.Repository;

/** Tests that the launcher builds many commands at once, and then starts each of them as its alias says. */
@Tag("slow")
@Tag("processes")
class SharedBuildTest extends LauncherFixture {
    private static final String TWO_COMMANDS = """
        {"aliases": {
          "first": {"script-ref": "scripts/First.java"},
          "second": {"script-ref": "scripts/Second.java", "arguments": ["from the alias"],
                     "runtime-options": ["-Doption=set", "-XX:TieredStopAtLevel=1"]}}}
        """;

    /** Every JVM announces this variable on stderr, so the number of lines is the number of JVMs. */
    private static final Map<String, String> COUNTING_JVMS = Map.of("JAVA_TOOL_OPTIONS", "-Dcounted");

    @Test
    void oneBuildServesEveryCommandUntilAnyFileChanges() throws Exception {
        Path clone = cloneWithTwoCommands("two commands");
        String launcher = clone.resolve("jbang").toString();
        Path library = Files.createDirectories(clone.resolve("scripts/lib/area/package"));

        for (String expected : List.of("12", "32", "34")) {
            Files.writeString(
                    library.resolve("Part.java"),
                    "package scripts; class Part { static int TEXT = " + expected.charAt(0) + "; }");
            Files.writeString(library.resolve("resource.txt"), expected.substring(1));
            Ended first = run(Map.of(), "", launcher, "first");
            assertEquals(expected, first.out(), first.err());

            Ended second = run(COUNTING_JVMS, "", launcher, "second", "", "typed");
            assertEquals("set [from the alias, , typed]", second.out(), second.err());
            assertEquals(1, second.err().lines().count(), "JBang ran again: " + second.err());
        }
    }

    @Test
    void aCommandGetsItsOwnOptionsAndCacheInsteadOfThoseOfTheWholeBuild() throws Exception {
        Path clone = cloneWithTwoCommands("merged options");
        Files.writeString(clone.resolve("jbang-catalog.json"), """
            {"aliases": {"first": {"script-ref": "scripts/First.java", "runtime-options": ["-XX:CICompilerCount=3"]},
             "third": {"script-ref": "scripts/First.java", "runtime-options": ["-Xss3m"]},
             "second": {"script-ref": "scripts/Second.java", "cache": "second", "runtime-options": ["-Xss2m"]}}}
            """);
        Files.writeString(clone.resolve("scripts/Second.java"), """
            package scripts;
            class Second {
                public static void main(String... args) {
                    java.lang.management.ManagementFactory.getRuntimeMXBean().getInputArguments()
                            .forEach(System.out::println);
                }
            }
            """);
        Files.writeString(clone.resolve("scripts/all/StandaloneScripts.java"), """
            //SOURCES ../Second.java
            //MAIN scripts.Second
            //RUNTIME_OPTIONS -XX:CICompilerCount=3 "-XX:SharedArchiveFile=${user.home}/.cache/kraft-lab-aot/first"
            //RUNTIME_OPTIONS -Dkept=yes
            class StandaloneScripts {}
            """);

        String options = run(Map.of("JBANG_JAVA_OPTIONS", "-Xss3m"), "", clone + "/jbang", "second")
                .out();

        assertEquals(
                List.of(
                        "-Xss2m",
                        "-Xlog:disable",
                        "-XX:-PrintWarnings",
                        "-XX:+VerifySharedSpaces",
                        "-XX:DumpLoadedClassList=CACHE.list",
                        "-Dkraft-lab.cache=CACHE",
                        "-Dkept=yes",
                        "-Xss3m"),
                options.replaceAll(Pattern.quote(cache + "/_standalone.") + ".*[.]second[.]aot", "CACHE")
                        .lines()
                        .filter(line -> line.startsWith("-"))
                        .distinct()
                        .toList());
    }

    @Test
    void aStandaloneScriptRunsFromItsOwnFileWithoutTheLibrary() throws Exception {
        Path clone = cloneWithTwoCommands("standalone");
        Files.writeString(clone.resolve("scripts/all/StandaloneScripts.java"), """
            //SOURCES ../Second.java
            //MAIN scripts.Second
            class StandaloneScripts {}
            """);
        Files.writeString(clone.resolve("scripts/First.java"), "The library doesn't compile.");
        String launcher = clone.resolve("jbang").toString();

        Ended original = run(Map.of(), "", launcher, "second");
        assertEquals("set [from the alias]", original.out(), original.err());

        Path script = clone.resolve("scripts/Second.java");
        Files.writeString(script, Files.readString(script).replace("+ \" \" +", "+ \" edited \" +"));
        Ended edited = run(Map.of(), "", launcher, "second");
        assertEquals("set edited [from the alias]", edited.out(), edited.err());
    }

    /** The launcher reads the catalog with regular expressions, so compare its result with that of a JSON parser. */
    @Test
    void everyRealCommandGetsTheOptionsAndArgumentsOfItsAlias() throws Exception {
        Path clone = temp.resolve("real catalog");
        copyLauncherTo(clone);
        Path catalog = Files.copy(Repository.ROOT.resolve("jbang-catalog.json"), clone.resolve("jbang-catalog.json"));
        Files.createDirectories(clone.resolve("scripts/all"));
        for (String build : List.of("scripts/all/LibraryCommands.java", "scripts/all/StandaloneScripts.java")) {
            Files.copy(Repository.ROOT.resolve(build), clone.resolve(build));
        }
        Map<String, String> environment =
                Map.of("JAVA_HOME", javaThatPrintsItsArguments().toString());

        Map<?, ?> aliases = (Map<?, ?>) JSON.std.mapFrom(catalog.toFile()).get("aliases");
        for (ContractTest.Alias alias : ContractTest.scripts()) {
            Map<?, ?> fields = (Map<?, ?>) aliases.get(alias.name());

            // The launcher names the start cache itself.
            Object cacheName = fields.get("cache");
            assertEquals(cacheName == null ? null : Map.of("kraft-lab-name", cacheName), fields.remove("properties"));
            assertTrue(
                    Set.of("script-ref", "description", "group", "cache", "jvm", "arguments", "runtime-options")
                            .containsAll(fields.keySet()),
                    "the launcher would ignore a field of " + fields);

            List<Object> expected = new ArrayList<>();
            if (fields.get("runtime-options") instanceof List<?> options) {
                expected.addAll(options);
            }
            if (cacheName != null) {
                expected.addAll(List.of("-Xlog:disable", "-XX:-PrintWarnings", "-XX:+VerifySharedSpaces"));
                expected.addAll(List.of("-XX:DumpLoadedClassList=.list", "-Dkraft-lab.cache="));
            }
            expected.addAll(List.of(
                    "-classpath",
                    SourceFormTest.steps().contains(alias.file()) ? "/." : "/",
                    ContractTest.className(alias.file())));
            expected.addAll(alias.arguments());
            expected.add("typed");

            Ended ended = run(environment, "", clone.resolve("jbang").toString(), alias.name(), "typed");
            String ownCache = Pattern.quote(cache.toString()) + ".*[.]" + cacheName + "[.]aot";
            assertEquals(expected, ended.out().replaceAll(ownCache, "").lines().toList(), ended.err());
        }
    }

    @Test
    void aCommandGetsOnlyTheJarsThatItsScriptNeeds() throws Exception {
        Path clone = cloneWithTwoCommands("own jars");
        Files.writeString(clone.resolve("scripts/all/LibraryCommands.java"), """
            //DEPS info.picocli:picocli:4.7.7
            //DEPS org.slf4j:slf4j-api:2.0.20
            //SOURCES ../First.java ../Second.java
            //MAIN scripts.First
            class LibraryCommands {}
            """);
        for (String script : List.of("First", "Second")) {
            Files.writeString(clone.resolve("scripts/" + script + ".java"), """
                package scripts;
                class %s {
                    public static void main(String... args) {
                        System.out.print(System.getProperty("java.class.path").replaceAll("[^:]*/", ""));
                    }
                }
                """.formatted(script));
        }
        Path lists = Files.createDirectories(clone.resolve("scripts/sources"));
        Files.writeString(lists.resolve("jars.txt"), "#\nSecondToo 1 picocli\nSecond 2 picocli-extra slf4j-api\n");

        Ended listed = run(Map.of(), "", clone + "/jbang", "second");
        Ended unlisted = run(Map.of(), "", clone + "/jbang", "first");

        assertEquals("LibraryCommands.jar:slf4j-api-2.0.20.jar", listed.out(), listed.err());
        assertEquals("LibraryCommands.jar:picocli-4.7.7.jar:slf4j-api-2.0.20.jar", unlisted.out(), unlisted.err());

        // A user's edit can add a library that another script has, or one that no script has.
        Path script = clone.resolve("scripts/Second.java");
        String text = Files.readString(script);
        Files.writeString(script, "//DEPS info.picocli:picocli:4.7.7\n" + text);
        assertEquals(
                unlisted.out(), run(Map.of(), "", clone + "/jbang", "second").out());

        Files.writeString(script, text);
        Files.writeString(lists.resolve("jars.txt"), "#\nSecond 2 slf4j-api\n");
        assertEquals(
                unlisted.out(), run(Map.of(), "", clone + "/jbang", "second").out());
    }

    /** A cache takes up to about 40 MB, and those of a clone must stay below 500 MB. */
    @Test
    void atMostTwelveCommandsHaveACache() throws Exception {
        Map<?, ?> aliases = (Map<?, ?>) JSON.std
                .mapFrom(Repository.ROOT.resolve("jbang-catalog.json").toFile())
                .get("aliases");

        long caches = aliases.values().stream()
                .map(fields -> ((Map<?, ?>) fields).get("cache"))
                .filter(Objects::nonNull)
                .distinct()
                .count();

        assertTrue(caches <= 12, caches + " commands have a cache.");
    }

    @Test
    void optionsOfJBangMayPrecedeACommandOutsideTheClone() throws Exception {
        Path clone = cloneWithTwoCommands("with options");
        String launcher = clone.resolve("jbang").toString();
        String library = JBangJar.find().toString();

        Ended ended = run(Map.of(), "", launcher, "--offline", "--class-path", library, "second", "first");

        assertEquals("set [from the alias, first]", ended.out(), ended.err());
    }

    @Test
    void theDevelopmentCommandsPrintTheirHelpWithoutJava() throws Exception {
        for (String command : List.of("test", "format")) {
            String launcher = Repository.ROOT.resolve("jbang").toString();
            Ended help = run(COUNTING_JVMS, "", launcher, command, "--help");

            assertEquals(List.of(0, ""), List.of(help.code(), help.err()));
            assertTrue(help.out().startsWith("Usage: " + command), help.out());
        }
    }

    private static Path cloneWithTwoCommands(String name) throws Exception {
        Path clone = temp.resolve(name);
        copyLauncherTo(clone);
        Files.writeString(clone.resolve("jbang-catalog.json"), TWO_COMMANDS);

        Path scripts = clone.resolve("scripts");
        Files.writeString(Files.createDirectories(scripts.resolve("all")).resolve("LibraryCommands.java"), """
            //SOURCES ../First.java ../Second.java
            class LibraryCommands {
                public static void main(String... args) {}
            }
            """);
        Files.writeString(scripts.resolve("First.java"), """
            //SOURCES lib/area/package/Part.java
            //FILES a/b.txt=lib/area/package/resource.txt
            package scripts;
            class First {
                public static void main(String... args) throws Exception {
                    byte[] resource = First.class.getResourceAsStream("/a/b.txt").readAllBytes();
                    System.out.print(Part.TEXT + new String(resource));
                }
            }
            """);
        Files.writeString(scripts.resolve("Second.java"), """
            package scripts;
            class Second {
                public static void main(String... args) {
                    System.out.print(System.getProperty("option") + " " + java.util.List.of(args));
                }
            }
            """);
        return clone;
    }

    private static Path javaThatPrintsItsArguments() throws Exception {
        Path home = Files.createDirectories(temp.resolve("printing"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25\"\n");
        executable(Files.createDirectories(home.resolve("bin")).resolve("java"), """
            #!/bin/sh
            case "$*" in
              *dev.jbang.Main*LibraryCommands.java) printf "'%s' -classpath / Any" "$0"; exit 255 ;;
              *dev.jbang.Main*StandaloneScripts.java) printf "'%s' -classpath /. Any" "$0"; exit 255 ;;
              *) printf '%s\\n' "$@" ;;
            esac
            """);
        return home;
    }
}
