import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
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
 * and leaves out their unused members. It also finds the methods of the step's own types that only the library calls.
 * A use is recognized by its name, its owner and its number of arguments. A method that only the JDK or a library
 * calls therefore needs an annotation, such as {@code @Override}.
 */
final class SharedCode {
    private static final Path CORE = Path.of("scripts", "lib", "core");
    private static final Path RULES = CORE.resolve("kafka");
    private static final Path REQUESTS = CORE.resolve("observer");

    /** The members of this class become members of the script itself. */
    static final String INLINED = "ExitCodes";

    private final Map<String, Original> copied = new TreeMap<>();
    private final Map<String, Original> stepTypes = new TreeMap<>();
    private final Set<String> taken = new HashSet<>(Set.of(INLINED));
    private final Names used = new Names();
    private final Set<String> wantedTypes = new HashSet<>(Set.of(INLINED));

    /** How much of a type is copied. */
    private enum Extent {
        WHOLE,
        /** All fields and nested types are copied too. */
        USED_METHODS,
        USED_MEMBERS
    }

    private SharedCode() {}

    /** @param step the command, followed by the other sources of its package */
    static SharedCode usedBy(List<JavaSource> step) throws IOException {
        SharedCode shared = new SharedCode();
        JavaSource command = step.get(0);
        for (JavaSource source : step) {
            Extent extent = source == command ? Extent.WHOLE : Extent.USED_METHODS;
            shared.stepTypes.put(source.name(), shared.new Original(source, extent));
        }
        shared.collectUses();

        Set<String> ownTypes = new HashSet<>(shared.stepTypes.keySet());
        ownTypes.addAll(command.memberNames());
        shared.requireNotHiddenBy(ownTypes, command.file().getParent());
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

    /** Returns one of the step's own types as a nested class. */
    String stepType(String name) {
        return stepTypes.get(name).asNestedClass();
    }

    /** Returns a shared type as a nested class, and leaves it out of {@link #text}. */
    String take(String name) throws BadSourceException {
        if (!copied.containsKey(name) || !taken.add(name)) {
            throw new BadSourceException(
                    "An outline lists the shared class " + name + ", which is unused or listed twice.");
        }
        return copied.get(name).asNestedClass();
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
                .filter(original -> !taken.contains(original.name))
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
            for (Original own : stepTypes.values()) {
                hasGrown |= own.keepUsedMembers();
            }
            for (String name : available.keySet()) {
                if (wantedTypes.contains(name)) {
                    if (!copied.containsKey(name)) {
                        copied.put(name, readShared(available.get(name)));
                    }
                    hasGrown |= copied.get(name).keepUsedMembers();
                }
            }
        }
    }

    /** An enum keeps all of its constants, because their order and the punctuation between them matter. */
    private Original readShared(Path file) throws IOException {
        JavaSource source = JavaSource.read(file);
        boolean isEnum = source.type().getKind() == Tree.Kind.ENUM;
        return new Original(source, isEnum ? Extent.USED_METHODS : Extent.USED_MEMBERS);
    }

    /** A class of the library, and those of its members that the script needs. */
    private final class Original {
        private final String name;
        private final JavaSource source;
        private final Extent extent;
        private final Set<Tree> kept = new HashSet<>();
        private final Names usedInside = new Names();

        Original(JavaSource source, Extent extent) {
            this.source = source;
            this.extent = extent;
            name = source.name();

            ClassTree type = source.type();
            usedInside.declaredTypes.addAll(source.memberNames());
            for (Names names : List.of(used, usedInside)) {
                names.scan(type.getModifiers(), null);
                names.scan(type.getTypeParameters(), null);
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

            // A type of the step hides a shared type with the same name.
            Stream<String> shared =
                    usedInside.foreignNames().filter(type -> !(isInStep() && stepTypes.containsKey(type)));
            return wantedTypes.addAll(shared.toList()) || kept.size() > before;
        }

        private boolean isInStep() {
            return stepTypes.containsValue(this);
        }

        private boolean isNeeded(Tree member) {
            if (extent == Extent.WHOLE) {
                return true;
            } else if (member instanceof MethodTree method) {
                return isMethodNeeded(method);
            } else if (extent == Extent.USED_METHODS) {
                return true;
            }

            if (member instanceof VariableTree field) {
                boolean isRecordComponent = source.end(member) < source.bodyStart();
                return isRecordComponent || isUsed(field.getName().toString(), field, field.getModifiers());
            }
            return !(member instanceof ClassTree type)
                    || isNamed(type.getSimpleName().toString(), type, type.getModifiers());
        }

        /** A lambda implements an abstract method without naming it. */
        private boolean isMethodNeeded(MethodTree method) {
            if (method.getReturnType() == null) {
                return !isPlaceholder(method) && !isUnusedShortcut(method);
            }
            return method.getBody() == null || isUsed(method.getName().toString(), method, method.getModifiers());
        }

        /** A record has no subclass, so only "new" and "this" can reach a constructor that calls another one. */
        private boolean isUnusedShortcut(MethodTree constructor) {
            boolean isShortcut = source.type().getKind() == Tree.Kind.RECORD
                    && constructor.getBody().getStatements().toString().startsWith("this(");
            return isShortcut
                    && usedInside.usesOf("this", constructor).findAny().isEmpty()
                    && used.usesOf(Names.CONSTRUCTOR, constructor)
                            .noneMatch(use -> use.owner().equals(name));
        }

        /** A utility class hides its default constructor, which has no effect on the script around a copy. */
        private static boolean isPlaceholder(MethodTree constructor) {
            return constructor.getModifiers().getFlags().contains(Modifier.PRIVATE)
                    && constructor.getParameters().isEmpty()
                    && constructor.getBody().getStatements().isEmpty();
        }

        /** Options and overriding methods have an annotation. Like main, they are used without being named. */
        private boolean isUsed(String memberName, Tree member, ModifiersTree modifiers) {
            return !modifiers.getAnnotations().isEmpty()
                    || memberName.equals("main")
                    || isNamed(memberName, member, modifiers);
        }

        private boolean isNamed(String memberName, Tree member, ModifiersTree modifiers) {
            if (usedInside.usesOf(memberName, member).findAny().isPresent()) {
                return true;
            }

            Set<Modifier> flags = modifiers.getFlags();
            return !flags.contains(Modifier.PRIVATE)
                    && used.usesOf(memberName, member).anyMatch(use -> reachesFromOutside(use, flags));
        }

        private boolean reachesFromOutside(Names.Use use, Set<Modifier> memberFlags) {
            if (use.owner().equals(name)) {
                return true;
            } else if (!use.isQualified()) {
                // The types of a step may extend each other, and then call an inherited method by its simple name.
                return name.equals(INLINED) || (isInStep() && source.mayHaveSubtypes());
            }
            return !memberFlags.contains(Modifier.STATIC) && (source.mayHaveSubtypes() || !use.hasFixedOwner());
        }

        /** A member's text starts at the end of the previous member, so that it includes its comment. */
        String members() {
            StringBuilder text = new StringBuilder();
            int start = source.bodyStart();
            for (Tree member : source.type().getMembers()) {
                // The components of a record are members too, but they precede the body.
                int end = Math.max(start, source.end(member));

                // The semicolon after an enum's last constant must not be left out with the following method.
                end += source.text().startsWith(";", end) ? 1 : 0;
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
}
