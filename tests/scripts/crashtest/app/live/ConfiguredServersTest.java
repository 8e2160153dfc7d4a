package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.app.config.ActiveSettings;
import scripts.crashtest.calls.ServerAddress;

/** Nothing here looks a name up or connects to it. A '~' stands for a line break, and port 0 for an unknown port. */
class ConfiguredServersTest {
    @TempDir
    Path directory;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        Files.writeString(directory.resolve(name), text.replace('~', '\n'));
    }

    private Map<ServerAddress, String> find(String command, Map<String, String> environment) {
        AppConfiguration files = new AppConfiguration(directory, List.of(command), environment);
        var imposed = new AppEnvironment(files).variables("", Optional.empty(), Path.of(""), false);
        return ConfiguredServers.in(new ActiveSettings(
                files.settings, files.scripts, files.frameworkProfiles(), command, environment, imposed.keySet()));
    }

    private String servers(String command, Map<String, String> environment) {
        return find(command, environment).keySet().stream()
                .map(ServerAddress::toString)
                .sorted()
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        application.properties | spring.datasource.url=jdbc:postgresql://far/shop?x=a:1        | far:5432
        application.properties | spring.r2dbc.url=r2dbc:pool:mysql://shop:1234@far:3307/shop  | far:3307
        application.properties | db.url=jdbc:oracle:thin:@far:1521:shop                       | far:1521
        application.properties | spring.data.redis.host=far                                   | far:6379
        application.properties | spring.data.redis.host=far~spring.data.redis.port=6380       | far:6380
        application.properties | mail.host=far                                                | far:0
        application.properties | billing.base-url=https://far.example/v2                              | far.example:443
        application.properties | host=far~db.url=redis://${host}:${port:7000}                 | far:0 far:7000
        application.properties | audit.bootstrap-servers=far:9092                             | far:9092
        application.properties | support.datasource=mongodb://one:1,two:2/shop                | one:1 two:2
        application.yaml | cassandra:~  contact-points: [one:9042, two:9042]            | one:9042 two:9042
        application.yaml | sinks:~  - host: far~    port: 81                            | far:81
        config.json | {"db": {"host": "far", "port": 5433}}                        | far:5433
        config.toml | [db]~host = "far" # The main one~port = 5433                 | far:5433
        .env | export DSN='dbname=shop host=far port=5433'                  | far:5433
        app.py | with socket.create_connection(("far", 6379)) as db:          | far:6379
        app.py | db = connect(("192.0.2.1", 7000))                            | 192.0.2.1:7000
        app.py | urlopen("http://far.example:8080/charge")                            | far.example:8080
        app.py | url = os.environ.get("DB_URL", "postgres://far/shop")        | far:5432
        app.py | requests.post("https://far.example/charge") | far.example:443
        app.py | run(os.environ["KAFKA_BOOTSTRAP"], "postgres://far/shop") | far:5432
        .env | MYSQL_DSN=shop:secret@tcp(far:3306)/shop | far:3306
        .env | DSN='dbname=shop host=far'~METRICS_DB_HOST=one | far:0 one:0
        config.toml | hosts = ["one:9042", "two:9042"] | one:9042 two:9042
        config.yaml | a: !ENV X~one: jdbc:clickhouse://one/x~two: nats://two:4222 | one:0 two:4222
        config.yaml | base: &base {host: one}~db: {<<: *base, host: two} | one:0 two:0
        application.properties | order-management.url=http://far.example | far.example:80
        run.sh | java -Dspring.datasource.url=redis://far -jar app.jar | far:6379
        run.sh | export DB=${DB:-redis://far} | far:6379
        run.sh | export API_URL=https://far.example/v1                                | far.example:443
        """)
    void aServerThatWouldGetRecordsIsFound(String file, String text, String expected) throws IOException {
        write(file, text);

        assertEquals(expected, servers("app " + file, Map.of()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        application.properties | management.otlp.tracing.endpoint=http://far.example:4318/v1/traces
        application.properties | management.elastic.metrics.export.host=http://far.example:9200
        application.properties | sentry.dsn=https://abc@far.example/1
        application.properties | springdoc.info.license.url=https://far.example/license
        application.properties | app.errors.url=https://far.example/docs/errors
        application.properties | app.banner=https://far.example/
        application.properties | # spring.datasource.url=jdbc:postgresql://far/shop
        application.properties | billing.url=http://far.example~billing.enabled=false
        application.properties | spring.kafka.consumer.bootstrap-servers=far:9092
        application.properties | bootstrap.servers=far:9092
        application.properties | a=b~#---~spring.config.activate.on-profile=cloud~db.url=redis://far
        application.properties | %dev.quarkus.datasource.jdbc.url=jdbc:postgresql://far/shop
        application-prod.properties | spring.datasource.url=jdbc:postgresql://far/shop
        application.yaml | a: b~---~spring.config.activate.on-profile: prod~db.url: redis://far
        application.yaml | production:~  host: far
        application.yaml | job.cron: "12:30"~server.port: 8080~max.servers: 3
        app.py | # See redis://far:6379~x = 1  # or ("far", 6379)
        app.py | '''Use it with~"redis://far:6379".'''
        app.py | OTLPSpanExporter(endpoint="http://far.example:4318")
        app.py | print("See https://far.example:8443/faq")~limits = ("orders", 100)
        app.py | PROD_URL = "postgres://far/shop"
        app.py | Consumer({**servers, "group.id": "a"}, servers, "linger.ms")
        app.py | sentry_sdk.init(~  debug=True,~  dsn="https://far.example/1",~)
        app.py | url = os.environ.get(~  "KAFKA_BOOTSTRAP",~  "redis://far",~)
        application.properties | collector.endpoint=http://far.example:4317~app.logo-url=https://far.example/a
        application.properties | billing.api.url=http://far.example~billing.enabled=false
        config.json | [{"url": "https://far.example"}]
        app.py | servers = "far:9092"
        """)
    void anAddressThatGetsNoRecordsIsIgnored(String file, String text) throws IOException {
        write(file, text);

        assertEquals("", servers("app app.py", Map.of()));
    }

    @Test
    void onlyTheActiveProfileCounts() throws IOException {
        write("application.properties", "db.url=redis://base~spring.profiles.group.live=eu");
        write("application-eu.properties", "db.url=redis://eu");
        write("application-local.yaml", "db.url: redis://localhost");

        assertEquals("base:6379", servers("app", Map.of()));
        assertEquals(
                List.of("db.url in " + directory.resolve("application-eu.properties") + ", for the active profile eu"),
                List.copyOf(find("app --spring.profiles.active=eu", Map.of()).values()));
        assertEquals("eu:6379", servers("app", Map.of("SPRING_PROFILES_ACTIVE", "live")));
        assertEquals("localhost:6379", servers("app --spring.profiles.active=eu,local", Map.of("APP_ENV", "eu")));
        assertEquals("eu:6379", servers("mvn -Dspring-boot.run.profiles=local,eu", Map.of()));
        assertEquals("eu:6379", servers("app", Map.of("JAVA_TOOL_OPTIONS", "-Dspring.profiles.active=eu")));
    }

    @Test
    void quarkusUsesItsProductionProfileByDefault() throws IOException {
        write("application.properties", "%prod.db.url=redis://far~db.url=redis://localhost");

        assertEquals("far:6379", servers("app", Map.of()));
        assertEquals("localhost:6379", servers("mvn quarkus:dev", Map.of()));
    }

    @Test
    void anOverriddenAddressIsIgnored() throws IOException {
        write("application.properties", "spring.datasource.url=jdbc:postgresql://${DB_HOST:far}/shop");
        write("app.py", "url = os.environ.get('DB_HOST', 'redis://far')");

        assertEquals("", servers("DB_HOST={db.host} app.py", Map.of()));
        assertEquals("", servers("app --spring.datasource.url=jdbc:postgresql://{db}/shop", Map.of()));
        assertEquals("", servers("gradle bootRun --args=--spring.datasource.url=redis://{db}", Map.of()));
        assertEquals("", servers("docker run --env=DB_HOST={db.host} shop", Map.of()));
        assertEquals("near:6379", servers("app", Map.of("SPRING_DATASOURCE_URL", "redis://near")));
    }

    @Test
    void anInheritedVariableCountsIfItIsADatabaseOrIfTheProgramReadsIt() throws IOException {
        Map<String, String> environment = Map.of(
                "DATABASE_URL", "postgres://shop:secret@one/shop",
                "PGHOST", "two",
                "BILLING_URL", "http://three.example",
                "GITHUB_API_URL", "https://four.example",
                "OTEL_EXPORTER_OTLP_ENDPOINT", "http://five.example:4317");
        assertEquals("one:5432 two:5432", servers("app.py", environment));

        write("app.py", "post(os.environ['BILLING_URL'], os.environ['OTEL_EXPORTER_OTLP_ENDPOINT'])");
        assertEquals("one:5432 three.example:80 two:5432", servers("app.py", environment));
        assertEquals("three.example:80", servers("DATABASE_URL= PGPORT={db.port} app.py", environment));
    }

    @Test
    void aScriptsOwnFileAndTheArgumentsAreRead() throws IOException {
        write("shop/app.py", "main()");
        write("shop/config.yaml", "db:~  url: redis://one");

        assertEquals(
                Map.of(
                        new ServerAddress("one", 6379),
                        "db.url in " + directory.resolve("shop/config.yaml"),
                        new ServerAddress("two", 0),
                        "cache-host in the command"),
                find("python3 shop/app.py --cache-host two", Map.of()));
    }
}
