package scripts.crashtest.app.container;

import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.Network;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.cluster.network.ProxyAccess;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalMachine;
import scripts.lib.core.os.TcpSockets;

/**
 * The network of an application's containers, and the way from there to this machine's proxies.
 *
 * @param isLocal false if the containers run in a virtual machine, where their processes can't be observed
 */
public record AppNetwork(String name, ProxyAccess access, boolean isLocal) {
    private static final String HOST = "host";

    private static final String DEFAULT_BRIDGE = "bridge";

    /** Docker Desktop forwards the connections to this name to the loopback interface of its host. */
    private static final String DESKTOP_HOST = "host.docker.internal";

    /**
     * Throws {@link Cli.Exit} if a container in this network couldn't reach the proxies.
     *
     * @param members the only containers in a bridge network that may use the proxies
     */
    static AppNetwork find(EngineClient engine, Optional<String> option, NetworkMembers members) {
        Info info = engine.ask(client -> client.infoCmd().exec());
        requireOnThisMachine(engine.address());

        // The long syntax of the option is "name=NETWORK,alias=ALIAS".
        Optional<String> chosen = option.map(value -> value.replaceFirst("^(?:.*,)?name=([^,]*).*", "$1"))
                .filter(name -> !name.equals("default"));
        if (!TcpSockets.areVisible()
                || String.valueOf(info.getOperatingSystem()).contains("Docker Desktop")) {
            return new AppNetwork(chosen.orElse(DEFAULT_BRIDGE), ProxyAccess.loopbackAs(DESKTOP_HOST), false);
        }
        Cli.require(
                !String.valueOf(info.getSecurityOptions()).contains("rootless"),
                "The containers of a rootless Docker engine can't reach crash-test's proxies. Use an engine that"
                        + " runs as root, or run the application outside its container.");

        String name = chosen.orElse(DEFAULT_BRIDGE);
        Optional<Network> network = engine.askIfPossible(
                client -> client.inspectNetworkCmd().withNetworkId(name).exec());
        if (name.equals(HOST) || (network.isEmpty() && chosen.isEmpty())) {
            return new AppNetwork(HOST, ProxyAccess.LOOPBACK, true);
        }

        ProxyAccess access = network.filter(found -> "bridge".equals(found.getDriver()))
                .flatMap(AppNetwork::throughGateway)
                .orElseThrow(() -> new Cli.Exit(
                        Cli.USAGE,
                        "'" + name + "' isn't a bridge network on this machine, so the container couldn't reach"
                                + " crash-test's proxies. Choose one from 'docker network ls', or remove --network."));
        return new AppNetwork(name, access.onlyFor(members::contains), true);
    }

    public boolean isHost() {
        return name.equals(HOST);
    }

    private static void requireOnThisMachine(URI engine) {
        if (engine.getScheme().equals("tcp")
                && !LocalMachine.isLocal(new InetSocketAddress(engine.getHost(), engine.getPort()))) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "The Docker engine at " + engine + " is on another machine, so its containers can't reach"
                            + " crash-test's proxies. Run crash-test on that machine, or change DOCKER_HOST.");
        }
    }

    /** Some engines don't report the gateway of their default bridge, which has the first address of its subnet. */
    private static Optional<ProxyAccess> throughGateway(Network network) {
        for (Network.Ipam.Config range : network.getIpam().getConfig()) {
            Matcher subnet = Pattern.compile("([\\d.]+\\.)(\\d+)/(\\d+)").matcher(String.valueOf(range.getSubnet()));
            if (subnet.matches()) {
                String first = subnet.group(1) + (Integer.parseInt(subnet.group(2)) + 1);
                var gateway = new InetSocketAddress(Objects.requireNonNullElse(range.getGateway(), first), 0);
                return Optional.of(gateway)
                        .filter(LocalMachine::isLocal)
                        .map(own -> ProxyAccess.withinSubnet(own.getAddress(), Integer.parseInt(subnet.group(3))));
            }
        }
        return Optional.empty();
    }
}
