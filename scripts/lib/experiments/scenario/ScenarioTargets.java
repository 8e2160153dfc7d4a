package scripts.lib.experiments.scenario;

import java.math.BigInteger;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.core.cli.Cli;

/** Finds the targets of a scenario that can't exist, so that the error appears before the cluster starts. */
public final class ScenarioTargets {
    private static final Pattern PARTITION_ROLE = Pattern.compile("(?:leader|follower):(.+)-(\\d+)");

    private ScenarioTargets() {}

    /** Throws {@link Cli.Exit} if a step names another topic than these, or a partition that they don't have. */
    public static void requireTopics(LabScenario scenario, List<String> topics, int partitions) {
        for (ScenarioAction action : scenario.actions) {
            for (String target : LabScenario.nodesOf(action)) {
                Matcher role = PARTITION_ROLE.matcher(target);
                if (!role.matches() || role.group(1).startsWith("__")) {
                    continue;
                }

                String topic = role.group(1);
                if (!topics.contains(topic)) {
                    throw error(
                            scenario.name,
                            action,
                            "The cluster won't have a topic '" + topic + "'." + Typos.suggest(topic, topics)
                                    + " The topics are " + String.join(", ", topics) + ".");
                }
                if (!isBelow(role.group(2), partitions)) {
                    throw error(
                            scenario.name,
                            action,
                            "The topic " + topic + " has only the partitions 0 to " + (partitions - 1) + ".");
                }
            }
        }
    }

    private static boolean isBelow(String digits, int limit) {
        return new BigInteger(digits).compareTo(BigInteger.valueOf(limit)) < 0;
    }

    private static Cli.Exit error(String file, ScenarioAction action, String problem) {
        return ScenarioLine.error(file, action.position().line(), problem);
    }
}
