package scripts.lib.experiments.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.io.ByteArrayInputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.*;
import java.util.regex.*;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.*;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Lab;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.analysis.outage.OutageTable;
import scripts.lib.cluster.probe.ProbeAnswer;
import scripts.lib.cluster.probe.ProbeDetail;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Plurals;
import scripts.lib.core.events.EventReader;
import scripts.lib.experiments.engine.ProbeMeaning;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.FaultCatalog;
import scripts.lib.teaching.mystery.MysteryFault;
import support.PlantedRun;
import support.Repository;
import support.TestCluster;

/** Checks that each of the lab's texts is used, well-formed and translated. */
class LabMessagesTest {
    private static final Pattern PLACE = Pattern.compile("%(?:\\d+\\$[,.\\d]*[dfs]|%)");
    private static final Pattern PLURAL = Pattern.compile("\\{([1-9])\\|([^{}]*)}");
    private static final Messages EN = LabRun.messages("en");
    private static final Messages RU = LabRun.messages("ru");
    private static final Pattern CYRILLIC = Pattern.compile("\\p{IsCyrillic}");
    private static final long SAMPLE_COUNT = 1234;

    private static Map<String, String> catalogue(String language) throws Exception {
        Properties texts = new Properties() {
            @Override
            public synchronized Object put(Object key, Object value) {
                assertFalse(containsKey(key), key + " is there twice");
                return super.put(key, value);
            }
        };
        for (String bundle : List.of(
                "experiments/lab/lab-messages",
                "experiments/drill/drill-messages",
                "experiments/engine/engine-messages",
                "faults/model/fault-messages",
                "cluster/runtime/experiment-messages",
                "analysis/outage/outage-messages",
                "cluster/logs/log-messages",
                "checks/delivery/delivery-messages",
                "checks/transactions/transaction-messages",
                "teaching/mystery/mystery-messages")) {
            Path file = Repository.ROOT.resolve("scripts/lib/" + bundle + language + ".properties");
            try (Reader in = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
                texts.load(in);
            }
        }
        return new TreeMap<>(texts.entrySet().stream()
                .collect(Collectors.toMap(e -> (String) e.getKey(), e -> (String) e.getValue())));
    }

    private static Map<String, String> english() throws Exception {
        return catalogue("");
    }

    private static Map<String, String> russian() throws Exception {
        return catalogue("_ru");
    }

    private static Set<String> findAll(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }

    private static boolean isRussian(String text) {
        return CYRILLIC.matcher(text).find();
    }

