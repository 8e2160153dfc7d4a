///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS com.google.errorprone:error_prone_core:2.36.0
// Error Prone works inside the JDK's own compiler, whose packages are not exported.
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED
//RUNTIME_OPTIONS --add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED
//RUNTIME_OPTIONS --add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED
// It ends before the optimizing compiler would pay.
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmn512m
//DESCRIPTION Compiles scripts and tests with the compiler's lints and Error Prone

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.*;
import com.sun.source.util.*;
import java.io.PrintWriter;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import javax.lang.model.element.*;
import javax.lang.model.type.DeclaredType;
import javax.tools.*;

/**
 * Compiles scripts and tests at once, in the repository's root. Prints what the compiler and Error Prone find, and
 * writes into a file which source needs which, a pair a line.
 *
 * <pre>jbang tests/Compile.java CLASS_PATH FILE</pre>
 */
class Compile {
    /** All of the compiler's lints but for taste. */
    private static final String LINTS = "-Xlint:all"
            + ",-serial" // no exception of ours is written into a stream
            + ",-try"; // a resource may be there only to be closed, and closing may be interrupted

    /**
     * Error Prone's checks that are only warnings by default, and find faults here. Its errors are on as they are. The
     * others ask for another style, or know libraries that we do not have; each check costs time.
     */
    private static final String CHECKS = """
        AddressSelection AlreadyChecked ArrayAsKeyOfSetOrMap AssertionFailureIgnored BadComparable BigDecimalEquals
        CatchFail ClassInitializationDeadlock CollectionUndefinedEquality DefaultCharset DoubleCheckedLocking
        EqualsIncompatibleType ErroneousBitwiseExpression FallThrough Finally FloatCast InconsistentHashCode IntLongMath
        JUnitIncompatibleType JavaDurationGetSecondsGetNano JavaInstantGetSecondsGetNano LockNotBeforeTry
        LogicalAssignment MathAbsoluteNegative MissingCasesInEnumSwitch MissingFail ModifiedButNotUsed
        ModifyCollectionInEnhancedForLoop ModifySourceCollectionInStream NarrowCalculation NarrowingCompoundAssignment
        NonAtomicVolatileUpdate NonOverridingEquals ObjectToString OptionalMapToOptional OrphanedFormatString
        PrimitiveAtomicReference StaticGuardedByInstance StreamResourceLeak StringCaseLocaleUsage
        SynchronizeOnNonFinalField TimeUnitConversionChecker UnusedMethod UnusedNestedClass UnusedVariable
        WaitNotInLoop\
        """;

    /** Error Prone's errors in the use of annotations that neither we nor our libraries have. */
    private static final String NOT_OURS = """
        CheckReturnValue CompileTimeConstant DoNotMock ForOverride FormatStringAnnotation GuardedBy Immutable
        InlineMeValidator LenientFormatStringValidation MustBeClosedChecker NonFinalCompileTimeConstant RestrictedApi\
        """;

    private static final Map<Element, CompilationUnitTree> OWNERS = new HashMap<>();

    public static void main(String... args) throws Exception {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
        files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());
        String checks =
                CHECKS.replaceAll("(\\w+)\\s*", " -Xep:$1:WARN") + NOT_OURS.replaceAll("(\\w+)\\s*", " -Xep:$1:OFF");
        List<String> options = List.of(
                "--release=17",
                "--class-path=" + args[0],
                "--processor-path=" + System.getProperty("java.class.path"),
                "-proc:none",
                "-encoding",
                "UTF-8",
                LINTS,
                "-Xplugin:ErrorProne -XepDisableAllWarnings" + checks,
                "-XDcompilePolicy=simple",
                "--should-stop=ifError=FLOW");
        JavacTask task = (JavacTask) compiler.getTask(
                new PrintWriter(System.out, false, UTF_8),
                files,
                null,
                options,
                null,
                files.getJavaFileObjectsFromPaths(sources()));
        List<CompilationUnitTree> units = new ArrayList<>();
        task.parse().forEach(units::add);
        task.analyze();
        Trees trees = Trees.instance(task);
        for (CompilationUnitTree unit : units) {
            for (Tree type : unit.getTypeDecls()) {
                OWNERS.put(trees.getElement(new TreePath(new TreePath(unit), type)), unit);
            }
        }
        Files.write(
                Path.of(args[1]),
                units.stream().flatMap(unit -> needs(unit, trees)).toList());
    }

    /** Returns all sources of scripts and tests but the formatter's, which has dependencies of its own. */
    private static List<Path> sources() throws Exception {
        List<Path> sources = new ArrayList<>();
        for (String folder : List.of("scripts", "tests")) {
            try (Stream<Path> files = Files.walk(Path.of(folder))) {
                files.filter(file -> file.toString().endsWith(".java") && !file.endsWith("Format.java"))
                        .forEach(sources::add);
            }
        }
        return sources;
    }

    /** Returns the sources of all types that a source names or, as in {@code a.b().c()}, has in between. */
    private static Stream<String> needs(CompilationUnitTree unit, Trees trees) {
        Set<CompilationUnitTree> needed = new LinkedHashSet<>(List.of(unit));
        new TreePathScanner<Void, Void>() {
            @Override
            public Void visitIdentifier(IdentifierTree tree, Void none) {
                return note();
            }

            @Override
            public Void visitMemberSelect(MemberSelectTree tree, Void none) {
                note();
                return super.visitMemberSelect(tree, none);
            }

            private Void note() {
                Element named = trees.getElement(getCurrentPath());
                add(named);
                if (named instanceof ExecutableElement method && method.getReturnType() instanceof DeclaredType type) {
                    add(type.asElement());
                }
                return null;
            }

            private void add(Element element) {
                for (Element e = element; e != null; e = e.getEnclosingElement()) {
                    if (OWNERS.containsKey(e)) {
                        needed.add(OWNERS.get(e));
                    }
                }
            }
        }.scan(unit, null);
        return needed.stream().map(other -> name(unit) + " " + name(other));
    }

    private static String name(CompilationUnitTree unit) {
        return unit.getSourceFile().getName();
    }
}
