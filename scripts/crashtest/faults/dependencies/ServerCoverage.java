package scripts.crashtest.faults.dependencies;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;

/** Lists the servers that got no fault. */
final class ServerCoverage {
    private ServerCoverage() {}

    static List<Finding> listUntouchedServers(History history) {
        Stream<String> titles = history.all(Entry.Fault.class).stream()
                .filter(fault -> fault.target() == Entry.FaultTarget.DEPENDENCY)
                .map(Entry.Fault::title);
        Stream<String> calls = history.all(Evidence.RecordCall.class).stream()
                .filter(call -> call.result() == Evidence.CallResult.HIT)
                .map(call -> call.name().split(":", 2)[0]);
        Set<String> hit = Stream.concat(titles.flatMap(title -> Stream.of(title.split("[ ']"))), calls)
                .collect(Collectors.toSet());
        return history.all(DependencyUse.class).stream()
                .filter(dependency -> !hit.contains(dependency.name()) && !history.header.faultless())
                .<Finding>map(dependency -> new Finding.Untested("An outage of " + dependency.name()
                        + ". Add the step '" + DependencyFault.outageOf(dependency.name()) + "'."))
                .toList();
    }

    static List<Finding> listUndeclaredServers(History history) {
        Optional<Entry.Connections> connections = history.last(Entry.Connections.class);
        if (connections.filter(seen -> !seen.visible()).isPresent()) {
            return List.of(
                    new Finding.Note("This system doesn't show which other servers the application connected to."));
        }

        List<String> undeclared =
                new ArrayList<>(connections.map(Entry.Connections::others).orElse(List.of()));
        history.all(DependencyUse.class).forEach(dependency -> undeclared.remove(dependency.address()));
        return undeclared.isEmpty()
                ? List.of()
                : List.of(new Finding.Note("The application also connected to " + String.join(", ", undeclared)
                        + ". To test the failures of a database or an API, add --dependency NAME=" + undeclared.get(0)
                        + "."));
    }
}
