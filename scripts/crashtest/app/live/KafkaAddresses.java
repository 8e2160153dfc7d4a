package scripts.crashtest.app.live;

import java.net.InetSocketAddress;
import java.util.Set;
import java.util.regex.Pattern;
import scripts.lib.core.os.LocalMachine;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.core.os.TcpSockets;

/** Guesses whether an address belongs to a Kafka broker, without sending anything to it. This class is thread-safe. */
final class KafkaAddresses {
    /** These are the usual ports of Kafka, of its Docker setups, of Amazon MSK, and of the lab's own cluster. */
    private static final Pattern USUAL_PORT = Pattern.compile("909[2-9]|[1-3]909[2-4]|919[468]|29[1-3]92");

    private static final Pattern BROKER_COMMAND = Pattern.compile(String.join(
            "|",
            "\\bkafka\\.Kafka\\b",
            "\\bSupportedKafka\\b",
            "^\\S*redpanda ",
            "docker-proxy .*-container-port [1-3]?909[2-4]\\b",
            Pattern.quote(LocalProcess.NODE)));

    /** Looking the brokers up in advance saves time when the application connects to one. */
    private volatile Set<Integer> localBrokerPorts = TcpSockets.portsOfCommands(BROKER_COMMAND);

    static boolean isUsualPort(int port) {
        return USUAL_PORT.matcher(String.valueOf(port)).matches();
    }

    boolean looksLikeKafka(InetSocketAddress address) {
        if (isUsualPort(address.getPort())) {
            return true;
        }
        if (!LocalMachine.isLocal(address)) {
            return false;
        }

        if (!localBrokerPorts.contains(address.getPort())) {
            localBrokerPorts = TcpSockets.portsOfCommands(BROKER_COMMAND);
        }
        return localBrokerPorts.contains(address.getPort());
    }
}
