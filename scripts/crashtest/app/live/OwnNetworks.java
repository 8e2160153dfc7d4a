package scripts.crashtest.app.live;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.cluster.network.ProxyAccess;

/** Tells this machine and its containers from other machines, without sending anything. */
final class OwnNetworks {
    private static final Path DEVICES = Path.of("/sys/class/net");
    private static final Pattern ENGINE_BRIDGE = Pattern.compile("docker\\d+|br-\\p{XDigit}{12}|(cni-)?podman\\d+");

    private OwnNetworks() {}

    /** The interfaces are read each time, because --setup or a companion may create a network. */
    static boolean contain(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || address.isAnyLocalAddress()
                    || NetworkInterface.networkInterfaces().anyMatch(device -> leadsTo(device, address));
        } catch (SocketException noInterfaces) {
            return false;
        }
    }

    private static boolean leadsTo(NetworkInterface device, InetAddress address) {
        List<InterfaceAddress> own = device.getInterfaceAddresses();
        return own.stream().anyMatch(assigned -> assigned.getAddress().equals(address))
                || (own.stream().anyMatch(assigned -> isInSubnet(assigned, address))
                        && isContainerBridge(DEVICES.resolve(device.getName())));
    }

    /** Every interface has the same link-local subnet, so such an address doesn't show which one is meant. */
    private static boolean isInSubnet(InterfaceAddress assigned, InetAddress address) {
        return assigned.getAddress().getClass() == address.getClass()
                && !address.isLinkLocalAddress()
                && ProxyAccess.withinSubnet(assigned.getAddress(), assigned.getNetworkPrefixLength())
                        .admits()
                        .test(address);
    }

    /**
     * A bridge that includes a network card or a tunnel leads to other machines. If /sys belongs to another network
     * namespace, only the bridge's name is known.
     *
     * @param device the interface's directory in /sys
     */
    static boolean isContainerBridge(Path device) {
        if (!Files.exists(device)) {
            return ENGINE_BRIDGE.matcher(device.getFileName().toString()).matches();
        }

        String[] ports = device.resolve("brif").toFile().list();
        return ports != null && Stream.of(ports).map(device::resolveSibling).allMatch(OwnNetworks::isVethEnd);
    }

    /** One end of a veth pair links to the other. A VLAN has a link too, but that leads to a lower device. */
    private static boolean isVethEnd(Path port) {
        try (Stream<Path> files = Files.list(port)) {
            return files.map(Path::toFile).map(File::getName).noneMatch(name -> name.startsWith("lower_"))
                    && !Files.readString(port.resolve("iflink")).equals(Files.readString(port.resolve("ifindex")));
        } catch (IOException e) {
            // A container that has just exited takes its port with it.
            return !Files.exists(port);
        }
    }
}
