package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler;
import org.junit.jupiter.api.Test;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.PortState;

/** A waiting command creates a client for each attempt, and must not ask the identity provider each time. */
public class KeptLoginTest {
    private static final AtomicInteger TOKENS = new AtomicInteger();

    /** Counts the tokens that it issues. */
    public static final class CountingHandler extends OAuthBearerUnsecuredLoginCallbackHandler {
        @Override
        public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
            if (callbacks[0] instanceof OAuthBearerTokenCallback) {
                TOKENS.incrementAndGet();
            }
            super.handle(callbacks);
        }
    }

    @Test
    void successiveClientsShareOneToken() {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", "localhost:1");
        properties.put("security.protocol", "SASL_PLAINTEXT");
        properties.put("sasl.mechanism", "OAUTHBEARER");
        properties.put("sasl.login.callback.handler.class", CountingHandler.class.getName());
        properties.put(
                "sasl.jaas.config",
                OAuthBearerLoginModule.class.getName() + " required unsecuredLoginStringClaim_sub=\"student\";");
        Clients clients = new Clients(properties, Duration.ofMinutes(1), "test");

        for (int attempt = 0; attempt < 3; attempt++) {
            assertEquals(PortState.CLOSED, NodeClient.check(clients, new Node(1, "localhost", 1), clients.timeoutMs()));
            ConnectedAdmin.create(clients, new Node(1, "localhost", 1)).close();
        }

        assertEquals(1, TOKENS.get());
    }
}
