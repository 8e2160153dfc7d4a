import com.sun.source.tree.ClassTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;

/**
 * Generates the end of a standalone script. It copies the classes of {@code scripts/lib/core} that the script uses,
 * and leaves out their unused members. A use is recognized by name, so the overloads of a method stay together.
 */
final class SharedCode {
    private static final Path CORE = Path.of("scripts", "lib", "core");
    private static final Path RULES = CORE.resolve("kafka");
    private static final Path REQUESTS = CORE.resolve("observer");

    /** The members of this class become members of the script itself. */
    static final String INLINED = "ExitCodes";

    private final Map<String, Original> copied = new TreeMap<>();
    private final Names used = new Names();
    private final Set<String> wantedTypes = new HashSet<>(Set.of(INLINED));

    private SharedCode() {}

    /** @param step the command, followed by the other sources of its package */
    static SharedCode usedBy(List<JavaSource> step) throws IOException {
        Set<String> ownTypes = new HashSet<>();
        step.forEach(source -> ownTypes.add(source.name()));

        SharedCode shared = new SharedCode();
        for (JavaSource source : step) {
            Names names = new Names();
            names.scan(source.type(), null);
            names.foreignNames().filter(name -> !ownTypes.contains(name)).forEach(shared.wantedTypes::add);
            shared.used.scan(source.type(), null);
        }
        shared.collectUses();

        ownTypes.addAll(step.get(0).memberNames());
        shared.requireNotHiddenBy(ownTypes, step.get(0).file().getParent());
        return shared;
    }

    /** In the script, the shared code would get the step's type in place of the one that it means. */
    private void requireNotHiddenBy(Set<String> ownTypes, Path step) throws BadSourceException {
        for (Original original : copied.values()) {
            Optional<String> hidden = original.usedInside
                    .foreignNames()
                    .filter(name -> Character.isUpperCase(name.charAt(0)) && ownTypes.contains(name))
                    .findAny();
            if (hidden.isPresent()) {
                throw new BadSourceException("Rename " + hidden.get() + " in " + step + ", because "
                        + original.source.file() + " uses that name for something else.");
            }
        }
    }

    List<JavaSource> sources() {
        return copied.values().stream().map(original -> original.source).toList();
    }

    /** Returns the simple names that appear in the step or in the copied members. */
    Set<String> usedNames() {
        return used.simple;
    }

    /** The requests and the rules come first, because they are a part of the script's job. */
    String text() {
        return section("Requests to the nodes and the quorum, from " + REQUESTS, classesIn(REQUESTS::equals))
                + section("Kafka's rules, from " + RULES, classesIn(RULES::equals))
                + section(
                        "Shared code, from the rest of " + CORE,
                        copied.get(INLINED).members()
                                + classesIn(directory -> !directory.equals(REQUESTS) && !directory.equals(RULES)));
    }

    private static String section(String heading, String code) {
        return code.isEmpty() ? "" : "\n\n// ---- " + heading + " ----\n" + code;
    }

    private String classesIn(Predicate<Path> isWantedDirectory) {
        return copied.values().stream()
                .filter(original -> !original.name.equals(INLINED))
                .filter(original ->
                        isWantedDirectory.test(original.source.file().getParent()))
                .map(Original::asNestedClass)
                .collect(Collectors.joining());
    }

    /** Repeats until nothing is added, because each copied member may use further ones. */
    private void collectUses() throws IOException {
        Map<String, Path> available = new TreeMap<>();
        try (Stream<Path> files = Files.walk(CORE)) {
            files.filter(file -> file.toString().endsWith(".java"))
                    .forEach(file -> available.put(file.getFileName().toString().replace(".java", ""), file));
        }

        boolean hasGrown = true;
        while (hasGrown) {
            hasGrown = false;
            for (String name : available.keySet()) {
                if (wantedTypes.contains(name)) {
                    if (!copied.containsKey(name)) {
                        copied.put(name, new Original(JavaSource.read(available.get(name))));
                    }
                    hasGrown |= copied.get(name).keepUsedMembers();
                }
            }
        }
    }

    /** A class of the library, and those of its members that the script needs. */
    private final class Original {
        private final String name;
        private final JavaSource source;
        private final Set<Tree> kept = new HashSet<>();
        private final Names usedInside = new Names();

        Original(JavaSource source) {
            this.source = source;
            name = source.name();

            ClassTree type = source.type();
            usedInside.declaredTypes.addAll(source.memberNames());
            for (Names names : List.of(used, usedInside)) {
                names.scan(type.getModifiers(), null);
                names.scan(type.getExtendsClause(), null);
                names.scan(type.getImplementsClause(), null);
            }
        }

        /** Returns true if a member was added, or if a further class is wanted. */
        boolean keepUsedMembers() {
            int before = kept.size();
            for (Tree member : source.type().getMembers()) {
                if (isNeeded(member) && kept.add(member)) {
                    used.scan(member, null);
                    usedInside.scan(member, null);
                }
            }
            return wantedTypes.addAll(usedInside.foreignNames().toList()) || kept.size() > before;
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
                boolean isRecordComponent = source.end(member) < source.bodyStart();
                return isRecordComponent || isUsed(field.getName().toString(), field.getModifiers());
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
            int start = source.bodyStart();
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
            return "\n\n" + source.nestedDeclaration() + "\n" + members().stripLeading() + "\n}";
        }
    }

    /** Collects the names in a piece of code. For {@code A.b}, the selected names are "b" and "A.b". */
    private static final class Names extends TreeScanner<Void, Void> {
        final Set<String> simple = new HashSet<>();
        final Set<String> selected = new HashSet<>();
        final Set<String> declaredTypes = new HashSet<>();

        /** Returns the simple names that the code doesn't declare as types itself. */
        Stream<String> foreignNames() {
            return simple.stream().filter(name -> !declaredTypes.contains(name));
        }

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
