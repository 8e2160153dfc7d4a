import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Three Kafka nodes in a directory of their own, which a test controls through kraft-lab's commands. */
record KafkaCluster(Path home) {
    private static final String JBANG = "./jbang";

    /** Runs a kraft-lab command, and returns its events. */
    List<Map<String, Object>> run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(JBANG));
        command.addAll(List.of(arguments));
        command.add("--json");

        // The KAFKA_ variables could point the commands to another cluster.
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().keySet().removeIf(name -> name.startsWith("KAFKA_"));
        builder.environment().put("KRAFT_LAB_HOME", home.toString());

        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + " exited with code " + process.exitValue());
        }

        List<Map<String, Object>> events = new ArrayList<>();
        for (String line : output.lines().toList()) {
            events.add(JSON.std.mapFrom(line));
        }
        return events;
    }

    String bootstrap() throws IOException, InterruptedException {
        return run("cluster", "status").stream()
                .filter(event -> event.containsKey("port"))
                .map(event -> "localhost:" + event.get("port"))
                .collect(Collectors.joining(","));
    }

    int killLeader(String partition) throws IOException, InterruptedException {
        return run("kill-node", "leader:" + partition, "--runtime", "embedded").stream()
                .filter(event -> event.get("type").equals("fault"))
                .map(event -> (Integer) event.get("node"))
                .findFirst()
                .orElseThrow();
    }

    void restart(int node) throws IOException, InterruptedException {
        run("start-node", String.valueOf(node), "--runtime", "embedded", "--timeout", "2m");
        run("watch-isr", "--until", "in-sync", "--timeout", "2m");
    }
}
