package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.nio.file.attribute.*;
import java.util.*;
import java.util.regex.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;

/**
 * Proves that the caller's environment, the cache and JBang's output cannot make the launcher run planted code, or
 * change what the script receives.
 */
@Tag("slow")
@Tag("processes")
class LauncherTrustTest extends LauncherFixture {
    private static final Pattern ASSIGNED =
            Pattern.compile("(?<![\\w$%-])([A-Za-z_]\\w+)\\+?=|read -r(?: -d '')? (\\w+)|^\\s*for (\\w+) in ");
    /** Variables that the launcher may set although they are bash's or JBang's. */
    private static final Set<String> OTHERS = Set.of(
            "IFS",
            "KRAFT_LAB_HOME",
            "KRAFT_LAB_LAUNCHER",
            "CDPATH",
            "CLICOLOR_FORCE",
            "JBANG_STDIN_NOTTY",
            "JBANG_RUNTIME_SHELL",
            "JBANG_LAUNCH_CMD",
            "JBANG_DIR",
            "JBANG_CACHE_DIR",
            "JBANG_REPO",
            "XDG_CACHE_HOME",
            "LC_ALL", // where there is no locale, on purpose
            "MAVEN_OPTS",
            "JAVA_VERSION");

    private static final Pattern FUNCTION = Pattern.compile("(?ms)^\\w+\\(\\) [{(]$.*?^[})]");

    /** Returns the code of all the launcher's files, without comments. */
    private static String code() throws Exception {
        StringBuilder code = new StringBuilder();
        for (Path file : launcherFiles()) {
            code.append(Files.readString(repo.resolve(file)).replaceAll("(?m)(^|[ ])#( .*)?$", ""));
        }
        return code.toString();
    }

    /** Returns the variables that a piece of code assigns. */
    private static Set<String> assigned(String code) {
        Set<String> names = new TreeSet<>();
        for (String line : code.lines().toList()) {
            Matcher m = ASSIGNED.matcher(line.replaceAll("-D\\w[\\w.-]*=|-XX:\\w+=|-Xlog:\\w+=|--?\\w[\\w-]*=", ""));
            while (m.find())
                names.add(Stream.of(m.group(1), m.group(2), m.group(3))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElseThrow());
        }
        return names;
    }

    /** Some releases of bash 3.2, which macOS ships, mangle slices such as ${words[@]:1} and ${@:3}. */
    @Test
    void usesNoArraySlices() throws Exception {
        Pattern slice = Pattern.compile("\\$\\{(\\w+\\[[@*]]|[@*]):[^-+=?][^}]*}");

        assertEquals(
                List.of(),
                slice.matcher(code()).results().map(MatchResult::group).toList());
    }

    /** A variable that the caller exports must neither influence the launcher nor be changed by it. */
    @Test
    void everyVariableIsInitialised() throws Exception {
        String code = code();
        assertTrue(assigned(code).size() > 40, "found only " + assigned(code));

        String topLevel = FUNCTION.matcher(code).replaceAll("");
        Set<String> globals = assigned(topLevel);
        for (String name : globals) {
            assertTrue(name.startsWith("kl_"), name + " is global, so it must start with kl_");
            assertTrue(Pattern.compile("(?m)^" + name + "=").matcher(topLevel).find(), name + " has no initial value");
        }

        for (MatchResult function : FUNCTION.matcher(code).results().toList()) {
            Set<String> undeclared = assigned(function.group());
            undeclared.removeAll(OTHERS);
            undeclared.removeAll(globals);
            function.group()
                    .lines()
                    .filter(line -> line.strip().startsWith("local "))
                    .forEach(line -> undeclared.removeAll(assigned(line)));
            assertEquals(Set.of(), undeclared, "variables without 'local NAME=' in " + function.group());
            assertFalse(function.group().contains("exec \""), "exec would export the locals of " + function.group());
        }
    }

    /** Creates a file that leaves a trace if any shell evaluates it. */
    private static Path trap() throws Exception {
        Files.deleteIfExists(temp.resolve("trapped"));
        Path trap = temp.resolve("trap");
        executable(trap, "touch '" + temp.resolve("trapped") + "'; $(touch '" + temp.resolve("trapped") + "')\n");
        return trap;
    }

