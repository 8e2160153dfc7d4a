package scripts.lib.experiments.scenario;

import java.util.ArrayList;
import java.util.List;
import scripts.lib.faults.model.ScenarioLine;

/** Parses an "expect" line. The action's target is the condition, and its text is the optional explanation. */
final class ExpectationParser {
    private static final String OTHERWISE = "otherwise";

    private static final List<String> PROBE_CHECKS = List.of(
            "describe cluster",
            "describe topics",
            "metadata quorum",
            "produce acks=0",
            "produce acks=1",
            "produce acks=all",
            "read committed",
            "create topic",
            "alter config",
            "group join",
            "transaction");

    private ExpectationParser() {}

    /** @param followsProbe true if an earlier line of the scenario runs the probe */
    static ScenarioAction parse(ScenarioLine line, boolean followsProbe) {
        List<String> tokens = new ArrayList<>();
        while (!line.isAtEnd() && !line.peek().equals(OTHERWISE)) {
            tokens.add(line.take());
        }

        String condition = String.join(" ", tokens);
        if (condition.matches("probe .+ (ok|fails|hangs)")) {
            requireProbeCheck(line, String.join(" ", tokens.subList(1, tokens.size() - 1)), followsProbe);
        } else if (!condition.matches("epoch (un)?changed")) {
            throw line.error(
                    "'expect' must be followed by 'epoch changed', 'epoch unchanged', or 'probe CHECK' and one of ok,"
                            + " fails and hangs.");
        }

        ScenarioAction action = ScenarioAction.of(line.number, line.keyword).withTarget(condition);
        if (line.isAtEnd()) {
            return action;
        }

        line.take();
        if (line.isAtEnd()) {
            throw line.error("'" + OTHERWISE + "' must be followed by some text.");
        }
        return action.withText(line.takeText());
    }

    private static void requireProbeCheck(ScenarioLine line, String check, boolean followsProbe) {
        if (!PROBE_CHECKS.contains(check)) {
            throw line.error("'" + check + "' isn't one of the probe's checks. Valid checks are "
                    + String.join(", ", PROBE_CHECKS) + ".");
        }
        if (!followsProbe) {
            throw line.error("'expect probe' examines the latest probe. Add a 'probe' line before it.");
        }
    }
}
