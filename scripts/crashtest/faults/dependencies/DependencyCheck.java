package scripts.crashtest.faults.dependencies;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.HistoryCheck;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** Checks that the application really goes through the proxy of each dependency. */
final class DependencyCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        List<String> directAddresses = history.last(Entry.Connections.class)
                .map(Entry.Connections::others)
                .orElse(List.of());
        List<Finding> findings = new ArrayList<>();
        for (DependencyUse dependency : history.all(DependencyUse.class)) {
            String name = dependency.name();
            String advice = String.format(
                    Locale.ROOT, " Pass {%1$s}, or {%1$s.host} and {%1$s.port}, in the application's command", name);
            if (!dependency.used()) {
                findings.add(new Finding.Doubt("The application never connected to the proxy of the dependency " + name
                        + ", so its failures can't be tested." + advice + "."));
            } else if (directAddresses.contains(dependency.address())) {
                findings.add(new Finding.Doubt("The application also connected directly to the dependency " + name
                        + " at " + dependency.address() + ", where no fault reaches it." + advice
                        + ", for every client."));
            }
        }
        return findings;
    }
}
