package scripts.lib.cluster.embedded;

import java.util.*;

/**
 * What a node of the embedded cluster is. Its name follows from its id, as its ports do unless others were chosen: node
 * 1 is kafka01, its client port is 29192, and a controller listens on the port above. Brokers and combined nodes have
 * the ids 1 to 9, dedicated controllers 11 to 19.
 *
 * @param firstPort that of its clients; what a dedicated controller has is the next
 * @param directory the id of a voter's metadata directory; empty in a static quorum, and of a node that is no voter
 * @param kafka the version of its broker
 */
public record NodeSpec(int id, Role role, int firstPort, String rack, String directory, String kafka) {
    /** The nodes that there are by default, here and in compose/compose.yaml. */
    public static final List<Integer> IDS = List.of(1, 2, 3);

    /** The first port of kafka01, unless the cluster was made with another. */
    static final int PORT_BASE = 29_192;

    /** What lies between the ports of two nodes. */
    private static final int PORT_STEP = 100;

    /** The id of the dedicated controller before the first. */
    static final int CONTROLLERS = 10;

    /** The roles of a node, printed as in process.roles. */
    enum Role {
        COMBINED("broker,controller"),
        BROKER("broker"),
        CONTROLLER("controller");

        private final String roles;

        Role(String roles) {
            this.roles = roles;
        }

        @Override
        public String toString() {
            return roles;
        }

        static Role of(String roles) {
            return Arrays.stream(values())
                    .filter(role -> role.roles.equals(roles))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("unknown roles: " + roles));
        }
    }

    public static String name(int id) {
        return String.format(Locale.ROOT, "kafka%02d", id);
    }

    /** Returns the port of a node's clients where no others were chosen, as in compose/compose.yaml. */
    public static int clientPort(int id) {
        return firstPort(PORT_BASE, id);
    }

    /** Returns the first port of a node. @param base that of kafka01 */
    static int firstPort(int base, int id) {
        return base + PORT_STEP * (id - 1);
    }

    /** Returns the first port of kafka01 in the cluster that it is of. */
    int portBase() {
        return firstPort - PORT_STEP * (id - 1);
    }

    int controllerPort() {
        return firstPort + 1;
    }

    /** Returns the port on which a broker listens to other brokers, where they do not use that of its clients. */
    int brokerPort() {
        return firstPort + 2;
    }

    String name() {
        return name(id);
    }

    public boolean isBroker() {
        return role != Role.CONTROLLER;
    }

    public boolean isController() {
        return role != Role.BROKER;
    }

    /** Returns the ports on which it listens, that of its clients first. */
    public List<Integer> ports() {
        List<Integer> ports = new ArrayList<>();
        if (isBroker()) ports.add(firstPort);
        if (isController()) ports.add(controllerPort());
        return ports;
    }

    /** Returns its ports where nodes reach each other by links. */
    List<Integer> linkedPorts() {
        List<Integer> ports = new ArrayList<>(ports());
        if (isBroker()) ports.add(brokerPort());
        return ports;
    }

    /** Returns the port by which others reach it: that of its clients, or a dedicated controller's own. */
    int port() {
        return ports().get(0);
    }

    NodeSpec withDirectory(String newDirectory) {
        return new NodeSpec(id, role, firstPort, rack, newDirectory, kafka);
    }

    /** Returns it as a broker that has no vote. */
    NodeSpec withoutVote() {
        return new NodeSpec(id, Role.BROKER, firstPort, rack, "", kafka);
    }

    NodeSpec withKafka(String version) {
        return new NodeSpec(id, role, firstPort, rack, directory, version);
    }
}
