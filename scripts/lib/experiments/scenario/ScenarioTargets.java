package scripts.lib.experiments.scenario;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import scripts.lib.cluster.embedded.ClusterShape;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.model.MemberFault;
import scripts.lib.faults.model.PowerFault;
import scripts.lib.faults.model.Typos;
import scripts.lib.faults.power.PowerCut;

/** Finds the targets of a scenario that can't exist, so that the error appears before the cluster starts. */
public final class ScenarioTargets {
    private static final Pattern PARTITION_ROLE = Pattern.compile("(?:leader|follower):(.+)-(\\d+)");
    private static final String COORDINATOR = "coordinator:";

    private ScenarioTargets() {}

    /** Adds an error if a step names a topic or a partition that the cluster won't have. */
    public static void checkTopics(LabScenario scenario, List<String> topics, int partitions) {
        for (ScenarioAction action : scenario.actions) {
            for (String target : action.nodes()) {
                Matcher role = PARTITION_ROLE.matcher(target);
                if (!role.matches() || role.group(1).startsWith("__")) {
                    continue;
                }

                String topic = role.group(1);
                if (!topics.contains(topic)) {
                    scenario.errors.add(
                            action,
                            "The cluster won't have a topic '" + topic + "'." + Typos.suggest(topic, topics)
                                    + " The topics are " + String.join(", ", topics) + ".");
                } else if (!isBelow(role.group(2), partitions)) {
                    scenario.errors.add(
                            action, "The topic " + topic + " has only the partitions 0 to " + (partitions - 1) + ".");
                }
            }
        }
    }

    /** Adds an error if a step refers to the coordinator of any other group. */
    public static void checkGroup(LabScenario scenario, String group) {
        for (ScenarioAction action : scenario.actions) {
            for (String target : action.nodes()) {
                if (target.startsWith(COORDINATOR) && !target.equals(COORDINATOR + group)) {
                    scenario.errors.add(
                            action,
                            "The cluster won't have a group '" + target.substring(COORDINATOR.length()) + "'. Use "
                                    + COORDINATOR + group + ".");
                }
            }
        }
    }

    /** Adds an error if a step cuts the power of a rack that the cluster doesn't have. */
    public static void checkRacks(LabScenario scenario, ClusterShape cluster) {
        for (ScenarioAction action : scenario.actions) {
            if (action.isFaultOf(PowerFault.class) && action.target().startsWith(PowerCut.RACK)) {
                try {
                    PowerCut.nodesOf(action.target(), cluster);
                } catch (Cli.Exit e) {
                    scenario.errors.add(action, e.getMessage());
                }
            }
        }
    }

    /** Adds an error if a step needs a group member that won't have been started, or if none will be left. */
    public static void checkMembers(LabScenario scenario, int initialMembers) {
        List<String> started = IntStream.rangeClosed(1, initialMembers)
                .mapToObj(number -> "m-" + number)
                .collect(Collectors.toCollection(ArrayList::new));
        List<String> running = new ArrayList<>(started);

        for (ScenarioAction action : scenario.actions) {
            if (action.keyword().equals("add-member")) {
                String added = "m-" + (started.size() + 1);
                started.add(added);
                running.add(added);
            } else if (action.affectsMembers()) {
                if (action.target() == null && running.isEmpty()) {
                    scenario.errors.add(action, "No member will be running here. Add one with 'add-member'.");
                    continue;
                }

                String member = action.target() == null ? running.get(0) : action.target();
                if (!started.contains(member)) {
                    scenario.errors.add(
                            action,
                            "The group won't have a member " + member + " here. Its members are m-1 to m-"
                                    + started.size() + ".");
                }
                if (action.fault().orElseThrow() != MemberFault.PAUSE_MEMBER) {
                    running.remove(member);
                }
            }
        }
    }

    private static boolean isBelow(String digits, int limit) {
        return new BigInteger(digits).compareTo(BigInteger.valueOf(limit)) < 0;
    }
}