    private static void assertNotTrapped(String where) {
        assertTrue(Files.notExists(temp.resolve("trapped")), where + ": a planted file was evaluated");
    }

    @Test
    void exportedVariablesAreTheCallers() throws Exception {
        Path trap = trap();
        List<Path> dotfiles = List.of(elsewhere.resolve(".profile"), elsewhere.resolve(".x"));
        for (Path file : dotfiles) Files.writeString(file, "the user's");
        Set<String> names = assigned(code());
        names.removeAll(OTHERS);
        for (String name : Set.copyOf(names))
            names.add(name.replaceFirst("^kl_", "")); // names that callers are likely to use
        assertTrue(names.containsAll(List.of("name", "entry", "slot", "file")), names.toString());
        for (String value : List.of(trap.toString(), "", "a[$(touch " + temp.resolve("trapped") + ")]"))
            for (boolean release : new boolean[] {true, false}) {
                Map<String, String> hostile = new HashMap<>();
                for (String name : names) hostile.put(name, value);
                hostile.put("JAVA_HOME", quickJava(release).toString());
                forget();
                for (String way : List.of("through JBang", "remembered")) {
                    String where = "'" + value + "' in each variable, " + (release ? "" : "no release file, ") + way;
                    assertEquals(
                            "a b",
                            run(hostile, "", link.toString(), "tiny", "args", "a b")
                                    .out(),
                            where);
                    assertEquals(
                            "a b",
                            run(
                                            hostile,
                                            "",
                                            link.toString(),
                                            repo.resolve("scripts/Tiny.java").toString(),
                                            "args",
                                            "a b")
                                    .out(),
                            where + ": a file in place of an alias");
                    for (String name : release && way.equals("remembered")
                            ? List.of("name", "entry", "slot", "file", "word")
                            : List.<String>of())
                        assertEquals(
                                value + "\n",
                                run(hostile, "", link.toString(), "tiny", "env", name)
                                        .out(),
                                where + ": the script's " + name);
                    assertNotTrapped(where);
                    for (Path kept : dotfiles) assertTrue(Files.exists(kept), where + " deleted " + kept);
                }
            }
    }

    @Test
    void bashsOwnVariablesAreTheCallers() throws Exception {
        Path trap = trap(), rc = temp.resolve("rc");
        Files.writeString(
                rc,
                "set -e -u -f\nshopt -s nocasematch failglob\nIFS=a\ncat() { touch '" + temp.resolve("trapped")
                        + "'; }\nrm() { cat; }; cd() { cat; }; ls() { cat; }\n");
        String function = "() {  touch '" + temp.resolve("trapped") + "'; }";
        List<Map<String, String>> all = List.of(
                Map.of("BASH_ENV", rc.toString()),
                Map.of("SHELLOPTS", "errexit:nounset:noglob:posix"),
                Map.of("BASHOPTS", "failglob:nocasematch:nullglob"),
                Map.of("CDPATH", elsewhere + ":" + temp),
                Map.of("GLOBIGNORE", "*"),
                Map.of("IFS", "atj/-"),
                Map.of("POSIXLY_CORRECT", "1"),
                Map.of("GREP_OPTIONS", "-v", "LS_COLORS", "x", "QUOTING_STYLE", "c"),
                Map.of(
                        "BASH_FUNC_cat%%",
                        function,
                        "BASH_FUNC_rm%%",
                        function,
                        "BASH_FUNC_cksum%%",
                        function,
                        "BASH_FUNC_cd%%",
                        function,
                        "BASH_FUNC_resolve_links%%",
                        function),
                Map.of("PS4", "$(" + trap + ")", "PROMPT_COMMAND", trap.toString(), "ENV", trap.toString()));
        for (Map<String, String> some : all) {
            Map<String, String> environment = new HashMap<>(some);
            environment.put("JAVA_HOME", quickJava(true).toString());
            forget();
            for (String way : List.of("through JBang", "remembered")) {
                Ended e = run(environment, "", link.toString(), "tiny", "exit", "13");
                assertEquals(List.of(13, ""), List.of(e.code(), e.out()), environment + ", " + way + ": " + e.err());
                assertNotTrapped(environment + ", " + way);
            }
        }
    }

