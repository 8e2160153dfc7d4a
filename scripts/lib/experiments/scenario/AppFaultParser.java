package scripts.lib.experiments.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import scripts.lib.faults.model.AppChange;
import scripts.lib.faults.model.AppFault;

/** Parses a fault on the application, such as "crash app 2 with writes held for 10s". */
final class AppFaultParser {
    private AppFaultParser() {}

    static ScenarioAction parse(ScenarioLine line) {
        String target = line.take("the word 'app'");
        if (!target.equals(AppFault.APP)) {
            throw line.error("'" + target + "' isn't a valid target for '" + line.keyword + "'. Use 'app'.");
        }
        if (line.peek().matches("[1-9]") && !line.keyword.equals(AppChange.Kind.ADD.keyword)) {
            target += " " + line.take();
        }

        AppFault fault = parseAim(line);
        ScenarioAction action = ScenarioAction.of(line.number, fault.name).withTarget(target);
        if (fault.kind.acceptsDuration() && line.peek().equals("for")) {
            return action.withDuration(line.takeDurationAfter(line.take()));
        }
        return action;
    }

    private static AppFault parseAim(ScenarioLine line) {
        List<String> words = new ArrayList<>();
        while (!line.isAtEnd() && !line.peek().equals("for")) {
            words.add(line.take());
        }

        String aim = String.join(" ", words);
        List<AppFault> candidates = AppFault.ALL.stream()
                .filter(fault -> fault.keyword().equals(line.keyword))
                .toList();
        String choices = candidates.stream()
                .map(fault -> "'" + (line.keyword + " app " + fault.kind.aim).strip() + "'")
                .collect(Collectors.joining(" or "));
        return candidates.stream()
                .filter(fault -> fault.kind.aim.equals(aim))
                .findFirst()
                .orElseThrow(() -> line.error("'" + aim + "' isn't expected here. Use " + choices + "."));
    }
}
