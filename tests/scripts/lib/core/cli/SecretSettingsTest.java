package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which settings and variables count as secrets, and how far each is masked. */
class SecretSettingsTest {
    private static final String TOKEN = "Zebra-42-lamp";

    private static Secrets inSettings(String... arguments) {
        Secrets secrets = new Secrets();
        new KafkaSecrets(secrets).addArguments(List.of(arguments));
        return secrets;
    }

    private static Secrets inVariable(String name, String value) {
        return ProgramSecrets.in(List.of(), Map.of(name, value));
    }

    @Test
    void aClientSettingIsSecretExactlyIfItsTypeIsPassword() {
        for (ConfigDef client :
                List.of(AdminClientConfig.configDef(), ProducerConfig.configDef(), ConsumerConfig.configDef())) {
            client.configKeys().forEach((name, key) -> {
                String expected = key.type == ConfigDef.Type.PASSWORD ? "***" : TOKEN;
                assertEquals(expected, inSettings(name + "=" + TOKEN).hide(TOKEN), name);
                assertEquals(
                        expected,
                        inSettings("listener.name.a." + name + "=" + TOKEN).hide(TOKEN),
                        name);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "basic.auth.user.info=%s",
                "--command-property=vendor.api.key=%s",
                "acks=1 ssl.key.password=%s linger.ms=5",
                "kafka://user:%s@host:9092",
                "ssl.key.password: %s",
                "url=http://localhost/token?key=%s",
                "sasl.jaas.config=a.Module required pass=\"%1$s\" dbPwd=\"%1$s\";",
                "a:9092,user:%s@host:9092",
                "schema.registry.url=http:/" + "/%s@localhost/",
                "sasl.oauthbearer.token.endpoint.url=http://localhost/token?client_secret=%s&scope=a",
                "sasl.jaas.config=a.Module required clientId=\"a\" clientSecret = \"%s\" scope='b';",
                "sasl.jaas.config=a.PlainLoginModule required user_bob=%s;"
            })
    void onlyTheSecretOfASettingIsMasked(String form) {
        for (String password : List.of(TOKEN, "admin", "order-service")) {
            String setting = form.formatted(password);

            assertEquals(form.formatted("***"), inSettings(setting).hideInData(setting));
        }
    }

    @Test
    void theValueOfAnUnknownOptionIsMaskedInTheUsageError() {
        assertEquals("'--password', '***'", inSettings("--password", "admin").hide("'--password', 'admin'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PARTITION_KEY", "CACHE_KEY", "AUTH_ADDR", "AUTH_REALM", "TOKEN_AUDIENCE", "WEBHOOK"})
    void aGuessDoesNotSpread(String name) {
        for (String value : List.of(
                "main",
                "order-1",
                "127.0.0.1",
                "OrderService",
                "EU_WEST_1",
                "OrdersV2",
                "[::1]:8060",
                "internationalization",
                "e2e.orders.v2",
                "http://localhost:8080/realms/shop")) {
            String line = "[" + value + "] http://" + value + ":8060/ key=" + value;

            assertEquals(line, inVariable(name, value).hide(line));
            assertEquals(
                    line,
                    ProgramSecrets.in(List.of("--", name + "=" + value, "app"), Map.of())
                            .hide(line));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"STRIPE_KEY", "SHOP_AUTH", "API_TOKEN", "WEBHOOK"})
    void aRealTokenIsMaskedInALogUnderAVagueName(String name) {
        for (String token : List.of(
                TOKEN,
                "3f9a1c77e2b04d58",
                "dXNlcjpwYXNz",
                "ABCD-EF12-3G4H-9K2M",
                "qzkxjwpvmtrbhd",
                "xoxb-123456789012-123456789012-abcdefghijkl",
                "550e8400-e29b-41d4-a716-446655440000")) {
            assertEquals("GET /bot***/send", inVariable(name, token).hide("GET /bot" + token + "/send"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"order", "order-service", "48151623"})
    void anOrdinaryPasswordIsMaskedInALogButNotInsideAName(String password) {
        String names = "%1$s/eu/1 %1$s.events eu-%1$s %1$s:5432 %1$s_1".formatted(password);

        assertEquals(
                names + " tried ***.", inVariable("DB_PASSWORD", password).hide(names + " tried " + password + "."));
    }

    @ParameterizedTest
    @ValueSource(strings = {"webhook", "auth", "token", "secret", "api-key"})
    void aRepeatedCommandKeepsTheAddressOfADependency(String name) {
        List<String> arguments = List.of(
                "--dependency",
                name + "=127.0.0.1:8200",
                "--dependency=" + name + "=vault:80",
                "--",
                "AUTH_ADDR=127.0.0.1",
                "WEBHOOK=http://{webhook}/send",
                "app",
                "--auth",
                "{auth}");

        assertEquals(arguments, SecretsTest.repeated(arguments));
    }

    @Test
    void aStoredCommandStillMatchesIfAnEarlierReleaseMaskedMoreOfIt() {
        String stored = "PARTITION_KEY=*** app ***.events";

        assertEquals(true, ProgramSecrets.mayBeSame(stored, "PARTITION_KEY=order app shop.events"));
        assertEquals(true, ProgramSecrets.mayBeSame("PARTITION_KEY=order app shop.events", stored));
        assertEquals(false, ProgramSecrets.mayBeSame(stored, "PARTITION_KEY=order app --fast shop.events"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "app postgres://keycloak:hunter2@db/x",
                "curl -H 'Accept: x' -u bob:hunter2 localhost",
                "curl -u author:hunter2 localhost",
                "JWT_SECRET_PROD=hunter2 app",
                "app basic.auth.user.info=bob:hunter2"
            })
    void theWordsAroundAPasswordDoNotMakeItAGuess(String command) {
        assertEquals(
                "tried ***", ProgramSecrets.in(List.of("--", command), Map.of()).hide("tried hunter2"));
    }

    @Test
    void aUserWithANumericPasswordIsNotAnAddress() {
        assertEquals("app --auth ***", ProgramSecrets.mask("app --auth admin:12345"));
        assertEquals("***", inSettings("-password", TOKEN).hide(TOKEN));
    }
}
