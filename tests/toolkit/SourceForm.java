package toolkit;

import com.sun.source.tree.*;
import com.sun.source.util.*;
import java.nio.file.*;
import java.util.*;
import java.util.HashMap;
import java.util.stream.*;
import javax.tools.*;

/** What a Java source looks like, as its syntax tree and its lines show it. */
class SourceForm {
    private static final int COLUMNS = 120;
    private static final Map<Path, List<SourceForm>> PARSED = new HashMap<>();

    final Path file;
    final String text;
    final Set<String> names = new TreeSet<>();
    int nestedConditionals;
    private final Set<String> ownTypes = new HashSet<>();
    private final Set<String> qualifiedNames = new HashSet<>();
    private final String packageName;
    private final List<String> imports;

    private SourceForm(CompilationUnitTree unit) throws Exception {
        file = Path.of(unit.getSourceFile().toUri());
        text = Files.readString(file);
        packageName = String.valueOf(unit.getPackageName());
        imports = unit.getImports().stream()
                .map(each -> each.getQualifiedIdentifier().toString())
                .toList();
        new Scanner().scan(unit, null);
        names.removeAll(ownTypes);
    }

    /** Parses all sources below a folder. Several tests ask for the same folder, so it is parsed only once. */
    static synchronized List<SourceForm> below(Path folder) throws Exception {
        if (!PARSED.containsKey(folder)) {
            PARSED.put(folder, List.copyOf(parse(folder)));
        }
        return PARSED.get(folder);
    }

    private static List<SourceForm> parse(Path folder) throws Exception {
        List<Path> sources;
        try (Stream<Path> files = Files.walk(folder)) {
            sources = files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList();
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            Iterable<? extends JavaFileObject> objects = files.getJavaFileObjectsFromPaths(sources);
            JavacTask task = (JavacTask) compiler.getTask(null, files, problem -> {}, List.of(), null, objects);
            List<SourceForm> forms = new ArrayList<>();
            for (CompilationUnitTree unit : task.parse()) {
                forms.add(new SourceForm(unit));
            }
            return forms;
        }
    }

    /** Returns how many lines are wider than a terminal or a page shows; JBang's directives cannot be wrapped. */
    long wideLines() {
        return text.lines()
                .filter(line -> line.length() > COLUMNS && !line.matches("//[A-Z_]+ .*"))
                .count();
    }

    /** Collects what the rules ask for in one pass. */
    private class Scanner extends TreePathScanner<Void, Void> {
        @Override
        public Void visitClass(ClassTree type, Void nothing) {
            ownTypes.add(type.getSimpleName().toString());
            return super.visitClass(type, nothing);
        }

        @Override
        public Void visitIdentifier(IdentifierTree name, Void nothing) {
            names.add(name.getName().toString());
            return super.visitIdentifier(name, nothing);
        }

        @Override
        public Void visitMemberSelect(MemberSelectTree select, Void nothing) {
            if (Character.isUpperCase(select.getIdentifier().charAt(0))) {
                qualifiedNames.add(select.toString());
            }
            return super.visitMemberSelect(select, nothing);
        }

        @Override
        public Void visitConditionalExpression(ConditionalExpressionTree conditional, Void nothing) {
            if (isInConditional(getCurrentPath().getParentPath())) nestedConditionals++;
            return super.visitConditionalExpression(conditional, nothing);
        }

        /** What a call's argument or a lambda says is read on its own. */
        private boolean isInConditional(TreePath path) {
            Tree tree = path.getLeaf();
            if (tree instanceof ConditionalExpressionTree) return true;
            boolean ends = tree instanceof StatementTree
                    || tree instanceof LambdaExpressionTree
                    || tree instanceof MethodInvocationTree
                    || tree instanceof NewClassTree;
            return !ends && path.getParentPath() != null && isInConditional(path.getParentPath());
        }
    }

    /** Returns the other sources that each source uses. All names are qualified, because many simple names repeat. */
    static Map<String, Set<String>> dependencies(Collection<SourceForm> sources) {
        Set<String> types = sources.stream().map(SourceForm::type).collect(Collectors.toSet());
        Map<String, Set<String>> needs = new TreeMap<>();
        for (SourceForm source : sources) {
            Set<String> needed = source.candidates();
            needed.retainAll(types);
            needed.remove(source.type());
            needs.put(source.type(), needed);
        }
        return needs;
    }

    /** Returns the types that the names can mean. An import of a single type hides the packages' types. */
    private Set<String> candidates() {
        Set<String> candidates = new HashSet<>(qualifiedNames);
        Set<String> unresolved = new HashSet<>(names);
        List<String> prefixes = new ArrayList<>(List.of(packageName + "."));
        for (String imported : imports) {
            String simpleName = imported.substring(imported.lastIndexOf('.') + 1);
            if (simpleName.equals("*")) {
                prefixes.add(imported.replace("*", ""));
            }
            unresolved.remove(simpleName);
        }

        prefixes.forEach(prefix -> unresolved.forEach(name -> candidates.add(prefix + name)));
        return candidates;
    }

    /** Returns each group of names that depend on each other, directly or indirectly, as one sorted string. */
    static List<String> cycles(Map<String, Set<String>> needs) {
        Map<String, Set<String>> reaches = new HashMap<>();
        needs.keySet().forEach(type -> reaches.put(type, reached(type, needs)));
        Set<String> cycles = new TreeSet<>();
        reaches.forEach((type, reached) -> {
            List<String> cycle = reached.stream()
                    .filter(other -> reaches.get(other).contains(type))
                    .sorted()
                    .toList();
            if (!cycle.isEmpty()) cycles.add(String.join(" ", cycle));
        });
        return List.copyOf(cycles);
    }

    private static Set<String> reached(String type, Map<String, Set<String>> needs) {
        Set<String> reached = new HashSet<>();
        Deque<String> next = new ArrayDeque<>(needs.get(type));
        while (!next.isEmpty()) {
            String other = next.pop();
            if (reached.add(other)) next.addAll(needs.get(other));
        }
        return reached;
    }

    private String type() {
        return packageName + "." + file.getFileName().toString().replace(".java", "");
    }
}
