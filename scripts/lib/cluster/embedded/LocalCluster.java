package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.NodeName;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.events.NodeEvent;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.RunLock;

/** The embedded cluster in its data directory: its nodes' folders, and cluster.json, which says what they are. */
public final class LocalCluster {
    private static final String OF_CLIENT = "# Made by 'cluster up' of kraft-lab; 'cluster down' deletes it.\n";

    public final Path dataDir;
    private final Path file;
    /** Is there while the cluster is being made or deleted: what a kill leaves then is no cluster, and goes. */
    private final Path unfinished;

    private ClusterShape shape;
    /** Why it cannot be started; null if it can. */
    private String problem;

    private List<LocalNode> nodes = List.of();

    /** Reads what there is. */
    public LocalCluster(Path folder) {
        if (folder.toString().isEmpty() || "".equals(System.getenv("KRAFT_LAB_HOME"))) {
            throw new Cli.Exit(2, "--data-dir or KRAFT_LAB_HOME is set to an empty value. Specify a directory.");
        }
        dataDir = folder.toAbsolutePath().normalize();
        file = dataDir.resolve("cluster.json");
        unfinished = dataDir.resolve(".kraft-lab-unfinished");
        take(read());
    }

    /** Keeps other runs off the nodes of a data directory. @param run what they are told, as of {@link RunLock#take} */
    public static RunLock reserve(Path dataDir, String run) throws IOException, InterruptedException {
        LocalCluster cluster = new LocalCluster(dataDir);
        cluster.makeFolder();
        cluster.requireOurs();
        try {
            return RunLock.take(cluster.dataDir, "The cluster in " + cluster.dataDir, run);
        } catch (IOException e) {
            throw OwnFiles.unwritable(cluster.dataDir, e);
        }
    }

