package scripts.lib.clients.witness;

import java.net.Socket;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.TcpSockets;
import scripts.lib.core.util.Notices;

/** The brokers take every client of the proxy for the owner of its certificate, so only that account may connect. */
final class CertificateGuard {
    private final boolean isNeeded;
    private final Notices notices;

    /** Throws {@link Cli.Exit} if there is a certificate to protect, and the system doesn't show who connects. */
    CertificateGuard(Upstream upstream, Notices notices) {
        this.isNeeded = upstream.hasCertificate();
        this.notices = notices;

        if (isNeeded && !TcpSockets.areVisible()) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The proxy would lend your client certificate to anyone who connects, because only Linux shows who"
                            + " that is. Log in with SASL instead, as on a cluster with '--security sasl-tls'.");
        }
    }

    boolean admits(Socket client) {
        if (!isNeeded || TcpSockets.isFromOwnAccount(client)) {
            return true;
        }

        notices.sayOnce(
                "The proxy rejected a client at " + client.getInetAddress().getHostAddress() + ". It lends your"
                        + " certificate only to your own processes on this machine, outside of containers.");
        return false;
    }
}
