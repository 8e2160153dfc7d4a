import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** A source file of the library, cut into the parts from which a standalone script is assembled. */
record JavaSource(Path file, String text, CompilationUnitTree unit, SourcePositions positions) {
    static JavaSource read(Path file) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            var task = (JavacTask) compiler.getTask(null, files, null, null, null, files.getJavaFileObjects(file));
            CompilationUnitTree unit = task.parse().iterator().next();
            if (unit.getTypeDecls().size() != 1) {
                throw new BadSourceException(file + " must declare exactly one top-level type.");
            }
            return new JavaSource(
                    file, Files.readString(file), unit, Trees.instance(task).getSourcePositions());
        }
    }

    ClassTree type() {
        return (ClassTree) unit.getTypeDecls().get(0);
    }

    String name() {
        return type().getSimpleName().toString();
    }

    boolean mayHaveSubtypes() {
        boolean isFinal = type().getModifiers().getFlags().contains(Modifier.FINAL);
        return type().getKind() == Tree.Kind.INTERFACE || (type().getKind() == Tree.Kind.CLASS && !isFinal);
    }

    /** Returns the names of the type's own fields, methods and nested types. */
    List<String> memberNames() {
        return type().getMembers().stream().map(JavaSource::nameOf).toList();
    }

    private static String nameOf(Tree member) {
        if (member instanceof MethodTree method) {
            return method.getName().toString();
        } else if (member instanceof VariableTree field) {
            return field.getName().toString();
        }
        return member instanceof ClassTree type ? type.getSimpleName().toString() : "";
    }

    /** Returns the position in {@link #body} at which a member ends. */
    int endInBody(String member) throws BadSourceException {
        int index = memberNames().indexOf(member);
        if (index < 0) {
            throw new BadSourceException(file + " has no member named " + member + ".");
        }
        return end(type().getMembers().get(index)) - bodyStart();
    }

    /** Returns the comment lines at the top of the file, which contain JBang's directives. */
    List<String> header() {
        return text.lines().takeWhile(line -> line.startsWith("//")).toList();
    }

    /** Returns the type's comment, annotations and signature, including the brace that opens its body. */
    String declaration() {
        List<? extends Tree> imports = unit.getImports();
        int start = end(imports.isEmpty() ? unit.getPackage() : imports.getLast());
        return text.substring(start, bodyStart()).stripLeading();
    }

    /** A nested class must be static to behave as it does in a file of its own. Other types are static anyway. */
    String nestedDeclaration() {
        return declaration().replaceFirst("(?m)^((?:public )?(?:abstract )?)(?=(final |sealed )?class )", "$1static ");
    }

    /** Returns the text between the braces of the type. */
    String body() {
        return text.substring(bodyStart(), end(type()) - 1);
    }

    int bodyStart() {
        int start = (int) positions.getStartPosition(unit, type());
        return text.indexOf('{', Math.max(start, end(type().getModifiers()))) + 1;
    }

    int end(Tree tree) {
        return (int) positions.getEndPosition(unit, tree);
    }
}
