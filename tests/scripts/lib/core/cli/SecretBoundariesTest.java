package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the boundary between a secret and the harmless text that resembles it. */
class SecretBoundariesTest {
    private static Secrets secrets(String... arguments) {
        return ProgramSecrets.in(List.of(arguments), Map.of());
    }

    @ParameterizedTest
    @CsvSource({
        "--cache.key=shop7x, eu-shop7x-orders, shop7x",
        "--cache.key=shop7x, payments, ***",
        "--password=shop7x, eu-shop7x-orders, ***",
        "--password=shop7x --cache.key=shop7x, eu-shop7x-orders, ***",
        "--cache.key=shop7x --password=shop7x, eu-shop7x-orders, ***"
    })
    void onlyAGuessStaysVisibleBecauseItIsPartOfATopicName(String arguments, String topic, String expected) {
        Secrets secrets = new Secrets();
        secrets.typedNames.add(topic);
        new ProgramSecrets(secrets).collect(List.of(arguments.split(" ", -1)), Map.of());

        assertEquals(expected, secrets.hide("shop7x"));
    }

    @Test
    void aCookieThatIsAPlainWordStaysVisible() {
        Secrets secrets = secrets("-H", "Cookie: theme=midnight; sid=abc123xyz");

        assertEquals("*** expires at midnight", secrets.hide("abc123xyz expires at midnight"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"the auth test failed", "the 'auth' test failed", "token=$TOKEN failed the test"})
    void aWellKnownPasswordStaysVisibleAsAWordOfASentence(String line) {
        assertEquals(line, secrets("--password=test").hide(line));
    }

    @Test
    void aMalformedJaasSettingIsMaskedWholeButItsPlainWordsStayVisible() {
        Secrets secrets = secrets("sasl.jaas.config=PlainLoginModule required open sesame");

        assertEquals("invalid: ***", secrets.hide("invalid: PlainLoginModule required open sesame"));
        assertEquals("PlainLoginModule is required", secrets.hide("PlainLoginModule is required"));
    }

    @ParameterizedTest
    @CsvSource({"-H, X-Tenant: ***", "--title, X-Tenant: acme"})
    void anUnknownHeaderIsSecretOnlyAfterAHeaderOption(String option, String expected) {
        assertEquals(List.of(option, expected), SecretsTest.repeated(List.of(option, "X-Tenant: acme")));
    }

    @ParameterizedTest
    @CsvSource({
        "abc1def2ghiJKLmnoPQR, ***",
        "ordersarchivebackup2024, ordersarchivebackup2024",
        "copyToS3IfItIsNotUpToDate, copyToS3IfItIsNotUpToDate"
    })
    void aLongWordIsMaskedOnlyIfItLooksRandom(String word, String expected) {
        assertEquals(expected, ProgramSecrets.mask(word));
    }

    @ParameterizedTest
    @CsvSource({"order-123456, order-1234567", "order-1234567, order-12345678", "123456789, 9123456789"})
    void anIdThatHappensToContainThePasswordStaysWhole(String password, String id) {
        assertEquals(id, secrets("--password", password).hide(id));
    }

    @ParameterizedTest
    @CsvSource({"123456789, 9123456789 123456789, 9123456789 ***", "hunter2x, 9hunter2x9, 9***9"})
    void digitsAroundAPasswordDoNotRevealIt(String password, String text, String expected) {
        assertEquals(expected, secrets("--password", password).hide(text));
    }

    @Test
    void aQuotedPasswordIsFoundWithoutItsQuotes() {
        assertEquals("rejected ***", secrets("--password", "'hunter2x'").hide("rejected hunter2x"));
    }

    @Test
    void aVeryLongTokenIsMasked() {
        String token = "a1+b2/".repeat(100);

        assertEquals("rejected ***.", secrets("--token", token).hide("rejected " + token + "."));
    }

    @Test
    void aRepeatedCommandKeepsPathsAndWellKnownWords() {
        Secrets secrets = secrets("--password=sesame", "--token=postgres", "--secret=1234");

        assertEquals(
                List.of("/opt/sesame/run", "postgres", "1234", "***"),
                ProgramSecrets.hideInArguments(secrets, List.of("/opt/sesame/run", "postgres", "1234", "sesame")));
    }

    @Test
    void aShellCommandLosesEveryCopyOfItsPassword() {
        assertEquals(
                "app --password *** && echo ***",
                ProgramSecrets.maskCommand("app --password hunter2x && echo hunter2x"));
    }

    @Test
    void aQuotedLineAlsoLosesSecretsThatWereNotCollected() {
        assertEquals(
                "*** token=***",
                ProgramSecrets.hideInQuotedLine(secrets("--password=hunter2x"), "hunter2x token=other9"));
    }

    @Test
    void shorteningAQuotedLineDoesNotRevealTheStartOfASecret() {
        String start = ". ".repeat(998);

        assertEquals(
                start + "*** ",
                ProgramSecrets.hideInQuotedLine(secrets("--password=hunter2x"), start + "hunter2x failed"));
    }

    @Test
    void jsonWithoutASecretIsUnchanged() {
        String json = "{\"message\": \"started\"}";

        assertEquals(json, secrets("--password=hunter2x").hideInJson(json));
    }
}
