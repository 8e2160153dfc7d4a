package scripts.lib.clients.witness;

import java.io.IOException;
import java.net.*;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/** How the witness connects to brokers: as a client with these properties would, in plain text or by TLS. */
public final class Upstream {
    private static final int CONNECT_MS = 10_000;

    private final List<Node> bootstrap;
    private final DefaultSslEngineFactory tls;
    private final String identification;

    /** @param client the properties of a client of the cluster */
    public Upstream(List<Node> bootstrap, Properties client) {
        this.bootstrap = bootstrap;
        AdminClientConfig config = new AdminClientConfig(client);
        this.identification = config.getString("ssl.endpoint.identification.algorithm");
        if (config.getString("security.protocol").endsWith("SSL")) {
            tls = new DefaultSslEngineFactory();
            tls.configure(config.values());
        } else {
            tls = null;
        }
    }

    /** Returns a connection to the first of the bootstrap servers that takes one. */
    Socket connectToAny() throws IOException {
        IOException last = new ConnectException("no bootstrap server");
        for (Node node : bootstrap) {
            try {
                return connect(node.host(), node.port());
            } catch (IOException e) {
                last = e;
            }
        }
        throw last;
    }

    Socket connect(String host, int port) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(host, port), CONNECT_MS);
            return tls == null ? socket : encrypted(socket, host, port);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private Socket encrypted(Socket socket, String host, int port) throws IOException {
        SSLSocket secure = (SSLSocket) tls.sslContext().getSocketFactory().createSocket(socket, host, port, true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(identification);
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }
}
