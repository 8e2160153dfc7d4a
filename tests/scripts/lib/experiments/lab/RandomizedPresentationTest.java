package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import scripts.Grade;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.stored.RandomVerdicts;
import scripts.lib.checks.stored.ReplicaResultWriter;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Session;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.ScenarioExpectations;
import scripts.lib.experiments.engine.ScenarioFailure;
import scripts.lib.options.checks.JUnitOption;
import support.PlantedRun;
import support.TestCluster;

/**
 * Ends labs with random results, and compares the verdict in every output with one that the test works out itself. Set
 * {@code KRAFT_LAB_TRIALS} to try more seeds.
 */
@Tag("slow")
@Tag("simulation")
class RandomizedPresentationTest {
    private static final int SEEDS = Integer.parseInt(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "60"));
    private static final double TROUBLE_RATE = 0.1;
    private static final Map<String, Set<Integer>> EXIT_CODES =
            Map.of("pass", Set.of(0), "fail", Set.of(Cli.ANOMALY, Cli.MISSED), "incomplete", Set.of(Cli.INCOMPLETE));

    @Test
    void allPresentationsGiveTheSameVerdict(@TempDir Path parent) throws Exception {
        Set<String> covered = new HashSet<>();
        List<String> mismatches = new ArrayList<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            RandomLab lab = new RandomLab(new Random(seed * 7919L), Files.createDirectory(parent.resolve("" + seed)));
            String expected = lab.expectedVerdict();
            Map<String, String> shown = lab.finishAndReadVerdicts();

            boolean hasRightCode = EXIT_CODES.get(expected).contains(lab.verdict.exitCode());
            if (!hasRightCode || !Set.copyOf(shown.values()).equals(Set.of(expected))) {
                mismatches.add("seed " + seed + ": expected " + expected + ", but got " + shown + " and the exit code "
                        + lab.verdict.exitCode() + " for " + lab.lastLine());
            }
            covered.add(expected);
        }

        assertEquals(List.of(), mismatches);
        assertEquals(EXIT_CODES.keySet(), covered);
    }

    private static final class RandomLab {
        private final Path directory;
        private final Messages messages;
        private final PlantedRun run;
        private final LabVerdict verdict = PlantedLabResult.uncheckedVerdict(400);
        private final List<String> checkWords = new ArrayList<>();
        private final Session events;
        private final StringWriter stdout = new StringWriter();

        RandomLab(Random random, Path directory) {
            this.directory = directory;
            String language = random.nextBoolean() ? "en" : "ru";
            messages = LabRun.messages(language);
            run = new PlantedRun(language).boot("fast", "all", 0).writes(1).finishWithChecks(0, 0);
            run.events.removeIf(event -> ("" + event.get("type")).endsWith("verdict"));
            events = new Cli.Common().forStep("check", TestCluster.quiet(), event -> {
                run.event(100, "check", "" + event.get("type"));
                event.forEach(run.events.get(run.events.size() - 1)::putIfAbsent);
            });

            RandomVerdicts checks = new RandomVerdicts(random, TROUBLE_RATE);
            addChecks(checks, random);
            addOtherOutcomes(checks, random);
        }

        private void addChecks(RandomVerdicts checks, Random random) {
            List<DeliveryVerdict> topics = new ArrayList<>(List.of(recorded(checks.delivery("critical_data"))));
            if (random.nextBoolean()) {
                topics.add(recorded(checks.delivery("orders")));
            }
            topics.sort(Comparator.comparing(DeliveryVerdict::result).reversed());
            verdict.delivery = new LabDelivery(topics);
            verdict.load = recorded(checks.load("test_topic"));

            verdict.isGroupOwn = random.nextBoolean();
            verdict.group = verdict.isGroupOwn
                    ? new LabGroupResult(List.<Verdict<?>>of(
                            recorded(checks.consumers("critical_data")),
                            recorded(checks.reportedAsProcessed("critical_data"))))
                    : LabGroupResult.of(recorded(checks.processing("critical_data")));

            if (random.nextBoolean()) {
                verdict.word = recorded(checks.reportedAsStored("critical_data"));
            }
            if (random.nextBoolean()) {
                verdict.transactions.add(recorded(checks.transactions("critical_data")));
            }

            verdict.replicas = checks.replicas();
            ReplicaResultWriter.emit(verdict.replicas, events);
            checkWords.add(verdict.replicas.verdict());
        }

        private <V extends Verdict<?>> V recorded(V check) {
            ResultWriter.emit(check, events);
            checkWords.add(check.verdict());
            return check;
        }

        private void addOtherOutcomes(RandomVerdicts checks, Random random) {
            if (random.nextBoolean()) {
                boolean isMet = !checks.hasTrouble();
                verdict.expectations = List.of(new ScenarioExpectations.Result("no-election", isMet, "It is so.", ""));
                events.emit("expectation", "condition", "no-election", "met", isMet);
            }
            if (checks.hasTrouble()) {
                verdict.scenarioFailure = Optional.of(new ScenarioFailure(3, "Recover", "A node didn't return."));
            }
            if (checks.hasTrouble()) {
                verdict.failures.add("The program exited with 3.");
            }
        }

        /** States the documented rule without the code under test. */
        String expectedVerdict() {
            if (checkWords.contains("fail") || verdict.expectations.stream().anyMatch(result -> !result.isMet())) {
                return "fail";
            }
            if (checkWords.contains("incomplete") || verdict.scenarioFailure.isPresent()) {
                return "incomplete";
            }
            return verdict.failures.isEmpty() ? "pass" : "fail";
        }

        Map<String, String> finishAndReadVerdicts() throws Exception {
            run.inOrder().write(directory);
            finish();

            Map<String, String> shown = new TreeMap<>();
            shown.put("terminal", find("^(\\w+):", lastLine()));
            shown.put("notebook", find("\\b(PASS|FAIL|INCOMPLETE):", read("notebook.md")));
            shown.put("report", find("class=\"verdict (\\w+)\"", read("report.html")));
            shown.put("JUnit", verdictOfJUnit());
            shown.put(
                    "verdict.json", "" + JSON.std.mapFrom(read("verdict.json")).get("verdict"));
            String page = "" + directory.resolveSibling("grades.html");
            Map<String, Object> graded = TestCluster.run(Grade::run, "" + directory, "--json", "--out", page)
                    .events()
                    .get(0);
            shown.put("grade", "" + graded.get("verdict"));
            return shown;
        }

        private void finish() throws Exception {
            LabFolder files = new LabFolder(directory, LabRun.FILES);
            Cli.Common common = new Cli.Common();
            common.out = new PrintWriter(stdout, true);
            common.err = TestCluster.quiet();
            String message = verdict.sentence(messages, files);

            Writer eventWriter = Files.newBufferedWriter(directory.resolve("events.jsonl"), StandardOpenOption.APPEND);
            LabReport report;
            try (LabJournal journal = new LabJournal(common, messages, eventWriter, e -> fail(e))) {
                LabNotebook.Run notebook = new LabNotebook.Run("A run", "lab", false, 3);
                report = new LabReport(common, journal, files, verdict, notebook, TerminalWidth.NO_LIMIT);
                report.write(new LabVerdict.End("classic", message, Duration.ofSeconds(104)));
            }
            report.writePage();

            JUnitOption junit =
                    CommandLine.populateCommand(new JUnitOption(), "--junit", "" + directory.resolve("junit.xml"));
            verdict.addTo(junit, message);
            junit.write("lab");
        }

        private String verdictOfJUnit() throws Exception {
            String xml = read("junit.xml");
            if (xml.contains("<failure")) {
                return "fail";
            }
            return xml.contains("<error") ? "incomplete" : "pass";
        }

        String lastLine() {
            return stdout.toString().lines().reduce((earlier, later) -> later).orElseThrow();
        }

        private String read(String name) throws Exception {
            return Files.readString(directory.resolve(name));
        }

        private static String find(String regex, String text) {
            Matcher match = Pattern.compile(regex).matcher(text);
            return match.find() ? match.group(1).toLowerCase(Locale.ROOT) : "no verdict";
        }
    }
}
