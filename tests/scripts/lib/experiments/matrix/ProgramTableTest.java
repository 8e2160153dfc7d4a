package scripts.lib.experiments.matrix;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.*;
import java.util.*;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.experiments.matrix.MatrixCell.Fault;
import support.Repository;

/** The runs of a list of programs: their table, and which of them are missing in a folder. */
class ProgramTableTest {
    private static final ListedProgram SAFE = new ListedProgram("safe", "cat {topic}");
    private static final ListedProgram HASTY = new ListedProgram("hasty | 1", "cat {topic} -1");

    @TempDir
    Path folder;

    private static ProgramResult run(ListedProgram program, int number, long lost, ProgramHistory.Result history) {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(ProgramResult.BEFORE, 150L);
        counts.put(ProgramResult.SAID, 1000L);
        counts.put(ProgramResult.LOST, lost);
        counts.put(ProgramResult.TWICE, 0L);
        return new ProgramResult(
                new ProgramResult.Plan(program, Fault.ISOLATE_LEADER, number, 60_000),
                counts,
                history,
                lost == 0 ? "pass" : "fail",
                List.of(),
                new ProgramResult.Evidence(List.of(), "a.log"));
    }

    private static final List<ProgramResult> RUNS = List.of(
            run(HASTY, 1, 245, new ProgramHistory.Result(3L, 500, true)),
            run(SAFE, 1, 0, new ProgramHistory.Result(0L, 30_100, true)),
            run(HASTY, 2, 277, new ProgramHistory.Result(0L, 900, false)));

    @Test
    void aRowHasTheRangeOverItsRuns() {
        String expected = """
            ## isolate-leader, for 60 s

            | program | runs | said stored | lost | twice | out of order | longest silence, s | back by itself |
            |---|---:|---:|---:|---:|---:|---:|---:|
            | hasty \\| 1 | 2 | 1000 | 245 to 277 | 0 | yes | 0.5 to 0.9 | in 1 of 2 |
            | safe | 1 | 1000 | 0 | 0 | no | 30.1 | yes |
            """;
        assertEquals(expected, new ProgramTable(RUNS).markdown());
    }

    @Test
    void thePageHasTheTablesOfItsRuns() throws Exception {
        String page = Files.readString(Repository.ROOT.resolve("docs/clients.md"))
                + Files.readString(Repository.ROOT.resolve("docs/clients/more-faults.md"));
        List<ProgramResult> runs = new ArrayList<>();
        for (String line : Files.readAllLines(Repository.ROOT.resolve("docs/clients/runs.jsonl"))) {
            runs.add(ProgramResult.parse(JSON.std.mapFrom(line)));
        }
        List<String> tables = Stream.of(new ProgramTable(runs).markdown().split("\n\n"))
                .filter(part -> part.startsWith("|"))
                .toList();
        assertEquals(3, tables.size());
        for (String table : tables) {
            assertTrue(page.contains(table.strip()), table);
        }
    }

    @Test
    void aFolderKnowsWhatIsMissing() throws Exception {
        List<ListedProgram> list = List.of(SAFE, HASTY);
        new ProgramFolder(folder.resolve("m"), list).add(RUNS);
        Path lines = folder.resolve("m/programs.jsonl");
        Files.writeString(lines, "{\"name\":\"saf", StandardOpenOption.APPEND); // as a killed process leaves it
        ProgramFolder read = new ProgramFolder(folder.resolve("m"), list);
        assertEquals(List.of(RUNS.get(1), RUNS.get(0), RUNS.get(2)), read.runs(), "in the order of the list");
        assertTrue(read.has(RUNS.get(0).plan()));
        assertFalse(read.has(new ProgramResult.Plan(SAFE, Fault.ISOLATE_LEADER, 2, 60_000)));
        assertFalse(read.has(new ProgramResult.Plan(SAFE, Fault.KILL_LEADER, 1, 60_000)));
        ListedProgram changed = new ListedProgram("safe", "cat {topic} -2");
        assertFalse(read.has(new ProgramResult.Plan(changed, Fault.ISOLATE_LEADER, 1, 60_000)), "another command");
    }
}