    /** Returns the text of the sources and scenarios that may use the lab's messages. */
    private static String source() throws Exception {
        String classes = ".*/(Lab|Scenario|Probe(?!Detail)|Outage|LogExplainer|LogSummary|Kill)\\w*\\.java";
        String packages = ".*/lib/\\w+/(lab|engine|model|timeline|outage|report|workload|runtime|node"
                + "|drill|events|mystery|delivery|transactions)/\\w+\\.java";
        String scenarios = ".*/scenario/builtin/.*";

        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(Repository.ROOT.resolve("scripts"))) {
            for (Path file : files.sorted().toList()) {
                if (file.toString().matches(String.join("|", classes, packages, scenarios))) {
                    text.append(Files.readString(file));
                }
            }
        }
        return text.toString();
    }

    @Test
    void noTextHasStrayPercentSignsOrSpaces() throws Exception {
        Map<String, String> en = english(), ru = russian();
        for (String key : en.keySet()) {
            for (String text : List.of(en.get(key), ru.get(key))) {
                assertEquals(
                        "",
                        PLACE.matcher(text).replaceAll("").replaceAll("[^%]", ""),
                        key + " has a percent sign that fills in nothing: " + text);
                assertFalse(
                        text.isBlank() || text.contains("''") || text.contains("  ") || !text.equals(text.strip()),
                        key + ": " + text);
            }
        }
    }

    @Test
    void bracesAppearOnlyInValidPluralForms() throws Exception {
        english().forEach((key, text) -> assertValidPluralForms(key, text, 2));
        russian().forEach((key, text) -> assertValidPluralForms(key, text, 3));
    }

    private static void assertValidPluralForms(String key, String text, int expectedForms) {
        String outsideForms = PLURAL.matcher(text).replaceAll("");
        assertFalse(outsideForms.contains("{") || outsideForms.contains("}"), key + " has a stray brace: " + text);

        for (MatchResult plural : PLURAL.matcher(text).results().toList()) {
            String location = plural.group() + " in " + key;
            assertEquals(expectedForms, plural.group(2).split("\\|", -1).length, "the number of forms of " + location);

            Pattern nonIntegerPlaceholder = Pattern.compile("%" + plural.group(1) + "\\$[,.\\d]*[fs]");
            assertFalse(nonIntegerPlaceholder.matcher(text).find(), location + " must refer to an integer argument");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, record, \u0437\u0430\u043f\u0438\u0441\u044c",
        "2, records, \u0437\u0430\u043f\u0438\u0441\u0438",
        "5, records, \u0437\u0430\u043f\u0438\u0441\u0435\u0439",
        "11, records, \u0437\u0430\u043f\u0438\u0441\u0435\u0439",
        "21, records, \u0437\u0430\u043f\u0438\u0441\u044c"
    })
    void selectsPluralFormThatAgreesWithCount(long count, String englishNoun, String russianNoun) {
        assertEquals(count + " " + englishNoun, EN.text("evidence.records", count));
        assertEquals(count + " " + russianNoun, RU.text("evidence.records", count));
    }

    @Test
    void eachIsOfItsLanguage() throws Exception {
        Map<String, String> en = english(), ru = russian();
        for (String key : en.keySet()) {
            assertFalse(isRussian(en.get(key)), key);
            boolean words = PLACE.matcher(en.get(key)).replaceAll("").matches("(?s).*[A-Za-z].*");
            assertEquals(words, isRussian(ru.get(key)), key + ": " + ru.get(key));
            // English words may only be names of options, commands, files or properties, or Kafka's own term in
            // parentheses.
            String rest = PLACE.matcher(ru.get(key))
                    .replaceAll("")
                    .replaceAll("\\([^)]*\\)|`[^`]*`|[\\w-]+[._=/][\\w.=/-]+|(?<!\\w)--?[\\w-]+", "")
                    .replaceAll(
                            "kill-node( --mode pause)?|start-node|watch-\\w+|check-(delivery|processing)|cluster"
                                + " up|docker compose up|docker"
                                + " ps|compose-|docker|compose|PATH|Debian|Docker|Kafka|ISR|UTC|PASS|FAIL|INCOMPLETE"
                                + "|INTERRUPTED|acks|heartbeat|high"
                                + " watermark|request|SIG\\w+|Java|kraft-lab|resilient-producer|events"
                                + "|unfenced|librdkafka|flush|kill|stop|pause|disconnect|Apache|Spring"
                                + " Boot|Quarkus|KRaft|ZooKeeper|Compose|Ctrl-C|Enter|TCP|HTML|SLO",
                            "");
            assertFalse(
                    Pattern.compile("[A-Za-z]{2,}").matcher(rest).find(), key + " is half translated: " + ru.get(key));
        }
    }

    /** Returns a value for each argument of a text, or null for an argument that the text doesn't use. */
    private static Object[] sampleArguments(String text) {
        Map<Integer, Object> valuesByPosition = new HashMap<>();
        for (MatchResult plural : PLURAL.matcher(text).results().toList()) {
            valuesByPosition.put(Integer.parseInt(plural.group(1)), SAMPLE_COUNT);
        }

        Matcher placeholder = Pattern.compile("%(\\d+)\\$[,.\\d]*([dfs])").matcher(text);
        Map<String, Object> valuesByConversion = Map.of("d", SAMPLE_COUNT, "f", 1234.5, "s", "WORD");
        while (placeholder.find()) {
            valuesByPosition.put(Integer.parseInt(placeholder.group(1)), valuesByConversion.get(placeholder.group(2)));
        }

        int lastPosition = valuesByPosition.keySet().stream().reduce(0, Math::max);
        return IntStream.rangeClosed(1, lastPosition)
                .mapToObj(valuesByPosition::get)
                .toArray();
    }

    /** Texts keep their apostrophes when the lab fills them in. */
    @Test
    void eachCanBeFilledIn() throws Exception {
        for (Messages words : List.of(EN, RU))
            for (Map.Entry<String, String> e : (words == EN ? english() : russian()).entrySet()) {
                Object[] args = sampleArguments(e.getValue());
                assertFalse(Arrays.asList(args).contains(null), e.getKey() + " does not use all that it gets");
                String said = words.text(e.getKey(), args);
                String withSelectedForms = PLURAL.matcher(e.getValue())
                        .replaceAll(plural -> Matcher.quoteReplacement(
                                Plurals.select(words.language, SAMPLE_COUNT, plural.group(2))));
                assertEquals(
                        withSelectedForms.chars().filter(c -> c == '\'').count(),
                        said.chars().filter(c -> c == '\'').count(),
                        "apostrophes of " + said);
                assertEquals(Arrays.stream(args).filter("WORD"::equals).count() > 0, said.contains("WORD"), said);
            }
        assertTrue(
                EN.text("load.means", 47032.3, 44.85).contains("47,032 records/s (44.9 MB/s)")
                        && EN.text("load.means", 1.0, 1.0).contains("the producer's buffer. It therefore"),
                EN.text("load.means", 1.0, 1.0));
        assertTrue(
                RU.text("load.means", 47032.3, 44.85)
                        .contains("47\u00a0032 \u0437\u0430\u043f\u0438\u0441\u0435\u0439/\u0441 (44,9"
                                + " \u041c\u0411/\u0441)"),
                RU.text("load.means", 47032.3, 44.85));
    }

    @Test
    void eachIsUsedAndWhatIsUsedIsThere() throws Exception {
        String source = source();
        Set<String> keys = english().keySet();
        Set<String> literals = findAll("\"([\\w.-]++)(?=\")", source);
        Set<String> prefixes = findAll("\"([\\w.-]++)\" \\+ ", source);
        Set<String> scenarioKeys = findAll(" @([\\w.-]++)\n", source);
        Set<String> words = new HashSet<>(findAll("(?<![\\w.-])([\\w-]++)", source));
        Stream.of(MysteryFault.values()).forEach(fault -> words.add(fault.toString()));
        for (String key : keys) {
            int dot = key.lastIndexOf('.');
            String suffix = key.substring(dot + 1);
            boolean composed = prefixes.contains(key.substring(0, dot + 1)) && words.contains(suffix);
            String part = key.substring(0, dot).replace("isolated-", "");
            if ((FaultCatalog.named(suffix).isPresent() || suffix.equals("wire")) && literals.contains(part)) {
                continue;
            }
            String named = key.replaceFirst("^(note\\..*)\\.links$", "$1"); // Outage.Note chooses between the two
            assertTrue(literals.contains(named) || scenarioKeys.contains(key) || composed, key + " is used nowhere");
        }
        int found = 0;
        for (Matcher m = Pattern.compile("(?:text|say|Note|waited\\(at, after)(?:\\(|,"
                                + " )\"([a-z-]+\\.[a-z-]+)\"|@([a-z]+\\.[a-z-]+)\n")
                        .matcher(source);
                m.find();
                found++)
            assertTrue(keys.contains(m.group(1) == null ? m.group(2) : m.group(1)), m.group() + " is in no catalogue");
        assertTrue(found > 100, "only " + found);
        for (Gap.Phase p : Gap.Phase.values()) assertTrue(keys.contains("phase." + p), "" + p);
        for (String condition : List.of("controller", "no-quorum", "out-of-isr", "in-sync"))
            assertTrue(keys.contains("await." + condition), condition);
    }

    @ParameterizedTest
    @ValueSource(strings = {"de", "", "EN ", "../x", "en_US"})
    void anotherLanguageIsOneSentence(String language) {
        TestCluster.Run run = TestCluster.run(
                Lab::run,
                "--lang",
                language,
                "--out",
                TestCluster.HOME.resolve("none").toString());
        assertEquals(2, run.code(), run.toString());
        assertEquals("'" + language + "' is not a supported language. Use --lang en or ru.\n", run.err());
        assertFalse(Files.exists(TestCluster.HOME.resolve("none")), "refused before anything is made");
    }

    @Test
    void builtInScenariosAreInBothAndAFileIsAsItIs() throws Exception {
        for (String name : LabScenario.BUILT_IN) {
            LabScenario en = LabScenario.of(name, EN, ClusterRoles.CLASSIC),
                    ru = LabScenario.of(name, RU, ClusterRoles.CLASSIC);
            assertTrue(isRussian(ru.title) && !isRussian(en.title), ru.title + "; " + en.title);
            assertEquals(
                    en.actions.stream()
                            .map(a -> a.keyword()
                                    + a.target()
                                    + a.duration()
                                    + a.position().iteration())
                            .toList(),
                    ru.actions.stream()
                            .map(a -> a.keyword()
                                    + a.target()
                                    + a.duration()
                                    + a.position().iteration())
                            .toList());
            for (ScenarioAction a : ru.actions)
                if (a.text() != null && a.fault().isEmpty()) assertTrue(isRussian(a.text()), a.toString());
            for (ScenarioAction a : en.actions)
                if (a.text() != null)
                    assertFalse(isRussian(a.text()) || a.text().contains("@"), a.toString());
        }
        assertEquals(
                "My @classic.title",
                LabScenario.of(
                                Files.writeString(
                                                TestCluster.HOME.resolve("own.txt"), "title My @classic.title\nprobe\n")
                                        .toString(),
                                RU,
                                ClusterRoles.CLASSIC)
                        .title);
    }

    // ---- Texts composed of several messages ----

    private static ProbeAnswer answer(String question, int node, ProbeAnswer.Outcome outcome, long ms, String detail) {
        return answer(question, node, outcome, ms, new ProbeDetail.Verbatim(detail));
    }

    private static ProbeAnswer answer(
            String question, int node, ProbeAnswer.Outcome outcome, long ms, ProbeDetail detail) {
        return new ProbeAnswer(
                question,
                node,
                new ProbeAnswer.Result(
                        outcome, outcome == ProbeAnswer.Outcome.FAILS ? "NotEnoughReplicas" : null, detail),
                ms,
                ProbeAnswer.Offsets.NONE);
    }

    private static String meaning(List<ProbeAnswer> answers, Messages words) {
        return new ProbeMeaning(answers, 3, ProbeMeaning.ClusterState.NO_QUORUM, words).text();
    }

    @Test
    void timeoutsAloneAreNotReportedAsDeadNodesOrFrozenMetadata() {
        List<ProbeAnswer> answers = List.of(
                answer(
                        "describe topics",
                        -1,
                        ProbeAnswer.Outcome.OK,
                        900,
                        new ProbeDetail.Replicas(5, 5, 120, 120, 0, false)),
                answer("metadata quorum", -1, ProbeAnswer.Outcome.HANGS, 15_000, "no answer"));
        String observed =
                "1 of the 2 checks failed or timed out. These checks did not succeed on any node: metadata quorum.";

        assertEquals(observed, new ProbeMeaning(answers, 3, ProbeMeaning.ClusterState.FAULT, EN).text());
        assertEquals(
                observed + " " + EN.text("probe.no-fault"),
                new ProbeMeaning(answers, 3, ProbeMeaning.ClusterState.NO_FAULT, EN).text());
    }

    @Test
    void noMessageClaimsThatKafkaGuaranteesNoLoss() throws Exception {
        english().forEach((key, text) -> assertFalse(text.contains("Kafka guarantees"), key));
        russian().forEach((key, text) -> assertFalse(text.contains("Kafka \u0433\u0430\u0440\u0430\u043d\u0442"), key));

        assertTrue(EN.text("check.pass", 2).contains("it can still be lost in a power cut or an unclean election"));
    }

    @Test
    void aProbesMeaning() {
        ProbeAnswer.Outcome ok = ProbeAnswer.Outcome.OK,
                hangs = ProbeAnswer.Outcome.HANGS,
                fails = ProbeAnswer.Outcome.FAILS;
        List<ProbeAnswer> well = List.of(
                answer("produce acks=1", 2, ok, 20, ""),
                answer("produce acks=1", 3, ok, 21, ""),
                answer("group join", -1, ok, 300, ""));
        assertEquals(
                "All 3 checks succeeded, counting each broker separately. The slowest was `group join`, which took 300"
                        + " ms. All partitions are now led by nodes 2 and 3, and clients discover the new leaders"
                        + " automatically. The outage reduces redundancy, but all client operations still work.",
                meaning(well, EN));
        assertTrue(
                meaning(well, RU)
                        .startsWith("\u0412\u0441\u0435 \u043f\u0440\u043e\u0432\u0435\u0440\u043a\u0438"
                                + " \u043f\u0440\u043e\u0448\u043b\u0438 \u0443\u0441\u043f\u0435\u0448\u043d\u043e"
                                + " (\u0432\u0441\u0435\u0433\u043e \u0438\u0445 3). \u0421\u0430\u043c\u0430\u044f"
                                + " \u043c\u0435\u0434\u043b\u0435\u043d\u043d\u0430\u044f, `group join`,"
                                + " \u0437\u0430\u043d\u044f\u043b\u0430 300 \u043c\u0441."
                                + " \u041b\u0438\u0434\u0435\u0440\u044b \u0432\u0441\u0435\u0445"
                                + " \u043f\u0430\u0440\u0442\u0438\u0446\u0438\u0439"
                                + " \u0442\u0435\u043f\u0435\u0440\u044c"
                                + " \u043d\u0430\u0445\u043e\u0434\u044f\u0442\u0441\u044f \u043d\u0430"
                                + " \u0443\u0437\u043b\u0430\u0445 2 \u0438 3"),
                meaning(well, RU));
        List<ProbeAnswer> back = new ArrayList<>(well);
        back.add(0, answer("describe cluster", -1, ok, 5, new ProbeDetail.Brokers(List.of(1, 2, 3), List.of())));
        assertTrue(
                meaning(back, EN)
                        .endsWith("All brokers are running, but the partitions are led only by nodes 2 and 3, because"
                                + " a restarted broker rejoins as a follower. By default, the controller restores the"
                                + " preferred leaders within five minutes."),
                meaning(back, EN));
        List<ProbeAnswer> lost = List.of(
                answer("describe topics", -1, ok, 13, new ProbeDetail.Replicas(5, 5, 80, 120, 40, true)),
                answer("metadata quorum", -1, hangs, 3000, "no answer"),
                answer("produce acks=1", 2, hangs, 3000, ""),
                new ProbeAnswer(
                        "produce acks=1", 3, new ProbeAnswer.Result(ok, null, ""), 27, new ProbeAnswer.Offsets(7, 6)),
                answer("produce acks=all", 3, fails, 40, ""));
        assertEquals(
                "3 of the 5 checks failed or timed out. These checks did not succeed on any node: metadata quorum,"
                        + " produce acks=all. According to the metadata, some partitions are still led by node 2, but"
                        + " requests to those partitions timed out. Describing topics still works and took 13 ms, but"
                        + " the response is stale. The metadata hasn't changed"
                        + " since the cluster last had an active controller. It shows 80 of 120 replicas as in sync,"
                        + " including 40 on unresponsive brokers. Partitions led by node 3 still accept a record with"
                        + " acks=1. The probe's record was acknowledged at offset 7, but consumers can read only"
                        + " offsets below the high watermark, which is 6. The record becomes visible only after the"
                        + " other in-sync replicas have fetched it. If the partition leader, node 3, fails permanently"
                        + " before then, the record is lost. In contrast, a separate write with acks=all was rejected"
                        + " with NotEnoughReplicas, so it was never acknowledged.",
                meaning(lost, EN));
        assertTrue(
                meaning(lost, RU)
                        .contains("\u0427\u0438\u0441\u043b\u043e"
                                + " \u0441\u0438\u043d\u0445\u0440\u043e\u043d\u043d\u044b\u0445"
                                + " \u0440\u0435\u043f\u043b\u0438\u043a \u0432 \u043d\u0438\u0445 \u2014 80"
                                + " \u0438\u0437 120, \u0432\u043a\u043b\u044e\u0447\u0430\u044f 40 \u043d\u0430"
                                + " \u0431\u0440\u043e\u043a\u0435\u0440\u0430\u0445,"
                                + " \u043a\u043e\u0442\u043e\u0440\u044b\u0435 \u043d\u0435"
                                + " \u043e\u0442\u0432\u0435\u0447\u0430\u044e\u0442."
                                + " \u041f\u0430\u0440\u0442\u0438\u0446\u0438\u0438 \u0441"
                                + " \u043b\u0438\u0434\u0435\u0440\u043e\u043c \u043d\u0430 \u0443\u0437\u043b\u0435 3"
                                + " \u043f\u043e-\u043f\u0440\u0435\u0436\u043d\u0435\u043c\u0443"),
                meaning(lost, RU));
    }

    @Test
    void momentsAreSaidToMilliseconds() {
        String said = EN.text("stop.gap", 1.5, Instant.parse("2026-12-01T12:00:03.123456789Z"));
        assertTrue(said.endsWith("began at 2026-12-01T12:00:03.123Z and lasted 1.50 s."), said);
    }

    @Test
    void theTablesOfOutages() throws Exception {
        RunEvidence evidence = new RunEvidence();
        byte[] events = String.join("\n", PlantedRun.controllerKilled().lines()).getBytes(UTF_8);
        new EventReader(event -> evidence.add("", event), damage -> fail(damage.toString()))
                .readAll(new ByteArrayInputStream(events));
        OutageFindings seen = new OutageAnalysis(evidence).findings;
        String en = new OutageTable(seen, OutageTable.Gaps.LONGEST, EN).markdown(),
                ru = new OutageTable(seen, OutageTable.Gaps.LONGEST, RU).markdown();
        assertTrue(
                en.startsWith("| # | fault | at | controller | leader and ISR | first writable | all writable | in"
                                + " sync | worst partition |\n"
                                + "|---|---|---:|")
                        && en.contains("| 1 | kill node 1 | 12:00:10.000 | 2 epoch 4, +2.00 s |"),
                en);
        assertTrue(
                en.contains(
                        "| # | gap | before the fault | election | leader and ISR | first acknowledgement | sum |\n"),
                "all in seconds, and no column without a value: " + en);
        assertTrue(
                ru.startsWith("| # | \u043e\u0442\u043a\u0430\u0437 | \u0432\u0440\u0435\u043c\u044f |"
                                + " \u043a\u043e\u043d\u0442\u0440\u043e\u043b\u043b\u0435\u0440 |")
                        && ru.contains("| 1 | \u0430\u0432\u0430\u0440\u0438\u044f \u0443\u0437\u043b\u0430 1 |"
                                + " 12:00:10.000 | 2,"
                                + " \u044d\u043f\u043e\u0445\u0430 4, +2,00 \u0441 |"),
                ru);
        assertEquals(en.lines().count(), ru.lines().count());
        assertTrue(
                new OutageTable(seen, OutageTable.Gaps.LONGEST, EN).text().startsWith("#  FAULT ")
                        && new OutageTable(seen, OutageTable.Gaps.LONGEST, EN)
                                .text()
                                .contains("LEADER AND ISR")
                        && new OutageTable(seen, OutageTable.Gaps.LONGEST, RU)
                                .text()
                                .startsWith("#  \u041e\u0422\u041a\u0410\u0417 "),
                new OutageTable(seen, OutageTable.Gaps.LONGEST, RU).text());
        for (String remark : ru.lines().filter(l -> l.startsWith("- ")).toList()) assertTrue(isRussian(remark), remark);
        assertEquals(
                List.of(),
                seen.outages().get(0).notes().stream()
                        .filter(LabMessagesTest::isRussian)
                        .toList(),
                "the stream is in English");
    }
}
