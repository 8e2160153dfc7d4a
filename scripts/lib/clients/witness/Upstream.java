package scripts.lib.clients.witness;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Properties;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/** Opens the proxy's connections to the brokers, with TLS if the client configuration requires it. */
public final class Upstream {
    private static final int CONNECT_TIMEOUT_MS = 10_000;

    private final List<Node> bootstrapServers;
    private final String endpointIdentificationAlgorithm;

    /** This is null if the cluster doesn't use TLS. */
    private final DefaultSslEngineFactory sslFactory;

    private final boolean hasCertificate;

    public Upstream(List<Node> bootstrapServers, Properties clientConfig) {
        this.bootstrapServers = bootstrapServers;

        AdminClientConfig config = new AdminClientConfig(clientConfig);
        this.endpointIdentificationAlgorithm = config.getString("ssl.endpoint.identification.algorithm");
        if (config.getString("security.protocol").endsWith("SSL")) {
            sslFactory = new DefaultSslEngineFactory();
            sslFactory.configure(config.values());
        } else {
            sslFactory = null;
        }
        hasCertificate = sslFactory != null && sslFactory.keystore() != null;
    }

    boolean hasCertificate() {
        return hasCertificate;
    }

    /** Connects to the first bootstrap server that accepts the connection, and whose port isn't avoided. */
    Socket connectToBootstrap(IntPredicate isAvoided) throws IOException {
        IOException lastFailure = new ConnectException("no bootstrap server");
        for (Node node : bootstrapServers) {
            try {
                if (!isAvoided.test(node.port())) {
                    return connect(node.host(), node.port());
                }
            } catch (IOException e) {
                lastFailure = e;
            }
        }
        throw lastFailure;
    }

    Socket connect(String host, int port) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MS);
            return sslFactory == null ? socket : startTls(socket, host, port);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private Socket startTls(Socket socket, String host, int port) throws IOException {
        SSLSocket tlsSocket =
                (SSLSocket) sslFactory.sslContext().getSocketFactory().createSocket(socket, host, port, true);

        SSLParameters parameters = tlsSocket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(endpointIdentificationAlgorithm);
        tlsSocket.setSSLParameters(parameters);

        tlsSocket.startHandshake();
        return tlsSocket;
    }
}
