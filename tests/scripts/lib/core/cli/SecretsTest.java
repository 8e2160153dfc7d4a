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
    static List<String> repeated(List<String> arguments) {
        return ProgramSecrets.hideInArguments(ProgramSecrets.in(arguments, Map.of()), arguments);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DB_PASSWORD=hunt3r2 app",
                "PGPASSWORD='hunt3r2' psql -At",
                "app --db.password=hunt3r2 --port 1",
                "app --api-key hunt3r2 --port 1",
                "java -Dspring.datasource.password=\"hunt3r2\" -jar app.jar",
                "SECRET_KEY_BASE=hunt3r2 app",
                "MYSQL_PWD=hunt3r2 app",
                "DBPASS=hunt3r2 app --dbPass=hunt3r2 --passwordValue=hunt3r2 STRIPE_KEY=hunt3r2",
                "app 'required password = \"hunt3r2\";' \"{'password': 'hunt3r2'}\" 'password: hunt3r2'",
                "app shop:hunt3r2@tcp(db:3306)/shop jdbc:oracle:thin:shop/hunt3r2@db",
                "sqlcmd -S db -P hunt3r2",
                "app postgres://shop:hunt3r2@localhost:5432/shop",
                "app 'jdbc:postgresql://localhost/shop?user=shop&password=hunt3r2&ssl=false'",
                "app 'Server=db;Pwd=hunt3r2;Database=shop'",
                "app '{\"clientSecret\": \"hunt3r2\"}'",
                "mysql -h db -phunt3r2 -e 'SELECT id FROM orders'",
                "redis-cli -a hunt3r2 --no-auth-warning keys '*'",
                "curl -s -u elastic:hunt3r2 localhost:9200",
                "curl -H 'Authorization: Bearer hunt3r2' localhost",
                "curl -H 'Authorization: ApiKey hunt3r2' -H \"Proxy-Authorization: Splunk hunt3r2\" localhost",
                "curl -H 'Authorization: hunt3r2' -H 'Accept: text/plain' localhost | jq .",
                "curl -sH \"X-Custom: hunt3r2\">out && curl -u hunt3r2: localhost",
                "SLACK_WEBHOOK=hunt3r2 app",
                "curl -H 'X-Never-Heard-Of: hunt3r2' -H X-Other:hunt3r2 localhost",
                "wget --header='Ocp-Apim-Subscription-Key: hunt3r2' localhost",
                "http localhost 'Authorization:ApiKey hunt3r2' Cookie:hunt3r2",
                "curl -sb hunt3r2 --cookie hunt3r2 --oauth2-bearer hunt3r2 'localhost/?key=hunt3r2&sig=hunt3r2'",
                "app '{\"Authorization\": \"hunt3r2\"}' https://hunt3r2@sentry.example/1",
                "psql -c \"create user shop password 'hunt3r2'\" -c \"ALTER ROLE shop WITH PASSWORD E'hunt3r2'\"",
                "psql -c 'create user shop password '\\''hunt3r2'\\''' -c 'alter user shop password $$hunt3r2$$'",
                "mariadb -e \"CREATE USER a IDENTIFIED BY 'hunt3r2'; SET PASSWORD = PASSWORD('hunt3r2')\"",
                "redis-server --requirepass hunt3r2 --masterauth hunt3r2",
                "redis-cli config set requirepass hunt3r2",
                "java -Dstripe.key=hunt3r2 -jar app.jar --license-key hunt3r2 --signingKey=hunt3r2"
            })
    void masksOnlyTheSecret(String line) {
        String masked = line.replace("hunt3r2", "***");

        assertEquals(masked, ProgramSecrets.mask(line));
        assertEquals(masked, ProgramSecrets.mask(masked));
        assertEquals(List.of("--", masked), repeated(List.of("--", line)));
        assertEquals(
                "denied: ***", ProgramSecrets.in(List.of("--", line), Map.of()).hide("denied: hunt3r2"));

        String common = line.replace("hunt3r2", "guest");
        assertEquals(masked, ProgramSecrets.in(List.of("--", common), Map.of()).hideInOwnText(common));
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
        assertEquals(line, ProgramSecrets.mask(line));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "curl -H 'Cookie: theme=dark; session=hunt3r2' localhost",
                "curl -H \"Authorization: AWS4-HMAC-SHA256 Credential=a/b, Signature=hunt3r2\" localhost",
                "curl -H 'Authorization: Digest username=\"shop\", response=\"hunt3r2\"' localhost",
                "curl -H \"Authorization: Digest username=\\\"shop\\\", response=\\\"hunt3r2\\\"\" localhost",
                "curl -H 'X-Unknown: Custom hunt3r2' localhost"
            })
    void masksEveryPartOfAHeader(String line) {
        assertFalse(ProgramSecrets.mask(line).contains("hunt3r2"), ProgramSecrets.mask(line));
        assertEquals(ProgramSecrets.mask(line), ProgramSecrets.mask(ProgramSecrets.mask(line)));
        assertEquals(
                "got ***", ProgramSecrets.in(List.of("--setup", line), Map.of()).hide("got hunt3r2"));
    }

    @Test
    void aRandomValueIsSecretUnderAnyName() {
        String token = "live_51Hq8ZxT3vB9mK2pL7wRa4Yc";

        assertEquals(
                "app --stripe *** ACCOUNT=***", ProgramSecrets.mask("app --stripe " + token + " ACCOUNT=" + token));
        assertEquals(
                "got ***", ProgramSecrets.in(List.of(), Map.of("STRIPE", token)).hide("got " + token));
    }

    @Test
    void aGuessIsMaskedOnlyInItsPlaceIfItIsAPlainWord() {
        String command = "curl -H 'X-Tenant: orders' -H \"X-User: $USER\" localhost/orders";
        Secrets secrets = ProgramSecrets.in(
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
                ProgramSecrets.mask("JWT=" + token + " curl -H \"Authorization: Bearer " + token + "\""));
    }

    @Test
    void anOptionOfAKnownProgramIsSecretInSeparateArguments() {
        List<String> arguments = List.of("--", "redis-cli", "-a", "hunter2");

        assertEquals(
                List.of("--", "redis-cli", "-a", "***"),
                ProgramSecrets.hideInArguments(ProgramSecrets.in(arguments, Map.of()), arguments));
    }

    @Test
    void aVariableInThePlaceOfASecretIsSecret() {
        List<String> arguments = List.of("--setup", "curl -H \"Authorization: ApiKey $ES\" localhost");
        Secrets secrets = ProgramSecrets.in(arguments, Map.of("ES", "hunter2"));

        assertEquals(arguments, ProgramSecrets.hideInArguments(secrets, arguments));
        assertEquals("got ***", secrets.hide("got hunter2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\\n"})
    void eachLineOfAPrivateKeyIsMasked(String lineBreak, @TempDir Path directory) throws Exception {
        List<String> lines = List.of("-----BEGIN PRIVATE KEY-----", "first", "second", "-----END PRIVATE KEY-----");
        Path log = Files.write(directory.resolve("log"), lines);

        MaskedLogsTest.mask(ProgramSecrets.in(List.of(), Map.of("IDENTITY", String.join(lineBreak, lines))), log);

        assertEquals(List.of(lines.get(0), "***", "***", lines.get(3)), Files.readAllLines(log));
    }

    @Test
    void anArgumentIsSecretUpToItsEnd() {
        List<String> arguments = List.of("--", "DB_PASS=a b;c&d", "app", "--password", "e f g", "--port", "1");

        assertEquals(List.of("--", "DB_PASS=***", "app", "--password", "***", "--port", "1"), repeated(arguments));
        assertEquals("*** ***", ProgramSecrets.in(arguments, Map.of()).hide("a b;c&d e f g"));
    }

    @Test
    void aLogLosesOnlyItsSecrets(@TempDir Path directory) throws Exception {
        Path log = Files.writeString(directory.resolve("log"), "in /home\r\n\u00ff hunter2\nend", ISO_8859_1);

        MaskedLogsTest.mask(ProgramSecrets.in(List.of(), Map.of("PGPASSWORD", "hunter2", "PWD", "/home")), log);

        assertEquals("in /home\r\n\u00ff ***\nend", Files.readString(log, ISO_8859_1));
    }

    @Test
    void anInheritedSecretIsMaskedInAnyArgumentButASettingIsNot() {
        Secrets secrets = ProgramSecrets.in(List.of(), Map.of("DB_PASSWORD", "hunter2", "USE_AUTH", "true"));

        assertEquals(
                List.of("app", "***", "true"),
                ProgramSecrets.hideInArguments(secrets, List.of("app", "hunter2", "true")));
    }

    @Test
    void aPasswordIsMaskedWithAndWithoutPercentEncoding() {
        Secrets secrets = ProgramSecrets.in(List.of("redis://:a%40b%2F1@cache", "DB_PASSWORD=100%/c"), Map.of());

        assertEquals("*** and ***", secrets.hide("a@b/1 and 100%25%2Fc"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"X-Token:", "api-key:", "Cookie: session=", "Authorization: ApiKey ", "X-Functions-Key: "})
    void masksTheWholeValueOfASensitiveHeader(String start) {
        List<String> arguments = List.of("--input-header", start + "abcdef123456", "--input-header", "type:created");

        assertFalse(repeated(arguments).toString().contains("abcdef"));
        assertEquals("type:created", repeated(arguments).get(3));
        assertEquals("got ***", ProgramSecrets.in(arguments, Map.of()).hide("got abcdef123456"));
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
        assertFalse(ProgramSecrets.mask(line).contains("canary"), ProgramSecrets.mask(line));
    }

    @Test
    void anOrdinaryWordIsNotMaskedInsideALongerWord() {
        Secrets secrets = ProgramSecrets.in(List.of(), Map.of("DB_PASSWORD", "late"));

        assertEquals("latest plate: *** -p*** \033[1m***", secrets.hide("latest plate: late -plate \033[1mlate"));
    }

    @Test
    void aPlainWordIsMaskedInAnUnknownPlaceUnlessItIsInAPath() {
        Secrets secrets = ProgramSecrets.in(List.of(), Map.of("DB_PASSWORD", "sunflower"));

        assertEquals(
                List.of("-W", "***", "shop/***@db", "target/sunflower.jar"),
                ProgramSecrets.hideInArguments(
                        secrets, List.of("-W", "sunflower", "shop/sunflower@db", "target/sunflower.jar")));
    }

    @Test
    void aKnownPasswordStaysMaskedIfAHeaderAndATopicAlsoContainIt() {
        Secrets secrets = ProgramSecrets.in(List.of("--", "app --password=hunter2"), Map.of());
        new ProgramSecrets(secrets).collect(List.of("--", "curl -H 'X-Custom: hunter2' localhost"), Map.of());
        secrets.typedNames.addAll(List.of("orders-hunter2"));

        assertEquals("denied: ***", secrets.hide("denied: hunter2"));
    }

    @Test
    void aPasswordIsMaskedIfTheProgramRemovesItsQuotes() {
        Secrets secrets = ProgramSecrets.in(List.of(), Map.of("DB_PASSWORD", "' hunter2 '"));

        assertEquals("denied: (***)", secrets.hide("denied: (hunter2)"));
    }
}
