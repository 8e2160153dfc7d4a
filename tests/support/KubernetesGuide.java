package support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;

/** Reads the shell commands in the Kubernetes guide, so that the tests run what users copy. */
public final class KubernetesGuide {
    private static final String PAGE = "docs/guides/kubernetes.md";

    private KubernetesGuide() {}

    /** Returns the lines that define shell variables, such as {@code $kill}. */
    public static String variables() throws IOException {
        return lines().stream().filter(line -> line.matches("[a-z]+=['\"].*")).collect(Collectors.joining("\n")) + "\n";
    }

    /** Returns the only command that starts with this text. */
    public static String command(String start) throws IOException {
        List<String> commands =
                lines().stream().filter(line -> line.startsWith(start)).toList();
        assertEquals(1, commands.size(), "Commands that start with '" + start + "': " + commands);
        return commands.get(0);
    }

    /** Replaces part of a command, and fails if the guide no longer has that part. */
    public static String replace(String command, String part, String replacement) {
        assertTrue(command.contains(part), command + " doesn't contain " + part);
        return command.replace(part, replacement);
    }

    private static List<String> lines() throws IOException {
        String page = Files.readString(Repository.ROOT.resolve(PAGE));
        return page.replaceAll("\\\\\n *", "").lines().toList();
    }
}
