package scripts.lib.experiments.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.experiments.matrix.MatrixCell.Fault;
import support.Repository;

/** Tests the result tables of {@code --programs}, and the loading of earlier results from the output directory. */
class ProgramTableTest {
    private static final ListedProgram SAFE = new ListedProgram("safe", "cat {topic}");
    private static final ListedProgram LOSSY = new ListedProgram("hasty | 1", "cat {topic} -1");

    /** The number of complete runs that docs/findings/clients.md states for each cell of its table. */
    private static final int DOCUMENTED_RUNS = 3;

    @TempDir
    Path directory;

    private static ProgramResult result(
            ListedProgram program, int runNumber, long lost, ProgramHistory.Result history) {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(ProgramResult.REPORTED_BEFORE_FAULT, 150L);
        counts.put(ProgramResult.REPORTED, 1000L);
        counts.put(ProgramResult.LOST, lost);
        counts.put(ProgramResult.DUPLICATED, 0L);

        return new ProgramResult(
                new ProgramResult.Plan(program, Fault.ISOLATE_LEADER, runNumber, 60_000),
                counts,
                history,
                lost == 0 ? Result.PASS : Result.FAIL,
                List.of(),
                List.of(),
                "a.log");
    }

    private static final List<ProgramResult> RUNS = List.of(
            result(LOSSY, 1, 245, new ProgramHistory.Result(3L, 500, true)),
            result(SAFE, 1, 0, new ProgramHistory.Result(0L, 30_100, true)),
            result(LOSSY, 2, 277, new ProgramHistory.Result(0L, 900, false)));

    @Test
    void rowShowsRangeAcrossRuns() {
        String expected = """
            ## isolate-leader, for 60 s

            | program | runs | reported as stored | lost | duplicated | out of order | longest write stall, s \
            | resumed writing |
            |---|---:|---:|---:|---:|---:|---:|---:|
            | hasty \\| 1 | 2 | 1000 | 245 to 277 | 0 | yes | 0.5 to 0.9 | in 1 of 2 |
            | safe | 1 | 1000 | 0 | 0 | no | 30.1 | yes |
            """;

        assertEquals(expected, new ProgramTable(RUNS).markdown());
    }

    @Test
    void aPipeGetsTheHeadingsOfATerminal() {
        ProgramTable table = new ProgramTable(RUNS);

        assertTrue(table.text(TerminalWidth.NO_LIMIT).contains("LONGEST WRITE STALL, S  RESUMED WRITING"));
        assertTrue(table.text(200).contains("LONGEST WRITE STALL, S  RESUMED WRITING"));
    }

    @Test
    void documentedTableMatchesStoredResults() throws Exception {
        String docs = Files.readString(Repository.ROOT.resolve("docs/findings/clients.md"));
        List<ProgramResult> runs = new ArrayList<>();
        for (String line : Files.readAllLines(Repository.ROOT.resolve("docs/findings/data/clients.jsonl"))) {
            runs.add(ProgramResult.parse(JSON.std.mapFrom(line)));
        }

        List<Fault> faults = List.of(Fault.ISOLATE_LEADER, Fault.KILL_LEADER, Fault.LOSE_ANSWERS);
        Map<String, List<ProgramResult>> runsByProgram = runs.stream()
                .collect(Collectors.groupingBy(
                        run -> run.plan().program().name(), LinkedHashMap::new, Collectors.toList()));
        assertEquals(runsByProgram.size() * faults.size() * DOCUMENTED_RUNS, runs.size());

        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("Program", "Isolated leader", "Killed leader", "Lost responses"));
        runsByProgram.forEach((name, programRuns) -> {
            List<String> row = new ArrayList<>(List.of(name));
            faults.forEach(fault -> row.add(documentedCell(programRuns, fault)));
            rows.add(row);
        });

