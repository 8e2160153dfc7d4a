package scripts.lib.core.cli;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.file.*;
import java.util.*;

/** Locates the lab's own cluster, which the commands use unless the user names another. */
public final class LabCluster {
    public static final String DEFAULT_ADDRESSES = "localhost:29192,localhost:29292,localhost:29392";
    static final Optional<String> CHOSEN_HOME = Optional.ofNullable(System.getenv("KRAFT_LAB_HOME"));
    private static final String HOME = CHOSEN_HOME.orElse(System.getProperty("user.home") + "/.kraft-lab");
    static final Path CLIENT_FILE = Path.of(HOME, "cluster", "client.properties");
    private static final int PROBE_TIMEOUT_MS = 1_000;

    /** Returns true if all addresses have the form of the lab's nodes. */
    public static boolean owns(String addresses) {
        String node = "(localhost|127\\.0\\.0\\.1|\\[::1]|\\Q" + System.getenv("LAB_HOST") + "\\E):29\\d92";
        return addresses.matches(node + "(\\s*,\\s*" + node + ")*");
    }

    /** Unlike {@link #owns}, this also recognizes the lab's cluster on other ports than the default ones. */
    static boolean isAt(String addresses) {
        return owns(addresses) || List.of(addresses().split(",")).containsAll(List.of(addresses.split(",")));
    }

    static String addresses() {
        try {
            Properties client = InputParser.parseProperties(Files.readAllBytes(CLIENT_FILE));
            return client.getProperty("bootstrap.servers", DEFAULT_ADDRESSES);
        } catch (IOException e) {
            // A cluster with the default ports doesn't need this file.
            return DEFAULT_ADDRESSES;
        }
    }

    /** Nodes in Docker have no node.json, so their ports are probed unless the user has chosen a home. */
    static boolean isRunning() {
        File[] directories = CLIENT_FILE.getParent().toFile().listFiles();
        return directories != null && Arrays.stream(directories).anyMatch(LabCluster::hasProcess)
                || CHOSEN_HOME.isEmpty() && Endpoint.anyResponds(Endpoint.parse(DEFAULT_ADDRESSES), PROBE_TIMEOUT_MS);
    }

    private static boolean hasProcess(File directory) {
        try {
            Object pid = JSON.std.mapFrom(new File(directory, "node.json")).get("pid");
            return ProcessHandle.of(((Number) pid).longValue()).isPresent();
        } catch (IOException | RuntimeException notAStartedNode) {
            return false;
        }
    }
}
