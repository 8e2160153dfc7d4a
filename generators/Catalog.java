import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Jvm;

/**
 * Declares the commands' sets of JVM options, and writes them into {@code jbang-catalog.json}. JBang can't share a list
 * between aliases, so an alias names its set in the field "jvm", and its "runtime-options" are generated from that.
 *
 * <p>OpenJ9 ignores the -XX options that it lacks, but it checks -Xms and -Xmn against the heap's other sizes. HotSpot
 * doesn't start if -Xms exceeds the user's -Xmx. The sets therefore use neither.
 */
final class Catalog {
    static final Path FILE = Path.of("jbang-catalog.json");

    private static final String DIRECTIVE = "//RUNTIME_OPTIONS ";

    /** A script that is run by its file name, and not through the catalog, gets at least these options. */
    static final String CLEAN_STDOUT_DIRECTIVE = DIRECTIVE + String.join(" ", Jvm.CLEAN_STDOUT_OPTIONS);

    /**
     * JBang expands ${user.home} only in a directive, so an alias merely names its cache in this property. The name has
     * no dot, because JBang doesn't quote the option, and PowerShell would split it there.
     */
    private static final String CACHE_NAME = "kraft-lab-name";

    private static final int MAX_COLUMNS = 120;

    /** An alias has the field "cache" if its command starts from a cache. The field's value names that cache. */
    private static final Pattern CHOICE = Pattern.compile("(?m)^(?<start>(?<indent> *)"
            + "(?:\"cache\": \"(?<cache>[^\"]*)\",\\s*)?\"jvm\": \"(?<set>[^\"]*)\")"
            + "(?:,\\s*\"runtime-options\": \\[[^]]*])?(?:,\\s*\"properties\": \\{[^}]*})?");

    /** A collector lets garbage fill the initial heap, which by default grows with the machine. OpenJ9 rejects 0. */
    private static final List<String> SMALL_INITIAL_HEAP = List.of("-XX:InitialRAMPercentage=0.2");

    /**
     * Apache's tools have a heap of 512 MB, even on a machine with 1 GB. The limit keeps the object pointers
     * compressed.
     */
    private static final List<String> LARGE_MAX_HEAP = List.of("-XX:MaxRAMPercentage=65", "-XX:ErgoHeapSizeLimit=31g");

    /**
     * G1's pauses are short, so they don't distort a latency. It grows the heap in small steps. A JVM doesn't start
     * with
     * two collectors, and the user may select one. AlwaysActAsServerClassMachine therefore only makes G1 the default.
     * Warnings are off in case a later JVM deprecates that option.
     */
    private static final List<String> G1 = List.of(
            Jvm.IGNORE_UNKNOWN_OPTIONS,
            "-XX:-PrintWarnings",
            "-XX:+AlwaysActAsServerClassMachine",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:+UnlockExperimentalVMOptions",
            "-XX:G1ExpandByPercentOfAvailable=0",
            "-XX:MaxTenuringThreshold=0");

    /**
     * Only C2 uses the processor's instructions for AES-GCM. Each call handles 16 kB, so by its count of calls the JVM
     * would notice these classes only after tens of megabytes.
     */
    private static final List<String> EARLY_TLS_COMPILATION = join(
            List.of("-XX:CompileCommand=quiet"),
            Stream.of("CounterMode", "GCTR", "GHASH")
                    .map(type ->
                            "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider." + type + "::*,0.002")
                    .toList());

    /**
     * With the JVM's own thresholds, the compilers spend a third of a short run's CPU time on code that only the start
     * uses. A load soon passes these thresholds too.
     */
    private static final List<String> LATE_COMPILATION = List.of(
            "-XX:Tier3InvocationThreshold=1000",
            "-XX:Tier3MinInvocationThreshold=500",
            "-XX:Tier3CompileThreshold=10000",
            "-XX:Tier4InvocationThreshold=30000",
            "-XX:Tier4MinInvocationThreshold=4000",
            "-XX:Tier4CompileThreshold=90000",
            "-XX:Tier4BackEdgeThreshold=200000");

    /** Huge pages save page faults, and shorten the collections while a producer's buffer is full. */
    private static final List<String> MANY_RECORDS = join(
            G1,
            SMALL_INITIAL_HEAP,
            LARGE_MAX_HEAP,
            EARLY_TLS_COMPILATION,
            LATE_COMPILATION,
            List.of("-XX:+UseTransparentHugePages"));