    private ClusterShape read() {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) return ClusterShape.before();
        try {
            return ClusterShape.parse(Files.readString(file));
        } catch (IOException | RuntimeException e) {
            OwnFiles.requireOurs(file, OwnFiles.isOurs(file, ClusterShape.BEGINNING));
            problem = "Can't read " + file + " ("
                    + e.getMessage().lines().findFirst().orElse("") + ")";
            return byFolders();
        }
    }

    /** Returns the nodes that have a folder: that is enough to end and delete them. */
    private ClusterShape byFolders() {
        List<NodeSpec> found = IntStream.range(1, 2 * NodeSpec.CONTROLLERS)
                .filter(id -> Files.exists(dataDir.resolve(NodeSpec.name(id))))
                .mapToObj(
                        id -> new NodeSpec(id, NodeSpec.Role.COMBINED, NodeSpec.clientPort(id), "", "", BrokerJars.OWN))
                .toList();
        return new ClusterShape(found, ClusterShape.Security.NONE);
    }

    /** Refuses what a crash of the machine, or an earlier version's deletion that was cut off, has left. */
    void requireWhole() throws IOException {
        for (LocalNode node : nodes) {
            if (node.isDamaged()) {
                problem = "The meta.properties file of " + node.name + " in " + dataDir + " is missing or unreadable";
            }
        }
        if (problem != null) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    problem + ". Run " + DataDirs.quotedCommand(dataDir, "up", "--fresh")
                            + " to delete this cluster and create a new one.");
        }
    }

    private void take(ClusterShape newShape) {
        shape = newShape;
        nodes = newShape.nodes().stream()
                .map(node -> new LocalNode(node, dataDir))
                .toList();
    }

    public ClusterShape shape() {
        return shape;
    }

    public List<LocalNode> nodes() {
        return nodes;
    }

    public LocalNode node(int id) {
        return nodes.stream().filter(node -> node.id == id).findFirst().orElseThrow();
    }

    /** Returns the node that was typed as an action's argument: its id or its name. */
    public LocalNode named(String typed, ClusterAction action) {
        String names = String.join(", ", nodes.stream().map(node -> node.name).toList());
        return nodes.stream()
                .filter(node -> typed != null && NodeName.toId(typed).equals("" + node.id))
                .findFirst()
                .orElseThrow(() -> new Cli.Exit(
                        2,
                        typed == null
                                ? "Specify a node, as in './jbang cluster " + action + " kafka01'. Choose from " + names
                                        + "."
                                : "The cluster has no node '" + typed + "'. Choose from " + names + "."));
    }

    void makeFolder() {
        Cli.require(
                !dataDir.toString().contains(","),
                "The path " + dataDir + " contains a comma, which Kafka treats as a separator in log.dirs. Choose"
                        + " another directory with --data-dir.");
        try {
            OwnFiles.makeFolders(dataDir);
        } catch (IOException e) {
            throw OwnFiles.unwritable(dataDir, e);
        }
    }

    public boolean hasData() throws IOException {
        return !isUnfinished() && nodes.stream().anyMatch(LocalNode::isFormatted);
    }

    /**
     * Returns whether a command was killed that was making or deleting the cluster. The nodes may serve all the same
     * where it was making it: with topics, it is somebody's.
     */
    public boolean isUnfinished() throws IOException {
        return isBegun() && !(nodes.stream().allMatch(LocalNode::isFormatted) && !topics().isEmpty())
                || isHalfFormatted();
    }

    /**
     * Returns whether some nodes have storage, none of which has ever served. An earlier version leaves that, without a
     * mark, if it is killed. These nodes know of a first election and the others would not: both would elect a leader.
     */
    private boolean isHalfFormatted() {
        List<LocalNode> formatted =
                nodes.stream().filter(LocalNode::isFormatted).toList();
        boolean isPart = !formatted.isEmpty() && formatted.size() < nodes.size();
        return isPart && formatted.stream().allMatch(LocalNode::hasNeverServed);
    }

    private boolean isBegun() {
        return Files.isRegularFile(unfinished, LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns the topics on the nodes' disks, without Kafka's own. */
    public Set<String> topics() throws IOException {
        Set<String> topics = new TreeSet<>();
        for (LocalNode node : nodes) topics.addAll(node.topics());
        return topics;
    }

    private void begin() throws IOException {
        if (!isBegun()) {
            Files.createFile(unfinished); // it is empty: a full disk has room for it
        }
    }

    /** Notes that what was begun is done: the new cluster serves, or nothing is left of the old one. */
    void finish() throws IOException {
        Files.deleteIfExists(unfinished);
    }

    /** Changes what the cluster is made of, and writes that down first. */
    void reshape(ClusterShape newShape) throws IOException {
        OwnFiles.replace(file, newShape.json());
        take(newShape);
    }

    /**
     * Makes a new cluster, which has no data yet, and is one from finish() on.
     *
     * @param isExpired whether clients find its certificate out of date
     */
    void make(ClusterShape newShape, boolean isExpired) throws Exception {
        begin();
        reshape(newShape);
        security().create(isExpired);
    }

    public ClusterLinks links() {
        return new ClusterLinks(dataDir);
    }

    ClusterSecurity security() {
        return new ClusterSecurity(shape.security(), dataDir);
    }

    // ---- Clients ----

    /** Returns the administrator's client properties; null where there are none, as the default cluster needs none. */
    public Path clientProperties() {
        Path file = clients().get("admin");
        return isOurs("admin", file) ? file : null;
    }

    private Map<String, Path> clients() {
        return Map.of(
                "admin", dataDir.resolve("client.properties"),
                "producer", dataDir.resolve("producer.properties"),
                "consumer", dataDir.resolve("consumer.properties"));
    }

    /** Writes the client properties of each user, where clients cannot do without. */
    void writeClients() throws IOException {
        boolean isPlain = shape.security() == ClusterShape.Security.NONE;
        for (var client : clients().entrySet()) {
            String user = client.getKey();
            boolean isNeeded = !isPlain
                    || user.equals("admin")
                            && (!shape.bootstrap().equals(LabCluster.DEFAULT_ADDRESSES) || hasNeighbour());
            if (isNeeded) {
                OwnFiles.requireOurs(client.getValue(), isOurs(user, client.getValue()));
                String settings = security().ofClient(user, shape.bootstrap());
                OwnFiles.replaceSecret(client.getValue(), OF_CLIENT + settings);
            }
        }
    }

    /** Returns whether clients that are given no settings take those of another cluster: of the user's home. */
    private boolean hasNeighbour() {
        Path usual = DataDirs.defaultDataDir();
        return Files.exists(usual.resolve("client.properties")) && !usual.equals(dataDir);
    }

    /** Goes by the first line, which earlier versions did not write; but they wrote the same settings. */
    private boolean isOurs(String user, Path file) {
        try {
            return OwnFiles.isOurs(file, OF_CLIENT)
                    || Files.readString(file).equals(security().ofClient(user, shape.bootstrap()));
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Deletes them, since another cluster may use the ports next. */
    void forgetClients() throws IOException {
        for (var client : clients().entrySet()) {
            if (isOurs(client.getKey(), client.getValue())) Files.delete(client.getValue());
        }
    }

    /** Refuses folders that are not ours, or in which others can write what is run or signalled. */
    public void requireOurs() throws IOException {
        if (!Files.exists(dataDir)) return;
        OwnFiles.requireAlone(dataDir.toRealPath());
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) OwnFiles.requireAlone(file);
        for (LocalNode node : nodes) node.requireOurs();
    }

    /** Returns the timeouts with which a node runs, if one does. */
    Optional<Timeouts> runningTimeouts() {
        return nodes.stream()
                .filter(node -> node.process().isPresent())
                .map(node -> node.read().get("timeouts"))
                .flatMap(noted -> Arrays.stream(Timeouts.values()).filter(each -> ("" + each).equals(noted)))
                .findFirst();
    }

    /** Adds the timeouts to an event, if any node is running. */
    NodeEvent withTimeouts(NodeEvent event) {
        return event.withTimeouts(runningTimeouts().map(Timeouts::toString).orElse(null));
    }

    /** Has a script's clients connect to it, as its administrator: variables may name another cluster. */
    public void connect(Session session) {
        boolean isTyped = session.hasChosenClientFile();
        Path own = clientProperties();
        session.useOnly(
                shape.bootstrap(),
                own != null || !isTyped ? own : session.clientFile().orElse(null));
    }

    /** Returns a client of its administrator. */
    Admin admin(Session session, Duration timeout) throws IOException {
        connect(session);
        return ConnectedAdmin.open(session.clients().withTimeout(timeout)).admin();
    }

    /** Returns how much there is in the nodes' folders, such as "3.1 GB". */
    public String size() throws IOException {
        long bytes = 0;
        for (LocalNode node : nodes) bytes += OwnFiles.size(node.folder);
        return bytes < 1e9
                ? String.format(Locale.ROOT, "%d MB", Math.round(Math.ceil(bytes / 1e6)))
                : String.format(Locale.ROOT, "%.1f GB", bytes / 1e9);
    }

    /** Deletes the nodes' folders, data included. */
    void delete() throws IOException {
        begin();
        for (LocalNode node : nodes) node.delete();
        forgetClients();
        security().delete();
        links().delete();
        BrokerProperties.delete(dataDir);
        Files.deleteIfExists(file);
        finish();
    }

    /** Returns whether there is anything of one, data or not. */
    public boolean exists() {
        return isBegun() || Files.exists(file) || nodes.stream().anyMatch(node -> Files.exists(node.folder));
    }

    /** Deletes the nodes' data, and keeps their logs. */
    void deleteData() throws IOException {
        begin();
        for (LocalNode node : nodes) {
            node.deleteData();
            node.forget();
        }
        finish();
    }
}
