import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Generates the end of a standalone script. It copies the classes of {@code scripts/lib/core} that the script uses,
 * and leaves out their unused members. A use is recognized by name, so the overloads of a method stay together.
 */
final class SharedCode {
    private static final Path RULES = Path.of("scripts", "lib", "core", "kafka");
    private static final Path PLUMBING = Path.of("scripts", "lib", "core");

    static final String MARKER =
            "\n    // ---- Kafka's rules: './jbang format' copies them from scripts/lib/core/kafka. ----\n";

    private static final String PLUMBING_MARKER =
            "\n    // ---- Shared code: './jbang format' copies the rest from scripts/lib/core. ----\n";

    /** The members of this class become members of the script itself. */
    private static final String INLINED = "ExitCodes";

    private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;\n");

    private final Map<String, Original> copied = new TreeMap<>();
    private final Names used = new Names();

    private SharedCode() {}

    /** Returns the source with a new copy below its marker. A source without the marker is returned unchanged. */
    static String copyInto(String source) throws IOException {
        if (!source.contains(MARKER)) {
            return source;
        }

        String handwritten = source.substring(0, source.indexOf(MARKER) + MARKER.length());
        SharedCode shared = new SharedCode();
        shared.collectUses(Source.parse(handwritten + "}").type());

        StringBuilder script = new StringBuilder(shared.withImports(handwritten));
        Original inlined = shared.copied.remove(INLINED);
        shared.appendClasses(RULES, script);
        script.append('\n').append(PLUMBING_MARKER).append(inlined.members());
        shared.appendClasses(PLUMBING, script);
        return script + "\n}\n";
    }

    /** Returns the files that can be copied, by the names of their classes. */
    static Map<String, Path> originals() throws IOException {
        Map<String, Path> originals = new TreeMap<>();
        try (Stream<Path> files = Files.walk(PLUMBING)) {
            files.filter(file -> file.toString().endsWith(".java"))
                    .forEach(file -> originals.put(file.getFileName().toString().replace(".java", ""), file));
        }
        return originals;
    }

    private void appendClasses(Path directory, StringBuilder script) {
        copied.values().stream()
                .filter(original -> original.file.startsWith(RULES) == directory.equals(RULES))
                .forEach(original -> script.append(original.asNestedClass()));
    }

    /** Repeats until nothing is added, because each copied member may use further ones. */
    private void collectUses(ClassTree script) throws IOException {
        Map<String, Path> available = originals();

        used.scan(script, null);
        used.simple.add(INLINED);
        boolean hasGrown = true;
        while (hasGrown) {
            hasGrown = false;
            for (String name : available.keySet()) {
                if (used.simple.contains(name) && !used.declaredTypes.contains(name)) {
                    if (!copied.containsKey(name)) {
                        copied.put(name, new Original(name, available.get(name)));
                    }
                    hasGrown |= copied.get(name).keepUsedMembers();
                }
            }
        }
    }

    /** The formatter later sorts the imports, and removes the unused ones. */
    private String withImports(String handwritten) {
        Set<String> imports = new TreeSet<>(importsOf(handwritten));
        List<String> needed = new ArrayList<>();
        copied.values().forEach(original -> needed.addAll(importsOf(original.source.text())));
        needed.removeIf(line -> line.contains(" scripts."));

        needed.stream().filter(line -> line.contains("*")).forEach(imports::add);
        needed.removeIf(line -> imports.contains(line.replaceFirst("\\w+;", "*;")));
        imports.addAll(needed);
        return IMPORT.matcher(handwritten)
                .replaceAll("")
                .replaceFirst("(?m)^package .*\n", "$0\n" + String.join("", imports));
    }

    private static List<String> importsOf(String source) {
        return IMPORT.matcher(source).results().map(MatchResult::group).toList();
    }

    /** A class of the library, and those of its members that the script needs. */
    private final class Original {
        private final String name;
        private final Path file;
        private final Source source;
        private final int bodyStart;
        private final Set<Tree> kept = new HashSet<>();
        private final Names usedInside = new Names();

        Original(String name, Path file) throws IOException {
            this.file = file;
            this.name = name;
            source = Source.parse(Files.readString(file));
            bodyStart = source.text().indexOf('{', source.end(source.type().getModifiers())) + 1;
            used.scan(source.type().getModifiers(), null);
        }

        /** Returns true if a member was added. */
        boolean keepUsedMembers() {
            int before = kept.size();
            for (Tree member : source.type().getMembers()) {
                if (isNeeded(member) && kept.add(member)) {
                    used.scan(member, null);
                    usedInside.scan(member, null);
                }
            }
            return kept.size() > before;
        }

