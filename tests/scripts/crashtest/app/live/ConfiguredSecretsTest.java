package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Secrets;

/** A '~' stands for a line break. */
class ConfiguredSecretsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        application.properties | spring.datasource.password=Zq7-vK2m~spring.datasource.username=shopkeeper
        application.properties | db.password=${UNSET_IN_THIS_TEST:Zq7-vK2m}
        application.properties | db.url=postgres://shopkeeper:Zq7-vK2m@localhost/shop
        application.properties | sasl.jaas.config=a.PlainLoginModule required password="Zq7-vK2m";
        application-prod.properties | ssl.key-store-password=Zq7\\u002dvK2m
        application.yaml | users:~  - name: shopkeeper~    password: 'Zq7-vK2m'
        config.json | {"db": {"user": "shopkeeper", "apiKey": "Zq7-vK2m"}}
        application.properties | db.password=${PATH:Zq7-vK2m}
        jaas.conf | Client {~a.PlainLoginModule required username="shopkeeper" password="Zq7-vK2m";~};
        application.yaml | a: !ENV X~password: Zq7-vK2m
        config.ini | [db]~password = Zq7-vK2m
        shop.env | DB_PASSWORD="Zq7-vK2m"
        """)
    void aPasswordInAConfigurationFileIsMasked(String name, String text) throws Exception {
        Path file = Files.writeString(directory.resolve(name), text.replace('~', '\n'));
        Secrets secrets = new Secrets();

        new Launcher(List.of("true", file.toString())).collectSecrets(secrets);

        assertEquals("shopkeeper tried ***", secrets.hide("shopkeeper tried Zq7-vK2m"));
    }
}
