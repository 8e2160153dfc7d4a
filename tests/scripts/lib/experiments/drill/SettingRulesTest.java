package scripts.lib.experiments.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import scripts.lib.experiments.drill.ShippedFile.Kind;
import support.Repository;

class SettingRulesTest {
    private static final Path GOLDEN = Repository.ROOT.resolve("tests/golden/settings/shipped.txt");

    /** A new Kafka version fails this test with the settings that it adds. Decide each, and then use GOLDEN=write. */
    @Test
    void everySettingOfKafkaHasItsRecordedTreatment() throws IOException {
        StringBuilder text = new StringBuilder();
        for (Kind kind : Kind.values()) {
            Map<String, TreeSet<String>> namesByRule = new TreeMap<>();
            kind.keys().forEach((name, key) -> {
                SettingRules.Rule rule = SettingRules.of(key);
                String heading = (kind + ", " + rule.treatment())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', ' ');
                namesByRule
                        .computeIfAbsent((heading + ": " + rule.detail()).strip(), _ -> new TreeSet<>())
                        .add(name);
            });
            namesByRule.forEach((heading, names) -> text.append(heading + "\n  " + String.join("\n  ", names) + "\n"));
        }

        if ("write".equals(System.getenv("GOLDEN"))) {
            Files.createDirectories(GOLDEN.getParent());
            Files.writeString(GOLDEN, text);
        }
        assertEquals(Files.readString(GOLDEN), text.toString());
    }
}
