package scripts.lib.cluster.network;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.function.Predicate;

/**
 * Says where a proxy listens, and who may use it.
 *
 * @param host the name or address under which clients reach the proxy
 * @param admits tests the address of each client
 */
public record ProxyAccess(InetAddress bindAddress, String host, Predicate<InetAddress> admits) {
    /** Clients that resolve "localhost" would try IPv6 first, and log an error. */
    public static final ProxyAccess LOOPBACK =
            loopbackAs(InetAddress.getLoopbackAddress().getHostAddress());

    public static ProxyAccess loopbackAs(String host) {
        return new ProxyAccess(InetAddress.getLoopbackAddress(), host, client -> true);
    }

    /**
     * Listens on this machine's address in a private network. Linux accepts packets for that address on any interface,
     * so the clients' addresses must be checked too.
     */
    public static ProxyAccess withinSubnet(InetAddress ownAddress, int prefixBits) {
        int hostBits = ownAddress.getAddress().length * Byte.SIZE - prefixBits;
        BigInteger subnet = new BigInteger(1, ownAddress.getAddress()).shiftRight(hostBits);
        return new ProxyAccess(
                ownAddress,
                ownAddress.getHostAddress(),
                client -> new BigInteger(1, client.getAddress())
                        .shiftRight(hostBits)
                        .equals(subnet));
    }

    /** Narrows the access to these clients, and to this machine's processes, which can reach the server anyway. */
    public ProxyAccess onlyFor(Predicate<InetAddress> clients) {
        return new ProxyAccess(bindAddress, host, admits.and(clients.or(bindAddress::equals)));
    }
}
