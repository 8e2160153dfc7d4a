package support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * A child JVM that runs commands one after another. Tests that only need certain environment variables can share it,
 * because starting a JVM costs far more than running a command.
 */
public final class CommandJvm implements AutoCloseable {
    private final Path log;
    private final Process process;

    public CommandJvm(Map<String, String> environment) throws IOException {
        List<String> command = new ArrayList<>(ChildArchive.java());
        command.add(CommandJvm.class.getName());

        log = Files.createTempFile(TestCluster.HOME, "commands", ".err");
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(log.toFile());
        builder.environment().putAll(environment);
        process = builder.start();
    }

    public TestCluster.Run run(Class<?> script, String... args) throws Exception {
        Writer requests = process.outputWriter(UTF_8);
        requests.write(JSON.std.asString(Map.of("script", script.getName(), "args", args)) + "\n");
        requests.flush();

        // A read from a pipe has no timeout, and JUnit can't interrupt it.
        FutureTask<String> response = new FutureTask<>(process.inputReader(UTF_8)::readLine);
        Thread.ofPlatform().daemon().start(response);
        String line = response.get(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertNotNull(line, "The JVM exited:\n" + Files.readString(log));

        List<Object> result = JSON.std.listFrom(line);
        return new TestCluster.Run((Integer) result.get(0), (String) result.get(1), (String) result.get(2));
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Reads one command from each line of stdin, and prints its exit code and its output as one line. */
    public static void main(String... unused) throws Exception {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        PrintStream responses = new PrintStream(System.out, true, UTF_8);
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            Map<String, Object> request = JSON.std.mapFrom(line);
            Object[] args = ((List<?>) request.get("args")).toArray(String[]::new);
            StringWriter out = new StringWriter();
            StringWriter err = new StringWriter();

            Object code = Class.forName((String) request.get("script"))
                    .getMethod("run", PrintWriter.class, PrintWriter.class, String[].class)
                    .invoke(null, new PrintWriter(out), new PrintWriter(err), args);
            responses.println(JSON.std.asString(List.of(code, out.toString(), err.toString())));
        }
    }
}
