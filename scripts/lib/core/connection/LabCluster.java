package scripts.lib.core.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.file.*;
import java.util.*;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.TextDecoder;

/** Locates the lab's own cluster, which the commands use unless the user names another. */
public final class LabCluster {
    public static final String DEFAULT_ADDRESSES = "localhost:29192,localhost:29292,localhost:29392";
    public static final Optional<String> CHOSEN_HOME = Optional.ofNullable(System.getenv("KRAFT_LAB_HOME"));
    private static final String HOME = CHOSEN_HOME.orElse(System.getProperty("user.home") + "/.kraft-lab");
    public static final Path CLIENT_FILE = Path.of(HOME, "cluster", "client.properties");

    private static final String HOME_PATH =
            Path.of(HOME).toAbsolutePath().normalize().toString();
    private static final String ID_PREFIX = "kraft";

    /** The ID of a local cluster starts with this text, which tells in which home 'cluster up' has created it. */
    public static final String HOME_MARK = ID_PREFIX
            + UUID.nameUUIDFromBytes(HOME_PATH.getBytes(UTF_8)).toString().substring(0, 8);

    /**
     * Returns true if the addresses lead to the cluster in the user's home. Without one, the default ports count.
     */
    public static boolean isAt(String addresses) {
        return leadsTo(addresses(), addresses);
    }

    /**
     * This is the one rule for whether addresses belong to a local cluster: one is a node's address, and none is on
     * another host. Further ports are tolerated, because a list may have been written for more nodes.
     */
    public static boolean leadsTo(String nodeAddresses, String addresses) {
        List<String> nodes = normalize(nodeAddresses);
        List<String> given = normalize(addresses);
        return !Collections.disjoint(nodes, given) && hostsOf(nodes).containsAll(hostsOf(given));
    }

    private static List<String> normalize(String addresses) {
        String thisMachine = "(?i)^(127\\.0\\.0\\.1|\\[::1]|\\Q" + System.getenv("LAB_HOST") + "\\E):";
        return Arrays.stream(addresses.toLowerCase(Locale.ROOT).split("[,\\h]+"))
                .filter(address -> !address.isEmpty())
                .map(address -> address.replaceFirst("^\\w+://", "").replaceFirst(thisMachine, "localhost:"))
                .toList();
    }

    private static List<String> hostsOf(List<String> addresses) {
        return addresses.stream()
                .map(address -> address.replaceFirst(":\\d+$", ""))
                .toList();
    }

    /** Other clusters, such as those from Compose, have no home. A home that was moved still has its nodes' files. */
    static boolean belongsToAnotherHome(String clusterId) {
        if (!clusterId.matches(ID_PREFIX + "\\p{XDigit}{8}.{9}") || clusterId.startsWith(HOME_MARK)) {
            return false;
        }

        File[] nodes = CLIENT_FILE.getParent().toFile().listFiles();
        return nodes == null || Arrays.stream(nodes).noneMatch(node -> hasDataOf(clusterId, node));
    }

    private static boolean hasDataOf(String clusterId, File node) {
        try {
            return Files.readString(node.toPath().resolve("data/meta.properties"))
                    .contains(clusterId);
        } catch (IOException notAFormattedNode) {
            return false;
        }
    }

    public static String addresses() {
        try {
            Properties client = TextDecoder.parseProperties(Files.readAllBytes(CLIENT_FILE));
            return client.getProperty("bootstrap.servers", DEFAULT_ADDRESSES);
        } catch (IOException e) {
            // A cluster with the default ports doesn't need this file.
            return DEFAULT_ADDRESSES;
        }
    }

    /** Nodes in Docker have no node.json, so their ports are probed unless the user has chosen a home. */
    public static boolean isRunning() {
        File[] directories = CLIENT_FILE.getParent().toFile().listFiles();
        return directories != null && Arrays.stream(directories).anyMatch(LabCluster::hasProcess)
                || CHOSEN_HOME.isEmpty()
                        && Endpoint.parse(DEFAULT_ADDRESSES).stream()
                                .anyMatch(node -> Endpoint.knock(node) == PortState.OPEN);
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
