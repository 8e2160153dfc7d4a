package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.TestCluster;

/** Solves each kind of mystery on a real cluster, with nothing but the commands that a student has. */
@Order(91)
@Tag("lab")
@Tag("soak")
class LabMysteryRunTest {
    private final Path data = TestCluster.HOME.resolve("mystery");
    private final StringWriter printed = new StringWriter();

    @TempDir
    Path out;

    /** Why the solver found nothing; null if it did. */
    private volatile Throwable problem;

    @ParameterizedTest
    @CsvSource({
        "8, A node died that was not, 0",
        "24, The active controller died, 0",
        "13, A node froze, 0",
        "11, Two nodes died, 0",
        "20, A node was cut off, 0",
        "17, A node was cut off, 13", // with acks=1
        "32, A node no longer reaches another, 0",
        "23, The network between two nodes, 0"
    })
    void whoLooksAroundSolvesIt(String seed, String solution, int code) throws Exception {
        TestCluster.down();
        Lab lab = new Lab();
        lab.answers = new Answers();
        String[] args = {"--mystery", "--seed=" + seed, "--timeouts=fast", "--out=" + out, "--data-dir=" + data};
        int ended = lab.common.run(lab, new PrintWriter(printed, true), new PrintWriter(printed, true), args);
        String all = printed.toString();
        assertNull(problem, () -> all + "\n" + problem);
        assertEquals(
                5, all.lines().filter(line -> line.startsWith("   Right: ")).count(), all);
        assertTrue(all.contains("Right: What happened? " + solution), all);
        assertEquals(code, ended, all);
        String beforeTheAnswers = all.substring(0, all.indexOf("What happened?"));
        assertFalse(beforeTheAnswers.matches("(?is).*\\b(kill|killed|sigkill|fault|cut)\\b.*"), beforeTheAnswers);
        assertTrue(hasFault(), "told in the end");
        assertTrue(Files.readString(out.resolve("notebook.md")).contains("lab --mystery --seed " + seed));
        TestCluster.run(Grade::run, "" + out, "--out", "" + out.resolve("grades.html"))
                .exits(0);
    }

    private boolean hasFault() throws IOException {
        return Pattern.compile("\"type\":\"(fault|link)\"")
                .matcher(Files.readString(out.resolve("events.jsonl")))
                .find();
    }

    /** Looks for the answers when the first of them is read: then the evidence is there. */
    private final class Answers extends InputStream {
        private InputStream typed;

        @Override
        public int read() throws IOException {
            if (typed == null) {
                typed = new ByteArrayInputStream(solve().getBytes(StandardCharsets.UTF_8));
            }
            return typed.read();
        }

        /** The lab goes on without answers, and the test says why. */
        private String solve() {
            try {
                String status = TestCluster.cluster(data, "status").exits(0).out();
                assertEquals(
                        3, Pattern.compile("unknown").matcher(status).results().count(), status);
                assertFalse(hasFault(), "kept back");
                return new MysterySolver(data, printed.toString()).answers();
            } catch (Exception | AssertionError e) {
                problem = e;
                return "";
            }
        }
    }
}