        // The blank lines ensure that the page's table has no additional rows.
        String table = Markdown.table(rows, rows.get(0).size());
        assertTrue(docs.contains("\n\n" + table + "\n"), table);
    }

    /** Condenses the row that {@link ProgramTable} prints for one program and one fault into a list of problems. */
    private static String documentedCell(List<ProgramResult> programRuns, Fault fault) {
        List<ProgramResult> runs =
                programRuns.stream().filter(run -> run.plan().fault() == fault).toList();
        List<List<String>> table = new ProgramTable(runs)
                .markdown()
                .lines()
                .filter(line -> line.startsWith("| "))
                .map(line -> List.of(line.split(" *\\| *", -1)))
                .toList();
        assertEquals(2, table.size(), "Expected a header and one row: " + table);

        UnaryOperator<String> value = column -> table.get(1).get(table.get(0).indexOf(column));
        assertEquals(String.valueOf(DOCUMENTED_RUNS), value.apply("runs"), table.toString());

        List<String> problems = new ArrayList<>();
        for (String anomaly : List.of("lost", "duplicated")) {
            if (!value.apply(anomaly).equals("0")) {
                problems.add(value.apply(anomaly) + " " + anomaly);
            }
        }
        if (!value.apply("out of order").equals("no")) {
            assertEquals("yes", value.apply("out of order"), table.toString());
            problems.add("reordered");
        }
        if (!value.apply("resumed writing").equals("yes")) {
            problems.add("resumed " + value.apply("resumed writing"));
        }
        return problems.isEmpty() ? "ok" : String.join(", ", problems);
    }

    private ProgramDirectory open(List<ListedProgram> programs) throws Exception {
        ProgramDirectory opened = new ProgramDirectory(directory.resolve("m"), programs);
        opened.claim();
        opened.readRuns();
        return opened;
    }

    @Test
    void keepsTheNumberOfDroppedResponsesAfterReloading() throws Exception {
        ProgramResult result = result(LOSSY, 1, 245, RUNS.get(0).history());
        result.counts().put(ProgramResult.DROPPED_RESPONSES, 20L);
        List<ListedProgram> programs = List.of(SAFE, LOSSY);
        open(programs).add(result);

        assertEquals(List.of(result), open(programs).runs());
    }

    @Test
    void keepsTheFirstResultAfterAByteOrderMark() throws Exception {
        List<ListedProgram> programs = List.of(SAFE, LOSSY);
        RUNS.subList(0, 1).forEach(open(programs)::add);
        Path file = directory.resolve("m/programs.jsonl");
        Files.writeString(file, "\ufeff" + Files.readString(file));

        assertEquals(RUNS.subList(0, 1), open(programs).runs());
    }

    @Test
    void reloadsResultsAndDetectsMissingRuns() throws Exception {
        List<ListedProgram> programs = List.of(SAFE, LOSSY);
        RUNS.forEach(open(programs)::add);
        Path resultFile = directory.resolve("m/programs.jsonl");
        // A killed process can leave a partial line.
        Files.writeString(resultFile, "{\"name\":\"saf", StandardOpenOption.APPEND);

        ProgramDirectory reloaded = open(programs);

        assertEquals(
                List.of(RUNS.get(1), RUNS.get(0), RUNS.get(2)),
                reloaded.runs(),
                "results must follow the order of the program list");
        assertTrue(reloaded.hasFinished(RUNS.get(0).plan().key()));
        assertFalse(reloaded.hasFinished(new ProgramResult.Plan(SAFE, Fault.ISOLATE_LEADER, 2, 60_000).key()));
        assertFalse(reloaded.hasFinished(new ProgramResult.Plan(SAFE, Fault.KILL_LEADER, 1, 60_000).key()));

        ListedProgram changed = new ListedProgram("safe", "cat {topic} -2");
        assertFalse(
                reloaded.hasFinished(new ProgramResult.Plan(changed, Fault.ISOLATE_LEADER, 1, 60_000).key()),
                "a changed command needs a new run");
    }
}