        private boolean isNeeded(Tree member) {
            // An enum stays whole, because the order of its constants and the punctuation between them matter.
            if (source.type().getKind() == Tree.Kind.ENUM) {
                return true;
            }

            if (member instanceof MethodTree method) {
                boolean isConstructor = method.getReturnType() == null;
                return isConstructor
                        ? !isPlaceholder(method)
                        : isUsed(method.getName().toString(), method.getModifiers());
            }
            if (member instanceof VariableTree field) {
                return isUsed(field.getName().toString(), field.getModifiers());
            }
            return !(member instanceof ClassTree type)
                    || isNamed(type.getSimpleName().toString(), type.getModifiers());
        }

        /** A utility class hides its default constructor, which has no effect on the script around a copy. */
        private static boolean isPlaceholder(MethodTree constructor) {
            return constructor.getModifiers().getFlags().contains(Modifier.PRIVATE)
                    && constructor.getParameters().isEmpty()
                    && constructor.getBody().getStatements().isEmpty();
        }

        /** Options and overriding methods are used without being named, and both have an annotation. */
        private boolean isUsed(String member, ModifiersTree modifiers) {
            return !modifiers.getAnnotations().isEmpty() || isNamed(member, modifiers);
        }

        private boolean isNamed(String member, ModifiersTree modifiers) {
            Names scope = name.equals(INLINED) ? used : usedInside;
            if (scope.simple.contains(member)) {
                return true;
            }
            if (modifiers.getFlags().contains(Modifier.PRIVATE)) {
                return usedInside.selected.contains(member);
            }

            boolean isStatic = modifiers.getFlags().contains(Modifier.STATIC);
            return used.selected.contains(isStatic ? name + "." + member : member);
        }

        /** A member's text starts at the end of the previous member, so that it includes its comment. */
        String members() {
            StringBuilder text = new StringBuilder();
            int start = bodyStart;
            for (Tree member : source.type().getMembers()) {
                // The components of a record are members too, but they precede the body.
                int end = Math.max(start, source.end(member));
                if (kept.contains(member)) {
                    text.append(source.text(), start, end);
                }
                start = end;
            }
            return text.toString();
        }

        String asNestedClass() {
            String declaration = source.text()
                    .substring(source.text().indexOf("/**"), bodyStart)
                    .replaceFirst("(?m)^public (?=(final )?class)", "public static ");
            return "\n\n" + declaration + "\n" + members().stripLeading() + "\n}";
        }
    }

    private record Source(String text, CompilationUnitTree unit, SourcePositions positions) {
        static Source parse(String text) throws IOException {
            var file = new SimpleJavaFileObject(URI.create("string:///Source.java"), JavaFileObject.Kind.SOURCE) {
                @Override
                public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                    return text;
                }
            };
            JavacTask task = (JavacTask)
                    ToolProvider.getSystemJavaCompiler().getTask(null, null, null, null, null, List.of(file));
            return new Source(
                    text, task.parse().iterator().next(), Trees.instance(task).getSourcePositions());
        }

        ClassTree type() {
            return (ClassTree) unit.getTypeDecls().get(0);
        }

        int end(Tree tree) {
            return (int) positions.getEndPosition(unit, tree);
        }
    }

    /** Collects the names in a piece of code. For {@code A.b}, the selected names are "b" and "A.b". */
    private static final class Names extends TreeScanner<Void, Void> {
        final Set<String> simple = new HashSet<>();
        final Set<String> selected = new HashSet<>();
        final Set<String> declaredTypes = new HashSet<>();

        @Override
        public Void visitClass(ClassTree type, Void unused) {
            declaredTypes.add(type.getSimpleName().toString());
            return super.visitClass(type, unused);
        }

        @Override
        public Void visitIdentifier(IdentifierTree identifier, Void unused) {
            simple.add(identifier.getName().toString());
            return null;
        }

        @Override
        public Void visitMemberSelect(MemberSelectTree select, Void unused) {
            addSelection(select.getExpression(), select.getIdentifier().toString());
            return super.visitMemberSelect(select, unused);
        }

        @Override
        public Void visitMemberReference(MemberReferenceTree reference, Void unused) {
            addSelection(reference.getQualifierExpression(), reference.getName().toString());
            return super.visitMemberReference(reference, unused);
        }

        private void addSelection(Tree owner, String member) {
            selected.add(member);
            if (owner instanceof IdentifierTree type) {
                selected.add(type.getName() + "." + member);
            }
        }
    }
}
