package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "DB_PASSWORD=hunter2 app",
                "PGPASSWORD='hunter2' psql -At",
                "app --db.password=hunter2 --port 1",
                "app --api-key hunter2 --port 1",
                "java -Dspring.datasource.password=\"hunter2\" -jar app.jar",
                "SECRET_KEY_BASE=hunter2 app",
                "MYSQL_PWD=hunter2 app",
                "DBPASS=hunter2 app --dbPass=hunter2 --passwordValue=hunter2 STRIPE_KEY=hunter2",
                "app 'required password = \"hunter2\";' \"{'password': 'hunter2'}\" 'password: hunter2'",
                "app shop:hunter2@tcp(db:3306)/shop jdbc:oracle:thin:shop/hunter2@db",
                "sqlcmd -S db -P hunter2",
                "app postgres://shop:hunter2@localhost:5432/shop",
                "app 'jdbc:postgresql://localhost/shop?user=shop&password=hunter2&ssl=false'",
                "app 'Server=db;Pwd=hunter2;Database=shop'",
                "app '{\"clientSecret\": \"hunter2\"}'",
                "mysql -h db -phunter2 -e 'SELECT id FROM orders'",
                "redis-cli -a hunter2 --no-auth-warning keys '*'",
                "curl -s -u elastic:hunter2 localhost:9200",
                "curl -H 'Authorization: Bearer hunter2' localhost",
                "curl -H 'Authorization: ApiKey hunter2' -H \"Proxy-Authorization: Splunk hunter2\" localhost",
                "curl -H 'Authorization: hunter2' -H 'Accept: text/plain' localhost | jq .",
                "curl -sH \"X-Custom: hunter2\">out && curl -u hunter2: localhost",
                "SLACK_WEBHOOK=hunter2 app",
                "curl -H 'X-Never-Heard-Of: hunter2' -H X-Other:hunter2 localhost",
                "wget --header='Ocp-Apim-Subscription-Key: hunter2' localhost",
                "http localhost 'Authorization:ApiKey hunter2' Cookie:hunter2",
                "curl -sb hunter2 --cookie hunter2 --oauth2-bearer hunter2 'localhost/?key=hunter2&sig=hunter2'",
                "app '{\"Authorization\": \"hunter2\"}' https://hunter2@sentry.example/1",
                "psql -c \"create user shop password 'hunter2'\" -c \"ALTER ROLE shop WITH PASSWORD E'hunter2'\"",
                "psql -c 'create user shop password '\\''hunter2'\\''' -c 'alter user shop password $$hunter2$$'",
                "mariadb -e \"CREATE USER a IDENTIFIED BY 'hunter2'; SET PASSWORD = PASSWORD('hunter2')\"",
                "redis-server --requirepass hunter2 --masterauth hunter2",
                "redis-cli config set requirepass hunter2",
                "java -Dstripe.key=hunter2 -jar app.jar --license-key hunter2 --signingKey=hunter2"
            })
    void masksOnlyTheSecret(String line) {
        String masked = line.replace("hunter2", "***");

        assertEquals(masked, Secrets.mask(line));
        assertEquals(masked, Secrets.mask(masked));
        assertEquals(List.of("--", masked), Secrets.mask(List.of("--", line)));
        assertEquals("denied: ***", Secrets.in(List.of("--", line), Map.of()).hide("denied: hunter2"));

        String common = line.replace("hunter2", "guest");
        assertEquals(masked, Secrets.in(List.of("--", common), Map.of()).hideInOwnText(common));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "app --password-file /run/db --token-url=http://localhost:1/t --bypass=1 --token-topic orders"
                        + " max_tokens=5",
                "PGPASSWORD=$PASSWORD psql -p 5432",
                "curl -H \"Authorization: ApiKey $ES\" -H 'Content-Type: application/json' -H 'Idempotency-Key: {id}'",
                "app --input-key order-{id} --property print.key=true --key-serializer Text '{\"orderKey\": \"abcd\"}'",
                "docker -H 'tcp://localhost:2375' run app:0a1b2c3d4e5f6a7b8c9d0e1f0a1b2c3d4e5f6a7b"
                        + " shop.Order2Application",
                "curl -H 'Authorization: Bearer '\"$TOKEN\" localhost",
                "java -cp /cache/0a1b2c3d4e5f6a7b8c9d0e1f/app.jar SpringBoot3OutboxWithPostgres15",
                "kcat -K: -X message.timeout.ms=1 http://localhost:80/a@b"
            })
    void leavesOtherTextAlone(String line) {
        assertEquals(line, Secrets.mask(line));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "curl -H 'Cookie: theme=dark; session=hunter2' localhost",
                "curl -H \"Authorization: AWS4-HMAC-SHA256 Credential=a/b, Signature=hunter2\" localhost",
                "curl -H 'Authorization: Digest username=\"shop\", response=\"hunter2\"' localhost",
                "curl -H \"Authorization: Digest username=\\\"shop\\\", response=\\\"hunter2\\\"\" localhost",
                "curl -H 'X-Unknown: Custom hunter2' localhost"
            })
    void masksEveryPartOfAHeader(String line) {
        assertFalse(Secrets.mask(line).contains("hunter2"), Secrets.mask(line));
        assertEquals(Secrets.mask(line), Secrets.mask(Secrets.mask(line)));
        assertEquals("got ***", Secrets.in(List.of("--setup", line), Map.of()).hide("got hunter2"));
    }

    @Test
    void aRandomValueIsSecretUnderAnyName() {
        String token = "live_51Hq8ZxT3vB9mK2pL7wRa4Yc";

        assertEquals("app --stripe *** ACCOUNT=***", Secrets.mask("app --stripe " + token + " ACCOUNT=" + token));
        assertEquals("got ***", Secrets.in(List.of(), Map.of("STRIPE", token)).hide("got " + token));
    }

    @Test
    void aGuessIsMaskedOnlyInItsPlaceIfItIsAPlainWord() {
        String command = "curl -H 'X-Tenant: orders' -H \"X-User: $USER\" localhost/orders";
        Secrets secrets = Secrets.in(
                List.of("--setup", command, "--", "app", "--redis-key", "orders"),
                Map.of(
                        "USER",
                        "shop",
                        "DB_SECRET",
                        "host=localhost password=hunter2",
                        "GIT_SHA",
                        "0a1b2c3d4e5f6a7b8c9d"));

        String harmless = "shop reads orders on localhost from app-0a1b2c3d4e5f6a7b8c9d.jar";
        assertEquals(harmless + " ***", secrets.hide(harmless + " hunter2"));
    }

    @Test
    void aLongTokenIsMaskedInAHeaderAndOnItsOwn() {
        String token = "eyJ" + "a".repeat(50_000) + ".payload.signed";

        assertEquals(
                "JWT=*** curl -H \"Authorization: Bearer ***\"",
                Secrets.mask("JWT=" + token + " curl -H \"Authorization: Bearer " + token + "\""));
    }

    @Test
    void anOptionOfAKnownProgramIsSecretInSeparateArguments() {
        List<String> arguments = List.of("--", "redis-cli", "-a", "hunter2");

        assertEquals(
                List.of("--", "redis-cli", "-a", "***"),
                Secrets.in(arguments, Map.of()).hide(arguments));
    }

    @Test
    void aVariableInThePlaceOfASecretIsSecret() {
        List<String> arguments = List.of("--setup", "curl -H \"Authorization: ApiKey $ES\" localhost");
        Secrets secrets = Secrets.in(arguments, Map.of("ES", "hunter2"));

        assertEquals(arguments, secrets.hide(arguments));
        assertEquals("got ***", secrets.hide("got hunter2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\\n"})
    void eachLineOfAPrivateKeyIsMasked(String lineBreak, @TempDir Path directory) throws Exception {
        List<String> lines = List.of("-----BEGIN PRIVATE KEY-----", "first", "second", "-----END PRIVATE KEY-----");
        Path log = Files.write(directory.resolve("log"), lines);

        Secrets.in(List.of(), Map.of("IDENTITY", String.join(lineBreak, lines))).hideIn(log);

        assertEquals(List.of(lines.get(0), "***", "***", lines.get(3)), Files.readAllLines(log));
    }

    @Test
    void anArgumentIsSecretUpToItsEnd() {
        List<String> arguments = List.of("--", "DB_PASS=a b;c&d", "app", "--password", "e f g", "--port", "1");

        assertEquals(List.of("--", "DB_PASS=***", "app", "--password", "***", "--port", "1"), Secrets.mask(arguments));
        assertEquals("*** ***", Secrets.in(arguments, Map.of()).hide("a b;c&d e f g"));
    }

    @Test
    void aLogLosesOnlyItsSecrets(@TempDir Path directory) throws Exception {
        Path log = Files.writeString(directory.resolve("log"), "in /home\r\n\u00ff hunter2\nend", ISO_8859_1);

        Secrets.in(List.of(), Map.of("PGPASSWORD", "hunter2", "PWD", "/home")).hideIn(log);

        assertEquals("in /home\r\n\u00ff ***\nend", Files.readString(log, ISO_8859_1));
    }

    @Test
    void anInheritedSecretIsMaskedInAnyArgumentButASettingIsNot() {
        Secrets secrets = Secrets.in(List.of(), Map.of("DB_PASSWORD", "hunter2", "USE_AUTH", "true"));

        assertEquals(List.of("app", "***", "true"), secrets.hide(List.of("app", "hunter2", "true")));
    }

    @Test
    void aPasswordIsMaskedWithAndWithoutPercentEncoding() {
        Secrets secrets = Secrets.in(List.of("redis://:a%40b%2F1@cache", "DB_PASSWORD=100%/c"), Map.of());

        assertEquals("*** and ***", secrets.hide("a@b/1 and 100%25%2Fc"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"X-Token:", "api-key:", "Cookie: session=", "Authorization: ApiKey ", "X-Functions-Key: "})
    void masksTheWholeValueOfASensitiveHeader(String start) {
        List<String> arguments = List.of("--input-header", start + "abcdef123456", "--input-header", "type:created");

        assertFalse(Secrets.mask(arguments).toString().contains("abcdef"));
        assertEquals("type:created", Secrets.mask(arguments).get(3));
        assertEquals("got ***", Secrets.in(arguments, Map.of()).hide("got abcdef123456"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{Authorization=[Bearer canary]}",
                "map[Authorization:[Basic canary] X-Token:[canary]]",
                "{\"Authorization\":[\"Bearer canary\"]}",
                "{ authorization: [ 'Bearer canary' ] }",
                "{b'authorization': b'Bearer canary'}",
                "{\"Authorization\":[]string{\"Bearer canary\"}}",
                "token=Optional[Bearer canary]",
                "Cookie=[a=b; session=canary]",
                "Cookie: a=b; session=canary",
                "Authorization: Digest username=\"shop\", response=\"canary\"",
                "('Authorization', 'Bearer canary123')",
                "{Authorization=[Bearer canary"
            })
    void aLoggedValueIsMaskedUpToItsEnd(String line) {
        assertFalse(Secrets.mask(line).contains("canary"), Secrets.mask(line));
    }

    @Test
    void anOrdinaryWordIsNotMaskedInsideALongerWord() {
        Secrets secrets = Secrets.in(List.of(), Map.of("DB_PASSWORD", "late"));

        assertEquals("latest plate: *** -p*** \033[1m***", secrets.hide("latest plate: late -plate \033[1mlate"));
    }

    @Test
    void aPlainWordIsMaskedInAnUnknownPlaceUnlessItIsInAPath() {
        Secrets secrets = Secrets.in(List.of(), Map.of("DB_PASSWORD", "sunflower"));

        assertEquals(
                List.of("-W", "***", "shop/***@db", "target/sunflower.jar"),
                secrets.hide(List.of("-W", "sunflower", "shop/sunflower@db", "target/sunflower.jar")));
    }

    @Test
    void aKnownPasswordStaysMaskedIfAHeaderAndATopicAlsoContainIt() {
        Secrets secrets = Secrets.in(List.of("--", "app --password=hunter2"), Map.of());
        secrets.addArguments(List.of("--", "curl -H 'X-Custom: hunter2' localhost"));
        secrets.keepVisible(List.of("orders-hunter2"));

        assertEquals("denied: ***", secrets.hide("denied: hunter2"));
    }

    @Test
    void aPasswordIsMaskedIfTheProgramRemovesItsQuotes() {
        Secrets secrets = Secrets.in(List.of(), Map.of("DB_PASSWORD", "' hunter2 '"));

        assertEquals("denied: (***)", secrets.hide("denied: (hunter2)"));
    }
}