    @Test
    void whatOthersPutIntoTheCacheIsNotRun() throws Exception {
        Path trap = trap();
        Map<String, String> quick = Map.of("JAVA_HOME", quickJava(true).toString());
        String[] tiny = {link.toString(), "tiny", "args", "right"};
        forget();
        assertEquals("right", run(quick, "", tiny).out());
        Path entry = remembered("tiny"), kept = temp.resolve("kept");
        String traced = "touch " + temp.resolve("trapped"),
                inside = "java $(" + traced + ") ; " + traced + " -classpath " + trap + "\n";
        for (String text :
                List.of(inside, inside.replace(' ', '\0'), "", "\0", "\0\0-classpath\0", trap + "\0-classpath")) {
            Files.writeString(entry, text);
            assertEquals("right", run(quick, "", tiny).out(), text);
            assertNotTrapped(text);
            assertEquals(entry, remembered("tiny"));
        }
        String whole = trap + "\0-classpath\0" + trap + "\0" + entry + "\0";
        Files.writeString(kept, whole);
        Files.delete(entry);
        Files.createSymbolicLink(entry, kept);
        assertEquals("right", run(quick, "", tiny).out(), "a link");
        assertNotTrapped("a link");
        assertEquals(whole, Files.readString(kept), "what the link led to");
        Files.writeString(entry, whole);
        if (canGiveAway(entry)) {
            assertEquals("right", run(quick, "", tiny).out(), "a file of somebody else's");
            assertNotTrapped("a file of somebody else's");
        }
    }

    /** Gives a file to another user, which only root can do. */
    private static boolean canGiveAway(Path file) throws Exception {
        try {
            Files.setAttribute(file, "unix:uid", 65534);
        } catch (java.io.IOException notRoot) {
            return false;
        }
        return true;
    }

    @Test
    void aCacheThatOthersCanWriteToIsNotUsed() throws Exception {
        Path base = Files.createDirectories(temp.resolve("shared")),
                folder = Files.createDirectories(base.resolve("kraft-lab"));
        for (String mode : List.of("rwxrwxr-x", "rwxr-xrwx")) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(mode));
            Ended e = run(
                    Map.of(
                            "XDG_CACHE_HOME",
                            base.toString(),
                            "JAVA_HOME",
                            quickJava(true).toString()),
                    "",
                    link.toString(),
                    "tiny",
                    "args",
                    "x");
            assertEquals(1, e.code(), mode);
            assertOneLine(e, "Other users can write to " + folder);
        }
    }

    @Test
    void whatJBangPrintsIsNotEvaluated() throws Exception {
        Path home = Files.createDirectories(temp.resolve("odd")),
                java = Files.createDirectories(home.resolve("bin")).resolve("java");
        trap();
        String traced = "touch '" + temp.resolve("trapped") + "'";
        for (String printed : List.of(
                "true; " + traced,
                "true $(" + traced + ")",
                "true `" + traced + "`",
                "true\n" + traced,
                "true && " + traced,
                "\"true\"",
                "true ${HOME}",
                "true 'open",
                "true *",
                "true \\x")) {
            javaThatPrints(java, printed);
            Ended e = run(Map.of("JAVA_HOME", home.toString()), "", link.toString(), "tiny", "args");
            assertNotTrapped(printed);
            assertEquals(1, e.code(), printed);
            assertOneLine(e, "can't parse this part of the command that JBang printed");
        }
        javaThatPrints(java, "printf  %s/ '' 'a  b' 'it'\\''s $x;*' c'd'e");
        assertEquals(
                "/a  b/it's $x;*/cde/last/",
                run(
                                Map.of("JAVA_HOME", home.toString(), "PATH", tools + ":" + printf()),
                                "",
                                link.toString(),
                                "tiny",
                                "last")
                        .out());
    }

    private static void javaThatPrints(Path java, String command) throws Exception {
        executable(
                java,
                "#!/usr/bin/env bash\n[[ $* != *-version* ]] || { echo 'version \"25\"' >&2; exit; }\ncat <<'END'\n"
                        + command + "\nEND\nexit 255\n");
    }

    private static Path printf() throws Exception { // exec needs a file, not the builtin
        Path folder = Files.createDirectories(temp.resolve("printf-only"));
        executable(folder.resolve("printf"), "#!/usr/bin/env bash\nbuiltin printf \"$@\"\n");
        return folder;
    }
}
