package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.record.internal.CompressionType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.lib.core.cli.Jvm;
import support.OAuthProvider;
import support.SaslBroker;

/**
 * Runs Kafka's client with only the libraries that a command declares, as in a copied script or through the catalog.
 * The client loads some libraries only when a setting needs them, and the shared build would hide a missing one.
 */
@Tag("slow")
@Tag("processes")
class ClientLibrariesTest {
    private static final String PASSWORD = "Zebra-42-lamp";
    private static final String SECURITY = "org.apache.kafka.common.security.";
    private static final String OAUTH = "sasl.oauthbearer.";

    @TempDir
    static Path directory;

    private static OAuthProvider provider;
    private static SaslBroker broker;
    private static Path tokenFile;
    private static Path keyFile;

    /** Each write comes from the file of client properties that its value names. */
    private static final List<SaslBroker.Write> EXPECTED_WRITES = new ArrayList<>();

    /** Returns the distinct sets of //DEPS lines, each with the names of its commands. */
    static List<Named<Set<String>>> librarySets() throws Exception {
        Map<Set<String>, List<String>> commands = new LinkedHashMap<>();
        for (ContractTest.Alias alias : ContractTest.scripts()) {
            if (alias.access() != CommandTable.Access.FILES) {
                commands.computeIfAbsent(AloneTest.dependencies(alias.file()), set -> new ArrayList<>())
                        .add(alias.name());
            }
        }

        return commands.entrySet().stream()
                .map(entry -> Named.of(String.join(", ", entry.getValue()), entry.getKey()))
                .toList();
    }

    /** A set that contains another one can't lack a library, so only a conflict of versions could break it. */
    static List<Named<Set<String>>> extremeSets() throws Exception {
        List<Named<Set<String>>> sets = librarySets();
        int largest =
                sets.stream().mapToInt(set -> set.getPayload().size()).max().orElseThrow();
        return sets.stream()
                .filter(set -> set.getPayload().size() == largest
                        || sets.stream()
                                .noneMatch(other ->
                                        other != set && set.getPayload().containsAll(other.getPayload())))
                .toList();
    }

    @BeforeAll
    static void prepare() throws Exception {
        provider = new OAuthProvider();
        broker = new SaslBroker(PASSWORD, provider.token);
        tokenFile = Files.writeString(directory.resolve("token"), provider.token);
        keyFile = Files.writeString(directory.resolve("key.pem"), provider.privateKey());

        copyProducer();
        addPasswordClients();
        addOAuthClients();
    }

    @AfterAll
    static void stopServers() throws IOException {
        broker.close();
        provider.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("extremeSets")
    void theSmallestAndLargestSetsSuffice(Set<String> libraries) throws Exception {
        assertAuthenticatesAndCompressesInEveryWay(libraries);
    }

    @Tag("nightly")
    @ParameterizedTest(name = "{0}")
    @MethodSource("librarySets")
    void everySetSuffices(Set<String> libraries) throws Exception {
        assertAuthenticatesAndCompressesInEveryWay(libraries);
    }

    private static void assertAuthenticatesAndCompressesInEveryWay(Set<String> libraries) throws Exception {
        String allowedUrls = String.join(",", tokenFile.toUri().toString(), provider.tokenUrl(), provider.keysUrl());
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(Jvm.LIGHTWEIGHT_OPTIONS);
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=error");
        command.add("-Dorg.apache.kafka." + OAUTH + "allowed.urls=" + allowedUrls);
        command.add("-Dorg.apache.kafka." + OAUTH + "allowed.files=" + keyFile);
        command.addAll(List.of("-cp", directory + File.pathSeparator + AloneTest.classPath(libraries)));
        command.addAll(List.of(BareProducer.class.getName(), SaslBroker.TOPIC));
        EXPECTED_WRITES.forEach(write -> command.add(write.value()));

        var run = AloneTest.run(directory, command.toArray(String[]::new));
        List<SaslBroker.Write> writes = broker.takeWrites();

        run.exits(0);
        assertEquals(EXPECTED_WRITES, writes);
    }

    /** The tests' own class path would supply every library. */
    private static void copyProducer() throws IOException {
        String name = BareProducer.class.getSimpleName() + ".class";
        Path packageDirectory = Files.createDirectory(directory.resolve(BareProducer.class.getPackageName()));
        try (InputStream content = BareProducer.class.getResourceAsStream(name)) {
            Files.copy(content, packageDirectory.resolve(name));
        }
    }

    private static void addPasswordClients() throws IOException {
        String credentials = " required username=\"user\" password=\"" + PASSWORD + "\";";
        for (CompressionType compression : CompressionType.values()) {
            String jaas = SECURITY + "plain.PlainLoginModule" + credentials;
            addClient("plain-" + compression.name, "PLAIN", compression, Map.of("sasl.jaas.config", jaas));
        }

        for (String mechanism : List.of("SCRAM-SHA-256", "SCRAM-SHA-512")) {
            String jaas = SECURITY + "scram.ScramLoginModule" + credentials;
            addClient(mechanism, mechanism, CompressionType.NONE, Map.of("sasl.jaas.config", jaas));
        }
    }

    private static void addOAuthClients() throws IOException {
        String fileUrl = tokenFile.toUri().toString();
        addOAuthClient("oauth-file", fileUrl, Map.of());
        addOAuthClient(
                "oauth-client-credentials",
                provider.tokenUrl(),
                Map.of("client.credentials.client.id", "user", "client.credentials.client.secret", PASSWORD));
        addOAuthClient(
                "oauth-jwt-bearer",
                provider.tokenUrl(),
                Map.of(
                        "jwt.retriever.class",
                        SECURITY + "oauthbearer.JwtBearerJwtRetriever",
                        "assertion.private.key.file",
                        keyFile.toString()));

        // If a client's file names the provider's keys, the client verifies its own token as a broker would.
        addOAuthClient(
                "oauth-verified-token",
                fileUrl,
                Map.of(
                        "jwks.endpoint.url", provider.keysUrl(),
                        "expected.issuer", OAuthProvider.ISSUER,
                        "expected.audience", OAuthProvider.AUDIENCE));
    }

    /** The names of the OAuth settings lack their common prefix. */
    private static void addOAuthClient(String name, String tokenUrl, Map<String, String> oauthSettings)
            throws IOException {
        Map<String, String> settings = new HashMap<>();
        settings.put("sasl.jaas.config", SECURITY + "oauthbearer.OAuthBearerLoginModule required;");
        settings.put("sasl.login.callback.handler.class", SECURITY + "oauthbearer.OAuthBearerLoginCallbackHandler");
        settings.put(OAUTH + "token.endpoint.url", tokenUrl);
        oauthSettings.forEach((setting, value) -> settings.put(OAUTH + setting, value));

        addClient(name, "OAUTHBEARER", CompressionType.NONE, settings);
    }

    private static void addClient(
            String name, String mechanism, CompressionType compression, Map<String, String> settings)
            throws IOException {
        Properties properties = new Properties();
        properties.putAll(settings);
        properties.put("bootstrap.servers", broker.address());
        properties.put("security.protocol", "SASL_PLAINTEXT");
        properties.put("sasl.mechanism", mechanism);
        properties.put("compression.type", compression.name);
        properties.put("enable.idempotence", "false");

        try (Writer writer = Files.newBufferedWriter(directory.resolve(name))) {
            properties.store(writer, null);
        }
        EXPECTED_WRITES.add(new SaslBroker.Write(name, mechanism, compression.name));
    }
}
