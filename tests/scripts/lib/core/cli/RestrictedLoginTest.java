package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.FindController;
import support.PlantedBrokers;
import support.TestCluster;

/** Kafka's client accepts some ways to log in only if a system property allows them. */
class RestrictedLoginTest {
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.OAuthBearer";

    @TempDir
    Path directory;

    @Test
    void theErrorSaysHowToAllowAnOAuthAddress() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), "unused");

        assertAdvises(
                "org.apache.kafka.sasl.oauthbearer.allowed.urls",
                "sasl.mechanism=OAUTHBEARER",
                "sasl.oauthbearer.token.endpoint.url=" + token.toUri(),
                "sasl.login.callback.handler.class=" + OAUTH + "LoginCallbackHandler",
                "sasl.jaas.config=" + OAUTH + "LoginModule required;");
    }

    @Test
    void theErrorSaysHowToAllowALoginModule() throws Exception {
        assertAdvises(
                "org.apache.kafka.allowed.login.modules",
                "sasl.mechanism=PLAIN",
                "sasl.jaas.config=com.sun.security.auth.module.JndiLoginModule required;");
    }

    private void assertAdvises(String property, String... settings) throws Exception {
        String text = "security.protocol=SASL_PLAINTEXT\n" + String.join("\n", settings);
        Path config = Files.writeString(directory.resolve("client.properties"), text);

        try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            TestCluster.Run run = TestCluster.run(
                    FindController::run, "-b", brokers.address(), "--command-config", config.toString());

            assertTrue(run.exits(Cli.USAGE).err().contains(property), run.err());
            assertTrue(run.err().contains("JAVA_TOOL_OPTIONS=-D"), run.err());
        }
    }
}
