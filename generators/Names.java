import com.sun.source.tree.ClassTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParameterizedTypeTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the names in a piece of code, and how the code uses each of them. It doesn't resolve any types. */
final class Names extends TreeScanner<Void, Void> {
    /** The compiler gives this name to a constructor, and to the reference {@code TYPE::new}. */
    static final String CONSTRUCTOR = "<init>";

    private static final String NO_OWNER = "";
    private static final String COMPUTED_OWNER = "?";
    private static final int NOT_A_CALL = -1;
    private static final int ANY_ARGUMENTS = -2;

    /**
     * One mention of a name. In {@code A.b(c)}, the name "b" has the owner "A" and one argument.
     *
     * @param arguments the number of arguments. A method reference may stand for any number.
     */
    record Use(String owner, int arguments) {
        boolean isQualified() {
            return !owner.equals(NO_OWNER);
        }

        /** Returns true for "this", and for a name that is spelled like a type's, unlike a variable or a constant. */
        boolean hasFixedOwner() {
            return owner.matches("this|[A-Z]\\w*[a-z]\\w*");
        }

        boolean mayReferTo(Tree member) {
            if (!(member instanceof MethodTree method)) {
                return arguments == NOT_A_CALL;
            }

            // The public syntax tree shows a variable number of parameters as an array.
            List<? extends VariableTree> parameters = method.getParameters();
            boolean mayVary =
                    !parameters.isEmpty() && parameters.getLast().getType().getKind() == Tree.Kind.ARRAY_TYPE;
            return arguments == ANY_ARGUMENTS
                    || (mayVary ? arguments >= parameters.size() - 1 : arguments == parameters.size());
        }
    }

    final Set<String> simple = new HashSet<>();
    final Set<String> declaredTypes = new HashSet<>();
    private final Map<String, Set<Use>> uses = new HashMap<>();

    /** Returns the simple names that the code doesn't declare as types itself. */
    Stream<String> foreignNames() {
        return simple.stream().filter(name -> !declaredTypes.contains(name));
    }

    /** Returns the mentions of a name that have the right form for the member. */
    Stream<Use> usesOf(String name, Tree member) {
        return uses.getOrDefault(name, Set.of()).stream().filter(use -> use.mayReferTo(member));
    }

    @Override
    public Void visitClass(ClassTree type, Void unused) {
        declaredTypes.add(type.getSimpleName().toString());
        return super.visitClass(type, unused);
    }

    @Override
    public Void visitIdentifier(IdentifierTree identifier, Void unused) {
        addName(identifier, NOT_A_CALL);
        return null;
    }

    @Override
    public Void visitMemberSelect(MemberSelectTree select, Void unused) {
        addName(select, NOT_A_CALL);
        return null;
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
        addName(call.getMethodSelect(), call.getArguments().size());
        scan(call.getTypeArguments(), unused);
        return scan(call.getArguments(), unused);
    }

    @Override
    public Void visitMemberReference(MemberReferenceTree reference, Void unused) {
        add(reference.getName().toString(), ownerName(reference.getQualifierExpression()), ANY_ARGUMENTS);
        return super.visitMemberReference(reference, unused);
    }

    @Override
    public Void visitNewClass(NewClassTree creation, Void unused) {
        add(
                CONSTRUCTOR,
                ownerName(creation.getIdentifier()),
                creation.getArguments().size());
        return super.visitNewClass(creation, unused);
    }

    private void addName(Tree name, int arguments) {
        if (name instanceof MemberSelectTree select) {
            add(select.getIdentifier().toString(), ownerName(select.getExpression()), arguments);
            scan(select.getExpression(), null);
        } else {
            simple.add(name.toString());
            add(name.toString(), NO_OWNER, arguments);
        }
    }

    private void add(String name, String owner, int arguments) {
        uses.computeIfAbsent(name, any -> new HashSet<>()).add(new Use(owner, arguments));
    }

    private static String ownerName(Tree owner) {
        if (owner instanceof ParameterizedTypeTree generic) {
            return ownerName(generic.getType());
        } else if (owner instanceof MemberSelectTree select) {
            return select.getIdentifier().toString();
        }
        return owner instanceof IdentifierTree ? owner.toString() : COMPUTED_OWNER;
    }
}
