package scripts;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.*;
import java.util.*;
import java.util.stream.Collectors;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import support.Golden;
import support.Repository;
import support.TestCluster;

/** Has two programs meet the same fault on a cluster of their own: one says what is so, and one does not. */
@Order(62)
@Tag("records")
class ProgramListTest {
    /** Writes fifty numbers at a time, after a change to these lines, and says that all fifty are stored. */
    private static final String PROGRAM =
            "n=1; while seq $n $((n + 49)) | sed '%s' | kcat -P -b {bootstrap} -t {topic};"
                    + " do seq -f 'stored %%g' $n $((n + 49)); n=$((n + 50)); done";

    @TempDir
    Path folder;

    private TestCluster.Run matrix(Path list, String fault) {
        List<String> args = new ArrayList<>(List.of("--programs", "" + list, "--stored", "stored (.+)"));
        args.addAll(List.of("--fault", fault, "--fault-duration", "1s", "--json"));
        args.addAll(List.of("--out", "" + folder.resolve("m"), "--data-dir", "" + TestCluster.HOME.resolve("own/c")));
        return TestCluster.run(FailoverMatrix::run, args.toArray(String[]::new));
    }

    @Test
    void whatIsSaidAndNotSoIsFound() throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "links are for Linux");
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v kcat").start().waitFor() == 0, "there is no kcat");
        String programs =
                "honest: " + String.format(PROGRAM, "") + "\nhasty: " + String.format(PROGRAM, "1d;2p") + "\n";
        Path list = Files.writeString(folder.resolve("list"), programs);
        TestCluster.Run run = matrix(list, "isolate-leader").exits(0);
        Map<Object, Map<String, Object>> byName = byName(run);
        Map<String, Object> honest = byName.get("honest");
        assertEquals(List.of("pass", 0, 0), counts(honest), run.toString());
        assertTrue((Integer) honest.get("saidBefore") >= 150, honest.toString());
        Map<String, Object> hasty = byName.get("hasty");
        int batches = (Integer) hasty.get("said") / 50;
        assertEquals(List.of("fail", batches, batches), counts(hasty), run.toString());
        Golden.compare("failover-matrix-of-programs", run.code(), folder.resolve("m"));
        TestCluster.Run again = matrix(list, "isolate-leader").exits(0);
        assertFalse(again.err().contains("1 of 1"), "it has been done: " + again.err());
    }

    private static List<Object> counts(Map<String, Object> run) {
        return List.of(run.get("verdict"), run.get("saidNotStored"), run.get("storedMoreOften"));
    }

    /** Both send again what got no answer: only the broker can tell that it has the record, by its number. */
    @Test
    void aLostAnswerIsACopyWithoutIdempotence() throws Exception {
        assumeTrue(Files.isDirectory(Path.of("/usr/lib/python3/dist-packages/confluent_kafka")), "no confluent_kafka");
        String program = "/usr/bin/python3 " + Repository.ROOT.resolve("docs/clients/confluent-kafka.py") + " {topic}";
        String programs = "plain: " + program + "\nidempotent: " + program + " enable.idempotence=true\n";
        Path list = Files.writeString(folder.resolve("list"), programs);
        Map<Object, Map<String, Object>> byName =
                byName(matrix(list, "lose-answers").exits(0));
        byName.values().forEach(run -> assertEquals(1, run.get("lostAnswers"), run.toString()));
        assertEquals(List.of("pass", 0, 0), counts(byName.get("idempotent")));
        assertTrue((Integer) byName.get("plain").get("storedMoreOften") > 0, byName.toString());
    }

    private static Map<Object, Map<String, Object>> byName(TestCluster.Run run) throws Exception {
        return TestCluster.ofType(run.events(), "program-run").stream()
                .collect(Collectors.toMap(event -> event.get("name"), event -> event));
    }
}
