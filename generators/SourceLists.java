import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Generates {@code scripts/sources/NAME.sources.java} for each entry script that uses other source files. JBang needs
 * these lists because it can't expand globs over HTTP. All paths are relative to the repository root, which must be the
 * working directory.
 *
 * <p>A list includes the smaller lists that it needs in full, instead of repeating their lines.
 *
 * <p>A class declares its resources as {@code //RESOURCES [CLASS_PATH_DIRECTORY/=]GLOB}, and sources that it loads by
 * name as {@code //REQUIRES GLOB}.
 */
final class SourceLists {
    private static final Path SCRIPTS = Path.of("scripts");
    static final Path LISTS = SCRIPTS.resolve("sources");
    private static final String LIST_SUFFIX = ".sources.java";
    private static final String RESOURCES = "//RESOURCES ";
    private static final String REQUIRES = "//REQUIRES ";

    /** Several scripts use these classes, so each gets a list for them to include. This doesn't affect any build. */
    private static final List<String> SHARED_CLASSES = List.of(
            "scripts.lib.analysis.outage.Outage",
            "scripts.lib.analysis.outage.OutageAnalysis",
            "scripts.lib.analysis.report.ReportPage",
            "scripts.lib.checks.delivery.DeliveryCheck",
            "scripts.lib.checks.log.TopicReader",
            "scripts.lib.checks.processing.ProcessingChecker",
            "scripts.lib.checks.replicas.ReplicaCheck",
            "scripts.lib.checks.reported.ReportedStoredCheck",
            "scripts.lib.checks.verdict.Verdict",
            "scripts.lib.clients.witness.WitnessProxy",
            "scripts.lib.cluster.embedded.EmbeddedCluster",
            "scripts.lib.cluster.embedded.LocalCluster",
            "scripts.lib.cluster.logs.LogExplainer",
            "scripts.lib.cluster.runtime.ExperimentCluster",
            "scripts.lib.cluster.runtime.NodeControl",
            "scripts.lib.core.cli.Cli",
            "scripts.lib.core.cli.Messages",
            "scripts.lib.core.os.OwnFiles",
            "scripts.lib.core.os.RunLock",
            "scripts.crashtest.run.Families",
            "scripts.lib.experiments.engine.Engine",
            "scripts.lib.experiments.explore.Exploration",
            "scripts.lib.experiments.workload.UserProducer",
            "scripts.lib.faults.timeline.FaultTimeline",
            "scripts.lib.steps.killnode.Access",
            "scripts.lib.steps.perftest.LoadTest",
            "scripts.lib.steps.watchisr.Watcher",
            "scripts.lib.teaching.grade.Guesses");

    private final Map<String, Path> filesByClass = new TreeMap<>();
    private final Map<Path, Set<Path>> dependencies = new HashMap<>();

    private SourceLists() {}

    static boolean isList(Path file) {
        return file.toString().endsWith(LIST_SUFFIX);
    }

    /** Returns the lists that are missing, out of date, or left over from a deleted script. */
    static List<Path> findOutdated() throws IOException {
        return findOutdated(new SourceLists().generate());
    }

    /** Writes or deletes every outdated list, and returns their paths. */
    static List<Path> update() throws IOException {
        Map<Path, String> expected = new SourceLists().generate();
        List<Path> outdated = findOutdated(expected);

        Files.createDirectories(LISTS);
        for (Path list : outdated) {
            if (expected.containsKey(list)) {
                Files.writeString(list, expected.get(list));
            } else {
                Files.delete(list);
            }
        }
        return outdated;
    }

    private static List<Path> findOutdated(Map<Path, String> expected) throws IOException {
        SortedSet<Path> lists = new TreeSet<>(expected.keySet());
        if (Files.isDirectory(LISTS)) {
            try (Stream<Path> existing = Files.list(LISTS)) {
                existing.filter(SourceLists::isList).forEach(lists::add);
            }
        }

        List<Path> outdated = new ArrayList<>();
        for (Path list : lists) {
            if (Files.notExists(list) || !Files.readString(list).equals(expected.get(list))) {
                outdated.add(list);
            }
        }
        return outdated;
    }

    private Map<Path, String> generate() throws IOException {
        parseSources();

        Map<Path, Set<String>> linesByFile = new TreeMap<>();
        for (Path file : filesByClass.values()) {
            if (file.getParent().equals(SCRIPTS) && !dependencies.get(file).isEmpty()) {
                linesByFile.put(file, linesFor(file));
                linesByFile.get(file).remove(sourceLine(file));
            }
        }
        for (String name : SHARED_CLASSES) {
            Path file = Objects.requireNonNull(filesByClass.get(name), "SHARED_CLASSES names a missing class: " + name);
            linesByFile.put(file, linesFor(file));
        }

        Map<Path, String> lists = new TreeMap<>();
        linesByFile.forEach((file, lines) -> lists.put(
                listOf(file),
                "// Generated for " + file + " by './jbang format'. Do not edit.\n"
                        + String.join("\n", withIncludes(lines, linesByFile)) + "\n"));
        return lists;
    }

    private static List<String> withIncludes(Set<String> needed, Map<Path, Set<String>> linesByFile) {
        List<Path> largestFirst = new ArrayList<>(linesByFile.keySet());
        largestFirst.sort(Comparator.comparingInt(file -> -linesByFile.get(file).size()));

        List<String> lines = new ArrayList<>();
        SortedSet<String> remaining = new TreeSet<>(needed);
        for (Path file : largestFirst) {
            Set<String> part = linesByFile.get(file);
            if (part.size() < needed.size() && needed.containsAll(part) && remaining.removeAll(part)) {
                lines.add(sourceLine(listOf(file)));
            }
        }
        lines.addAll(remaining);
        return lines;
    }

    private static Path listOf(Path file) {
        return LISTS.resolve(file.getFileName().toString().replace(".java", LIST_SUFFIX));
    }

    private static String sourceLine(Path file) {
        return "//SOURCES " + LISTS.relativize(file);
    }

    /** Returns every list's resources as {@code TARGET=SOURCE}. The source is relative to {@link #LISTS}. */
    static Set<String> allResources() throws IOException {
        Set<String> resources = new TreeSet<>();
        for (Path list : expand(LISTS.resolve("*" + LIST_SUFFIX))) {
            resources.addAll(directives(list, "//FILES "));
        }
        return resources;
    }

    /** No list includes a standalone script, even if a glob matches it. */
    private void parseSources() throws IOException {
        List<Path> standalone =
                StandaloneScript.findAll().stream().map(StandaloneScript::file).toList();
        try (Stream<Path> files = Files.walk(SCRIPTS)) {
            files.filter(file -> file.toString().endsWith(".java") && !file.startsWith(LISTS))
                    .filter(file -> !standalone.contains(file))
                    .forEach(file -> filesByClass.put(className(file), file));
        }

        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            var sources = files.getJavaFileObjectsFromPaths(filesByClass.values());
            JavacTask task = (JavacTask) compiler.getTask(null, files, null, null, null, sources);
            for (CompilationUnitTree unit : task.parse()) {
                Path source = Path.of(unit.getSourceFile().getName());
                Set<Path> required = referencedSources(unit);
                for (String glob : directives(source, REQUIRES)) {
                    required.addAll(expand(source.resolveSibling(glob)));
                }
                required.removeAll(standalone);
                dependencies.put(source, required);
            }
        }
    }

    private static String className(Path file) {
        return file.toString().replaceFirst("\\.java$", "").replace('/', '.');
    }

    /** Resolves names as Java does: nested types and single-type imports hide the package and wildcard imports. */
    private Set<Path> referencedSources(CompilationUnitTree unit) {
        NameCollector names = new NameCollector();
        names.scan(unit, null);

        List<String> packages = new ArrayList<>(List.of(unit.getPackageName() + "."));
        for (ImportTree declaration : unit.getImports()) {
            MemberSelectTree imported = (MemberSelectTree) declaration.getQualifiedIdentifier();
            if (imported.getIdentifier().contentEquals("*")) {
                packages.add(imported.getExpression() + ".");
            } else {
                names.hidden.add(imported.getIdentifier().toString());
            }
        }
        names.simple.removeAll(names.hidden);

        Set<String> candidates = new HashSet<>(names.qualified);
        for (String prefix : packages) {
            names.simple.forEach(name -> candidates.add(prefix + name));
        }
        candidates.retainAll(filesByClass.keySet());

        Set<Path> files = new HashSet<>();
        candidates.forEach(name -> files.add(filesByClass.get(name)));
        return files;
    }

    private Set<String> linesFor(Path file) throws IOException {
        Set<String> lines = new HashSet<>(Set.of(Catalog.CLEAN_STDOUT_DIRECTIVE));
        if (Catalog.hasCache(file)) {
            lines.addAll(Catalog.cacheDirectives("script"));
        }
        for (Path source : transitiveDependencies(file)) {
            lines.add(sourceLine(source));
            lines.addAll(resourceLines(source));
        }
        return lines;
    }

    private Set<Path> transitiveDependencies(Path script) {
        Set<Path> visited = new HashSet<>();
        Deque<Path> pending = new ArrayDeque<>(List.of(script));
        while (!pending.isEmpty()) {
            Path source = pending.pop();
            if (visited.add(source)) {
                pending.addAll(dependencies.get(source));
            }
        }
        return visited;
    }

    private static List<String> resourceLines(Path source) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String declaration : directives(source, RESOURCES)) {
            int separator = declaration.indexOf('=');
            String directory = declaration.substring(0, Math.max(separator, 0));
            for (Path file : expand(source.resolveSibling(declaration.substring(separator + 1)))) {
                lines.add("//FILES " + directory + file.getFileName() + "=" + LISTS.relativize(file));
            }
        }
        return lines;
    }

    static List<String> directives(Path source, String prefix) throws IOException {
        return Files.readAllLines(source).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    private static List<Path> expand(Path glob) throws IOException {
        List<Path> matches = new ArrayList<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(glob.getParent(), glob.getFileName().toString())) {
            files.forEach(file -> matches.add(file.normalize()));
        }
        if (matches.isEmpty()) {
            throw new IOException("No file matches " + glob);
        }
        return matches;
    }

    /** Collects every name in a source file that may refer to a class. */
    private static final class NameCollector extends TreeScanner<Void, Void> {
        final Set<String> simple = new HashSet<>();
        final Set<String> qualified = new HashSet<>();
        final Set<String> hidden = new HashSet<>();

        @Override
        public Void visitClass(ClassTree type, Void unused) {
            hidden.add(type.getSimpleName().toString());
            return super.visitClass(type, unused);
        }

        @Override
        public Void visitIdentifier(IdentifierTree identifier, Void unused) {
            simple.add(identifier.getName().toString());
            return null;
        }

        @Override
        public Void visitMemberSelect(MemberSelectTree select, Void unused) {
            if (Character.isUpperCase(select.getIdentifier().charAt(0))) {
                qualified.add(select.toString());
            }
            return super.visitMemberSelect(select, unused);
        }
    }
}
