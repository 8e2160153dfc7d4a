package scripts.lib.steps.findcontroller;

import static java.util.stream.Collectors.joining;

import java.util.List;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.QuorumSample;

/** The active controller, or the state of the voters if there is none. */
public sealed interface ControllerResult {

    record Elected(QuorumSample quorum, List<Node> brokers) implements ControllerResult {}

    /** Each known voter is either responding or silent. */
    record NoController(List<Node> responding, List<Node> silent, boolean isQuorumLost) implements ControllerResult {
        int voters() {
            return responding.size() + silent.size();
        }

        int votersNeeded() {
            return voters() / 2 + 1 - responding.size();
        }

        public String explain() {
            String start = "No active controller was found, ";
            int voters = voters();
            if (voters == 0) {
                return start + "and the voters are unknown. Check the controllers' processes and logs.";
            }

            String seen = responding.size() + " of " + voters + (voters == 1 ? " voter" : " voters") + " responded"
                    + (responding.isEmpty() ? "" : " (" + names(responding) + ")");
            if (votersNeeded() <= 0) {
                String meaning = isQuorumLost
                        ? "They can't elect a leader, so the quorum is lost."
                        : "An election may be in progress.";
                return start + "although " + seen + ". " + meaning + " Check the controllers' logs.";
            } else if (!isQuorumLost) {
                return start + "and " + seen + ". The others may be down, or out of this client's reach: "
                        + names(silent) + ".";
            }

            int needed = votersNeeded();
            String choice = (needed == 1 ? "one" : needed) + " of these voters: ";
            return start + "because the quorum is lost. " + seen + ", and a majority needs " + needed + " more. Start "
                    + (silent.size() == 1 ? "voter " : choice) + names(silent) + ".";
        }

        private static String names(List<Node> nodes) {
            return nodes.stream()
                    .map(node -> node.id() + " at " + Endpoint.address(node))
                    .collect(joining(", "));
        }
    }
}
