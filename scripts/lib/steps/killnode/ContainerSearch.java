package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.toSet;
import static scripts.lib.core.util.ExitCodes.USAGE;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import scripts.lib.core.util.ExitCodes.Exit;

/**
 * Decides which container runs which node. A running container proves that by publishing the node's port. A
 * stopped one must also belong to the cluster's project, because other projects may have used the same port.
 *
 * @param remembered the nodes at the time of the latest fault, by the IDs of their containers
 */
record ContainerSearch(List<Container> all, List<Node> bootstrap, Map<String, Target> remembered) {
    Stream<Container> atBootstrap() {
        return all.stream().filter(container -> bootstrap.stream().anyMatch(container::publishes));
    }

    /** Returns a container that has a bootstrap port now, or else the last one that had such a port. */
    Optional<Container> latest() {
        return atBootstrap().max(Comparator.comparing(Container::isLive).thenComparing(Container::stoppedAt));
    }

    /** Places the nodes that Kafka lists, and adds the stopped ones that it has forgotten. */
    List<Placement> place(List<Target> listed) {
        List<Container> own = inOwnProjects();
        Map<Integer, Placement> byId = new TreeMap<>();
        listed.forEach(node -> byId.put(node.id(), node.isBroker() ? placeBroker(node, own) : placeVoter(node, own)));

        for (Container container : own) {
            Target earlier = remembered.get(container.id());
            if (earlier != null && countNodesIn(container, byId) == 0 && isVacant(earlier.id(), byId)) {
                byId.put(earlier.id(), new Placement(earlier, List.of(container)));
            }
        }
        for (Container container : own) {
            if (container.state() != Target.State.RUNNING && countNodesIn(container, byId) == 0) {
                brokerIn(container, guessId(container, byId), "")
                        .map(node -> placeBroker(node, own))
                        .filter(guess -> guess.candidates().stream().allMatch(each -> countNodesIn(each, byId) == 0))
                        .ifPresent(guess -> byId.put(guess.node().id(), guess));
            }
        }

        // A container with the ports of several nodes is a proxy, or the nodes advertise a wrong address.
        return byId.values().stream()
                .map(each -> each.candidates().size() == 1
                                && countNodesIn(each.candidates().get(0), byId) == 1
                        ? each.confirmed()
                        : each)
                .toList();
    }

    /** The container kafka1 needn't run node 1, so its name stands only for the node that was placed in it. */
    String translate(String word, List<Placement> placements) {
        Predicate<Placement> hasId =
                each -> word.equals(String.valueOf(each.node().id()));
        boolean isFullName = placements.stream().noneMatch(hasId)
                && all.stream().anyMatch(each -> each.name().equals(word));
        Predicate<Container> isNamed = each -> isFullName
                ? each.name().equals(word)
                : each.hostNames().stream().anyMatch(word::equalsIgnoreCase);
        List<Placement> meant = placements.stream()
                .filter(hasId.or(each -> each.candidates().stream().anyMatch(isNamed)))
                .toList();

        if (meant.size() == 1) {
            return String.valueOf(meant.get(0).node().id());
        } else if (meant.isEmpty()
                && (word.matches("all|random") || all.stream().noneMatch(isNamed))) {
            return word;
        }
        String problem = meant.isEmpty() ? "names a container that runs no known node" : "matches several nodes";
        throw new Exit(USAGE, "'" + word + "' " + problem + ". Use a name that 'nodes --runtime docker' lists.");
    }

    private List<Container> inOwnProjects() {
        Container latest = latest().orElseThrow();
        List<Container> current =
                atBootstrap().filter(each -> each.isLive() == latest.isLive()).toList();
        if (!latest.isLive() && remembered.containsKey(latest.id())) {
            current = List.of(latest);
        }

        Set<String> projects = current.stream().map(Container::project).collect(toSet());
        if (projects.size() > 1) {
            throw Placement.refusal("The cluster's ports belong to containers of several projects.", current);
        } else if (!latest.isLive() && !remembered.isEmpty() && !remembered.containsKey(latest.id())) {
            throw Placement.refusal(
                    "The stopped containers with these ports aren't those of the latest fault.", current);
        }
        return all.stream()
                .filter(container -> projects.contains(container.project()))
                .toList();
    }

    private Placement placeBroker(Target node, List<Container> own) {
        List<Container> atPort = own.stream()
                .filter(container -> container.publishes(node.toNode()) || hasRun(container, node))
                .toList();
        List<Container> live = atPort.stream().filter(Container::isLive).toList();
        return new Placement(node, live.isEmpty() ? atPort : live);
    }

    /** A stopped container shows no port if Docker chose it, or if the engine can't inspect the container. */
    private boolean hasRun(Container container, Target node) {
        Target earlier = remembered.get(container.id());
        return !container.isLive() && earlier != null && earlier.id() == node.id() && earlier.port() == node.port();
    }

    /** A controller's port is rarely published, but the other nodes reach it by its container's name. */
    private Placement placeVoter(Target voter, List<Container> own) {
        List<Container> named = own.stream()
                .filter(container -> container.hostNames().contains(voter.host()))
                .toList();
        Target node = named.stream()
                .flatMap(container -> brokerIn(container, voter.id(), "broker,controller")
                        .or(() -> Optional.ofNullable(remembered.get(container.id())))
                        .stream())
                .filter(found -> found.id() == voter.id())
                .findAny()
                .orElse(voter);
        return named.isEmpty() ? placeBroker(voter, own) : new Placement(node, named);
    }

    /** A stopped broker of which nothing is known gets the number of its service, or else the next free one. */
    private static int guessId(Container container, Map<Integer, Placement> byId) {
        Matcher number = Pattern.compile("\\d{1,9}$").matcher(container.service());
        int id = number.find() ? Integer.parseInt(number.group()) : 1;
        while (!isVacant(id, byId)) {
            id++;
        }
        return id;
    }

    private static boolean isVacant(int id, Map<Integer, Placement> byId) {
        return !byId.containsKey(id)
                || (byId.get(id).candidates().isEmpty() && !byId.get(id).node().isBroker());
    }

    private Optional<Target> brokerIn(Container container, int id, String roles) {
        return bootstrap.stream()
                .filter(container::publishes)
                .findFirst()
                .map(address -> External.target(new Node(id, address.host(), address.port()), roles));
    }

    private static long countNodesIn(Container container, Map<Integer, Placement> byId) {
        return byId.values().stream()
                .filter(placement -> placement.candidates().contains(container))
                .count();
    }
}
