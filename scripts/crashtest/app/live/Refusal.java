package scripts.crashtest.app.live;

import static java.util.stream.Collectors.joining;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import scripts.crashtest.calls.ServerAddress;
import scripts.lib.core.cli.Cli;

/** Ends a run because of a forbidden connection, and keeps the first reason. This class is thread-safe. */
final class Refusal {
    private final ServerPolicy policy;
    private final Supplier<List<Guarded>> owners;
    private volatile Optional<String> address = Optional.empty();
    private volatile Optional<Cli.Exit> exit = Optional.empty();

    Refusal(ServerPolicy policy, Supplier<List<Guarded>> owners) {
        this.policy = policy;
        this.owners = owners;
    }

    Optional<String> address() {
        return address;
    }

    /** Waits for a refusal that is still killing the programs, so that none of them gets a record meanwhile. */
    synchronized void requireNone() {
        if (exit.isPresent()) {
            throw exit.get();
        }
    }

    /** Kills all programs, and throws the refusal, whose message continues the given words with the servers. */
    synchronized void refuse(String beginning, Collection<InetSocketAddress> servers) {
        requireNone();

        List<String> addresses = servers.stream()
                .map(server -> ServerAddress.of(server).toString().replaceFirst(":0$", ":PORT"))
                .toList();
        String forwarding = servers.stream()
                .filter(policy::isRemote)
                .flatMap(server -> policy.findForwarder(server).stream()
                        .map(process -> ". Port " + server.getPort() + " is forwarded by " + Cli.printable(process)))
                .collect(joining());
        String problem = servers.stream().anyMatch(policy::isRemote)
                ? ". Made-up records must not reach another machine that you haven't named. Use a local server instead."
                : ", which looks like another Kafka cluster. Make all of its clients connect to $KAFKA_BOOTSTRAP.";
        String options = addresses.stream()
                .map(server -> "--allow-address " + (server.startsWith("[") ? "'" + server + "'" : server))
                .collect(joining(" "));
        Cli.Exit refusal = new Cli.Exit(
                Cli.REFUSED,
                beginning + String.join(" and ", addresses) + forwarding + problem
                        + " If the connection is intended, add " + options + ".");

        address = Optional.of(addresses.get(0));
        killAll(refusal);
    }

    synchronized void refuseUnwatched(Guarded owner, ProcessHandle process) {
        requireNone();
        address = Optional.of("unknown");
        killAll(new Cli.Exit(
                Cli.REFUSED,
                owner.subject() + " was killed, because crash-test can't see where its process " + process.pid()
                        + " connects. A 32-bit or protected program hides that. Check that it uses only test servers,"
                        + " and add --allow-unwatched."));
    }

    private void killAll(Cli.Exit refusal) {
        exit = Optional.of(refusal);
        owners.get().forEach(Guarded::killForGood);
        throw refusal;
    }
}