    private static final Map<String, List<String>> SETS = Map.of(
            "plain", List.of(Jvm.IGNORE_UNKNOWN_OPTIONS),
            "quick-start", List.of(Jvm.IGNORE_UNKNOWN_OPTIONS, Jvm.ONLY_C1),
            "read-events", join(List.of(Jvm.IGNORE_UNKNOWN_OPTIONS), LATE_COMPILATION),
            "watch", join(Jvm.LIGHTWEIGHT_OPTIONS, List.of("-XX:NewSize=16m", "-XX:MaxNewSize=16m")),
            "load", join(MANY_RECORDS, List.of("-XX:NewSize=192m")),
            "lab", join(MANY_RECORDS, List.of("-XX:NewSize=96m")),
            "crash-test",
                    join(
                            Jvm.LIGHTWEIGHT_OPTIONS,
                            SMALL_INITIAL_HEAP,
                            List.of("-XX:NewSize=96m", "-XX:MaxNewSize=96m", "-XX:MinHeapDeltaBytes=48m"),
                            List.of("-XX:MinHeapFreeRatio=10", "-XX:MaxHeapFreeRatio=20")));

    private Catalog() {}

    /** Returns the text of the catalog with up-to-date options. */
    static String generate() throws IOException {
        Matcher choice = CHOICE.matcher(Files.readString(FILE));
        StringBuilder catalog = new StringBuilder();
        while (choice.find()) {
            String list = optionsOf(choice.group("set")).stream().collect(Collectors.joining("\", \"", "[\"", "\"]"));
            String properties = choice.group("cache") == null
                    ? ""
                    : ",\n${indent}\"properties\": {\"" + CACHE_NAME + "\": \"${cache}\"}";
            choice.appendReplacement(catalog, "${start},\n${indent}\"runtime-options\": " + list + properties);
        }
        return choice.appendTail(catalog).toString();
    }

    /** Returns the entry scripts of the commands that users run. */
    static List<Path> scripts() throws IOException {
        return aliases()
                .map(Catalog::scriptOf)
                .filter(file -> file.startsWith("scripts"))
                .sorted()
                .distinct()
                .toList();
    }

    static boolean hasCache(Path script) throws IOException {
        return aliases()
                .anyMatch(alias -> alias.containsKey("cache") && scriptOf(alias).equals(script));
    }

    private static Stream<Map<?, ?>> aliases() throws IOException {
        Map<?, ?> aliases = (Map<?, ?>) JSON.std.mapFrom(FILE.toFile()).get("aliases");
        return aliases.values().stream().map(alias -> (Map<?, ?>) alias);
    }

    private static Path scriptOf(Map<?, ?> alias) {
        return Path.of((String) alias.get("script-ref"));
    }

    private static List<String> optionsOf(String set) throws BadSourceException {
        if (!SETS.containsKey(set)) {
            throw new BadSourceException(FILE + " names the set of JVM options '" + set
                    + "', which generators/Catalog.java doesn't declare.");
        }
        return join(SETS.get(set), Jvm.CLEAN_STDOUT_OPTIONS);
    }

    /** Returns the lines that give a copied script this set of options. */
    static String directivesFor(String set) throws BadSourceException {
        List<String> lines = new ArrayList<>();
        for (String option : optionsOf(set)) {
            if (lines.isEmpty() || lines.getLast().length() + option.length() >= MAX_COLUMNS) {
                lines.add(DIRECTIVE + option);
            } else {
                lines.add(lines.removeLast() + " " + option);
            }
        }
        return String.join("\n", lines) + "\n";
    }

    /**
     * Returns the lines that let a script start from a cache, which StartCache creates. Unlike -XX:AOTCache, these
     * options don't conflict with a user's -Xshare. The quotes allow spaces in the home directory. Warnings are off,
     * because the JVM prints one whenever it can't write its list of classes.
     *
     * @param name names the cache if the script isn't run through the catalog
     */
    static List<String> cacheDirectives(String name) {
        String file = "${user.home}/.cache/kraft-lab-aot/${" + CACHE_NAME + ":" + name + "}.aot";
        return List.of(
                DIRECTIVE + "\"-Dkraft-lab.cache=" + file + "\"",
                DIRECTIVE + "-XX:+VerifySharedSpaces -XX:-PrintWarnings -XX:-AutoCreateSharedArchive",
                DIRECTIVE + "\"-XX:SharedArchiveFile=" + file + "\"",
                DIRECTIVE + "\"-XX:DumpLoadedClassList=" + file + ".list\"");
    }

    @SafeVarargs
    private static List<String> join(List<String>... parts) {
        Stream.Builder<String> options = Stream.builder();
        for (List<String> part : parts) {
            part.forEach(options);
        }
        return options.build().toList();
    }
}
