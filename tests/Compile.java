///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS com.google.errorprone:error_prone_core:2.54.0
// Error Prone runs inside javac, whose packages aren't exported.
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
// The run is too short to benefit from the C2 compiler.
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmn512m
//DESCRIPTION Compiles scripts and tests with the compiler's lints and Error Prone

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.type.DeclaredType;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Compiles the scripts and tests together, and prints the warnings of javac and Error Prone. It also writes the
 * dependencies between the source files to FILE, one pair of paths per line. Run it in the repository root.
 *
 * <pre>jbang tests/Compile.java CLASS_PATH FILE</pre>
 */
class Compile {
    /** All of javac's lints, except four that don't suit this code. */
    private static final String LINTS = "-Xlint:all"
            + ",-dangling-doc-comments" // A misplaced comment is a matter of style.
            + ",-serial" // Our exceptions are never serialized.
            + ",-this-escape" // Nothing outside this project extends our classes.
            + ",-try"; // Some resources exist only to be closed, and close() may be interrupted.

    /**
     * The warnings of Error Prone that find real bugs in this code. Its other warnings enforce a different style or
     * cover libraries that we don't use, and each check costs time. Its errors are enabled by default.
     */
    private static final String ENABLED_CHECKS = """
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

    /** These errors of Error Prone concern style, or annotations and libraries that this code doesn't use. */
    private static final String DISABLED_CHECKS = """
        BanJNDI CheckNotNullMultipleTimes CheckReturnValue CompileTimeConstant DoNotMock ForOverride
        FormatStringAnnotation GuardedBy Immutable IncompatibleArgumentType InlineMeValidator JUnit3TestNotRun
        JUnit4TestsNotRunWithinEnclosed JodaToSelf LenientFormatStringValidation MissingTestCall MockitoUsage
        MustBeClosedChecker NonFinalCompileTimeConstant PrivateSecurityContractProtoAccess ProtoTruthMixedDescriptors
        RectIntersectReturnValueIgnored RestrictedApi SelfAssertion ShouldHaveEvenArgs TypeParameterQualifier
        UnnecessaryCheckNotNull\
        """;

    /** Error Prone checks the sources from which these scripts are assembled. */
    private static final String ASSEMBLED_SCRIPTS =
            ".*/scripts/(CreateTopic|PerfTest|FindController|KillNode|WatchIsr|ResilientProducer)\\.java";

    private static final Map<Element, CompilationUnitTree> SOURCES_BY_TYPE = new HashMap<>();

    public static void main(String... args) throws Exception {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
        files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());

        String checks = ENABLED_CHECKS.replaceAll("(\\w+)\\s*", " -Xep:$1:WARN")
                + DISABLED_CHECKS.replaceAll("(\\w+)\\s*", " -Xep:$1:OFF");
        List<String> options = List.of(
                "--release=25",
                "--class-path=" + args[0],
                "--processor-path=" + System.getProperty("java.class.path"),
                "-proc:none",
                "-encoding",
                "UTF-8",
                LINTS,
                "-Xplugin:ErrorProne -XepDisableAllWarnings -XepExcludedPaths:" + ASSEMBLED_SCRIPTS + checks,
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
                SOURCES_BY_TYPE.put(trees.getElement(new TreePath(new TreePath(unit), type)), unit);
            }
        }
        Files.write(
                Path.of(args[1]),
                units.stream().flatMap(unit -> dependencyLines(unit, trees)).toList());
    }

    /** Returns the scripts, the tests and the generators. */
    private static List<Path> sources() throws Exception {
        List<Path> sources = new ArrayList<>();
        for (String directory : List.of("scripts", "tests", "generators")) {
            try (Stream<Path> files = Files.walk(Path.of(directory))) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        return sources;
    }

    /**
     * Returns a line for each source file that this one needs. That includes types that it never names, such as the
     * return type of {@code b} in {@code a.b().c()}.
     */
    private static Stream<String> dependencyLines(CompilationUnitTree unit, Trees trees) {
        Set<CompilationUnitTree> needed = new LinkedHashSet<>(List.of(unit));
        new TreePathScanner<Void, Void>() {
            @Override
            public Void visitIdentifier(IdentifierTree tree, Void none) {
                return addCurrentElement();
            }

            @Override
            public Void visitMemberSelect(MemberSelectTree tree, Void none) {
                addCurrentElement();
                return super.visitMemberSelect(tree, none);
            }

            private Void addCurrentElement() {
                Element named = trees.getElement(getCurrentPath());
                add(named);
                if (named instanceof ExecutableElement method && method.getReturnType() instanceof DeclaredType type) {
                    add(type.asElement());
                }
                return null;
            }

            private void add(Element element) {
                for (Element owner = element; owner != null; owner = owner.getEnclosingElement()) {
                    if (SOURCES_BY_TYPE.containsKey(owner)) {
                        needed.add(SOURCES_BY_TYPE.get(owner));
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
