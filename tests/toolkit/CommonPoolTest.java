package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import support.Repository;

/**
 * On two cores, the common pool has one thread. A task that blocks it delays every other task, including the one that
 * completes {@code Process.onExit()}.
 */
class CommonPoolTest {
    private static final Map<String, Integer> ARGUMENTS_WITHOUT_EXECUTOR =
            Map.of("supplyAsync", 1, "runAsync", 1, "delayedExecutor", 2);

    @ParameterizedTest
    @ValueSource(strings = {"scripts", "tests"})
    void everyTaskNamesItsExecutor(String directory) throws Exception {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> found = new ArrayList<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            var sources = files.getJavaFileObjectsFromPaths(sourcesWithFutures(directory));
            JavacTask task = (JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, sources);
            task.parse().forEach(unit -> collectCallsWithoutExecutor(unit, found));
        }

        assertEquals(List.of(), found, "Pass an executor, such as Daemons.NEW_THREAD.");
    }

    private static List<Path> sourcesWithFutures(String directory) throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Repository.ROOT.resolve(directory))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".java")).toList()) {
                if (Files.readString(file).contains("CompletableFuture")) {
                    sources.add(file);
                }
            }
        }

        assertFalse(sources.isEmpty());
        return sources;
    }

    private static void collectCallsWithoutExecutor(CompilationUnitTree unit, List<String> found) {
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitMethodInvocation(MethodInvocationTree call, Void none) {
                if (call.getMethodSelect() instanceof MemberSelectTree method) {
                    String name = method.getIdentifier().toString();
                    if (call.getArguments().size() == ARGUMENTS_WITHOUT_EXECUTOR.getOrDefault(name, -1)) {
                        found.add(unit.getSourceFile().getName() + ": " + name);
                    }
                }
                return super.visitMethodInvocation(call, none);
            }
        }.scan(unit, null);
    }
}
