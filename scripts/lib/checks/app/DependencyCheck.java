package scripts.lib.checks.app;

import java.util.List;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.History;

/** Checks that the application really goes through the proxy of each dependency. */
final class DependencyCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        return history.all(Entry.DependencyUse.class).stream()
                .filter(dependency -> !dependency.used())
                .<Finding>map(
                        unused -> new Finding.Doubt("The application never connected to the proxy of the dependency "
                                + unused.name() + ", so its failures can't be tested. Pass {" + unused.name()
                                + "}, or {"
                                + unused.name() + ".host} and {" + unused.name()
                                + ".port}, in the application's command."))
                .toList();
    }
}
