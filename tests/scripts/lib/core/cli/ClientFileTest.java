package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import support.TestCluster;

/** A client file is either used or refused. In these tables, a tilde stands for a line break. */
class ClientFileTest {
    @TempDir
    Path directory;

    private Cli.Common connection(byte[] content, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add("--command-config=" + Files.write(directory.resolve("client"), content));
        return Connection.of("test", TestCluster.quiet(), event -> {}, arguments);
    }

    private Cli.Common connection(String lines, String... options) throws IOException {
        return connection(lines.replace('~', '\n').getBytes(UTF_8), options);
    }

    private static String refusal(Cli.Common connection) {
        Cli.Exit refusal = assertThrows(Cli.Exit.class, connection::client);
        assertEquals(Cli.USAGE, refusal.code);
        return refusal.getMessage();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {~  "bootstrap.servers": "localhost:2"~}                              | JSON
        {"security.protocol":"SSL"}                                           | JSON
        spring:~  kafka:~    bootstrap-servers: localhost:2~    acks: all     | YAML
        kafka: # Ours~~  # The producer~  acks: 1                             | YAML
        spring.kafka.bootstrap-servers=localhost:2                            | Spring
        KAFKA_BOOTSTRAP_SERVERS=localhost:2                                   | environment variables
        export KAFKA_BOOTSTRAP_SERVERS=localhost:2                            | environment variables
        [test]~client.id=a~[production]~client.id=b                           | INI
        KafkaClient {~  a.PlainLoginModule required username="a";~};          | JAAS
        <properties><entry key="acks">1</entry></properties>                  | XML
        -----BEGIN CERTIFICATE-----~MIIB                                      | certificate
        acks=1~spring.kafka.security.protocol=SSL                             | 'security.protocol=SSL'
        acks=1~KAFKA_SECURITY_PROTOCOL=SSL                                    | 'security.protocol=SSL'
        security.protocol=SSL~ssl.ca.location=ca.pem                          | 'ssl.truststore.location=ca.pem'
        """)
    void refusesAFileWhoseSettingsWouldBeIgnored(String lines, String cause) throws IOException {
        byte[] fromWindows = lines.replace("~", "\r\n").getBytes(UTF_16);

        for (String message : List.of(
                refusal(connection(lines)),
                refusal(connection(lines, "-b", "localhost:1")),
                refusal(connection(fromWindows)))) {
            assertTrue(message.contains(cause), message);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        schema.registry.url=unused                 | add --bootstrap-server
        acks=1~metadata.broker.list=localhost:2    | bootstrap.servers=localhost:2
        acks=1~kafka.bootstrap.servers=localhost:2 | bootstrap.servers=localhost:2
        acks=1~bootstrap.server=localhost:2        | bootstrap.servers=localhost:2
        acks=1~KAFKA_BROKERS=localhost:2           | bootstrap.servers=localhost:2
        acks=1~bootstrap_servers = localhost:2     | bootstrap.servers=localhost:2
        """)
    void aFileThatMayMeanAnotherClusterNeedsAnAddress(String lines, String advice) throws IOException {
        String message = refusal(connection(lines));

        assertTrue(message.contains(advice), message);
        assertEquals(
                "localhost:1", connection(lines, "-b", "localhost:1").clients().addresses());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "# Nothing yet~! {",
                "max.poll.records=5",
                "client.id: a~client.rack:~acks: 1",
                "acks=1~plug-in.json=\\~  {\"a\": 1}",
                "acks=1~audit.bootstrap.servers=localhost:2~kraft-lab.unchecked=audit.bootstrap.servers",
                "bootstrap.servers=localhost:1~spring.kafka.bootstrap-servers=localhost:1~REGION=eu"
            })
    void acceptsProperties(String lines) throws IOException {
        assertTrue(connection(lines).client().containsKey("bootstrap.servers"));
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, PlainLoginModule", "SCRAM-SHA-512, ScramLoginModule"})
    void theAdviceForLibrdkafkaWorksAndHasNoPassword(String mechanism, String module) throws Exception {
        String lines = "security.protocol=SASL_SSL~sasl.mechanisms=" + mechanism + "~sasl.username=a~sasl.password=pw";
        String message = refusal(connection(lines));
        StringBuilder corrected = new StringBuilder(lines);
        Pattern.compile("'(.*?)'").matcher(message).results().forEach(line -> corrected.append("~" + line.group(1)));

        var client = connection(corrected.toString()).client();
        var jaas = JaasContext.loadClientContext(
                Map.of("sasl.jaas.config", new Password(client.getProperty("sasl.jaas.config"))));

        assertFalse(message.contains("\"pw\""), message);
        assertEquals(mechanism, client.getProperty("sasl.mechanism"));
        String advised = jaas.configurationEntries().getFirst().getLoginModuleName();
        assertEquals(module, Class.forName(advised).getSimpleName());
    }

    @Test
    void aCommandThatStartsItsOwnClusterDoesNotSkipTheFile() throws IOException {
        Cli.Common connection = connection("{\"bootstrap.servers\": \"localhost:2\"}");

        assertThrows(Cli.Exit.class, () -> NamedCluster.find(connection));
    }
}
