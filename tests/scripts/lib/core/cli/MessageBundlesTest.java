package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultCatalog;
import scripts.lib.faults.model.NetworkFault;
import scripts.lib.faults.model.NodeFault;
import scripts.lib.steps.watchisr.Finding;
import support.Repository;
import support.TestOrder;

/** Checks that every message that the code can ask for exists in both languages, with the same placeholders. */
@Order(TestOrder.LONG)
class MessageBundlesTest {
    private static final Path SCRIPTS = Repository.ROOT.resolve("scripts");
    private static final Path REPORT_BUNDLE = SCRIPTS.resolve("lib/analysis/report/report-messages");

    private static final Pattern PLACEHOLDER = Pattern.compile("(%\\d+\\$[,.\\d]*[dfs])");
    private static final Pattern UNTRANSLATED = Pattern.compile("[^\\p{IsCyrillic}]*[A-Za-z]{3}[^\\p{IsCyrillic}]*");

    private static final String KEY = "[a-z][a-z-]*(?:\\.[a-z0-9-]+)+";
    private static final String CALL = "\\b(?:text|say|ask|note|translate|hasRemark|Note|Text\\.of)\\(\\s*";

    /** The patterns find a key in a call, in either branch of a conditional argument, and in page.html. */
    private static final List<Pattern> KEY_USES = Stream.of(
                    CALL + "[\"'](" + KEY + ")[\"']\\s*[,)]",
                    CALL + "[^;\"?,]*\\?\\s*\"(" + KEY + ")\"\\s*:",
                    CALL + "[^;\"?,]*\\?\\s*\"" + KEY + "\"\\s*:\\s*\"(" + KEY + ")\"\\s*[,)]",
                    "\\[\\[(" + KEY + ")]]")
            .map(Pattern::compile)
            .toList();

    /** The search takes seconds, and two tests need it. */
    private static final Map<Path, List<String>> KEYS_BY_FILE = new HashMap<>();

    /** Returns the path of each bundle without the language and the extension. */
    static List<Path> bundles() throws IOException {
        return files(".*\\.properties").stream()
                .map(file -> Path.of(file.toString().replaceFirst("(_ru)?\\.properties$", "")))
                .distinct()
                .toList();
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void bothLanguagesHaveTheSameKeysAndPlaceholders(Path bundle) throws IOException {
        Properties english = load(bundle, "");
        Properties russian = load(bundle, "_ru");

        assertEquals(new TreeSet<>(english.stringPropertyNames()), new TreeSet<>(russian.stringPropertyNames()));
        for (String key : english.stringPropertyNames()) {
            String translation = russian.getProperty(key);
            assertEquals(find(PLACEHOLDER, english.getProperty(key)), find(PLACEHOLDER, translation), key);
            assertFalse(UNTRANSLATED.matcher(translation).matches(), key + " isn't translated: " + translation);
        }
    }

    @Test
    void everyKeyInTheCodeIsInABundle() throws IOException {
        Set<String> keys = keysInFiles(".*\\.(java|js|html)");
        assertTrue(keys.size() > 700, "found only " + keys.size() + " keys");

        for (Path bundle : bundles()) {
            keys.removeAll(load(bundle, "").stringPropertyNames());
        }
        assertEquals(Set.of(), keys);
    }

    @Test
    void reportUsesAllOfItsMessagesAndEmbedsOnlyThoseForScripts() throws IOException {
        Set<String> keys = new TreeSet<>(load(REPORT_BUNDLE, "").stringPropertyNames());
        // The server chooses these keys. IsrScreenTest checks their texts.
        for (Finding.Sentence sentence : Finding.Sentence.values()) {
            assertTrue(keys.remove("web.finding." + sentence.key()), sentence.key());
        }

        Set<String> embedded =
                keys.stream().filter(key -> key.startsWith("web.")).collect(Collectors.toSet());
        assertEquals(new TreeSet<>(embedded), keysInFiles(".*\\.js"));

        keys.removeAll(keysInFiles(".*\\.(java|js|html)"));
        assertEquals(Set.of(), keys);
    }

    @Test
    void reportMessagesHaveOnlyStringPlaceholders() throws IOException {
        for (Object text : load(REPORT_BUNDLE, "").values()) {
            assertFalse(text.toString().replaceAll("%\\d\\$s|%%", "").contains("%"), text.toString());
        }
    }

    /** The keys of a fault's messages are composed at run time, so they can't be found in the sources. */
    @ParameterizedTest
    @ValueSource(strings = {"en", "ru"})
    void faultsHaveTheMessagesForReports(String language) {
        Messages messages = Messages.of(language);
        for (Fault fault : FaultCatalog.all()) {
            if (fault instanceof NodeFault || fault instanceof NetworkFault) {
                assertTrue(fault.text(messages, "outage", "1, 3", 2, 200).contains("1, 3"), fault.name);
                assertFalse(fault.text(messages, "summary", 2).isBlank(), fault.name);
            }
        }
    }

    private static Set<String> keysInFiles(String nameRegex) throws IOException {
        Set<String> keys = new TreeSet<>();
        for (Path file : files(nameRegex)) {
            if (!KEYS_BY_FILE.containsKey(file)) {
                String source = Files.readString(file);
                KEYS_BY_FILE.put(
                        file,
                        KEY_USES.stream()
                                .flatMap(use -> find(use, source).stream())
                                .toList());
            }
            keys.addAll(KEYS_BY_FILE.get(file));
        }
        return keys;
    }

    private static Set<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).collect(Collectors.toSet());
    }

    private static List<Path> files(String nameRegex) throws IOException {
        try (Stream<Path> files = Files.walk(SCRIPTS)) {
            return files.filter(file -> file.getFileName().toString().matches(nameRegex))
                    .sorted()
                    .toList();
        }
    }

    private static Properties load(Path bundle, String languageSuffix) throws IOException {
        Properties messages = new Properties();
        try (Reader in = Files.newBufferedReader(Path.of(bundle + languageSuffix + ".properties"))) {
            messages.load(in);
        }
        return messages;
    }
}
