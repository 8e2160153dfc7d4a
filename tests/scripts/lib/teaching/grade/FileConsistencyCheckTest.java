package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.os.ChecksumFile;
import scripts.lib.experiments.lab.PlantedSubmission;
import support.PlantedRun;

/** Tests which files of a run disagree, and that honest ones do not. */
class FileConsistencyCheckTest {
    @TempDir
    Path run;

    @BeforeEach
    void handIn() throws Exception {
        Files.writeString(run.resolve("perf.hlog"), "#[Histogram log format version 1.3]\n");
        new PlantedSubmission(1, "Ann", "en").write(run);
    }

    private List<String> remarks(Remark.Kind kind) {
        Grades grades = Grades.read(List.of(run));
        return Grades.texts(grades.entries.get(0), kind, Grades.messages("en"));
    }

    private void assertAgrees() {
        assertEquals(List.of(), remarks(Remark.Kind.DISAGREES));
        assertEquals(List.of(), remarks(Remark.Kind.MISSING));
    }

    /** Returns the events of a producer that was told something else about the same sequences, and about more. */
    private static List<String> otherProducer(String name) throws IOException {
        PlantedRun other = new PlantedRun().producer(1, "start", name);
        for (int i = 0; i < 500; i++) {
            other.ack(7, 2, 3).with("seq", i, "producer", name);
        }
        return other.producer(4, "end", name).with("acknowledged", 500).lines();
    }

    /** A witness tells of a consumer that also writes. */
    @Test
    void anotherProducerInTheSameRun() throws Exception {
        Files.write(run.resolve("events.jsonl"), otherProducer("app#1"), StandardOpenOption.APPEND);
        Files.delete(run.resolve(ChecksumFile.NAME));
        assertAgrees();
    }

    /** The lab by hand, done again, adds to the events, and replaces the ledger. */
    @Test
    void theProducerOfTheRunBefore() throws Exception {
        List<String> events = new ArrayList<>(otherProducer("p0"));
        events.addAll(Files.readAllLines(run.resolve("events.jsonl")));
        Files.write(run.resolve("events.jsonl"), events);
        Files.delete(run.resolve(ChecksumFile.NAME));
        assertAgrees();
    }

    /** Markdown has to write some characters otherwise. */
    @Test
    void aVerdictWithWhatMarkdownEscapes() throws Exception {
        Path json = run.resolve("verdict.json");
        String text = "" + JSON.std.mapFrom(Files.readString(json)).get("text");
        String longer = text + " Read <b> & `a<b`, and 3 < 5.".repeat(9);
        Files.writeString(json, Files.readString(json).replace(text, longer));
        for (String name : List.of("notebook.md", "notebook.ipynb")) {
            String written = Files.readString(run.resolve(name));
            assertTrue(written.contains(Markdown.sentence(text)), written);
            String changed = written.replace(Markdown.sentence(text), Markdown.sentence(longer));
            Files.writeString(run.resolve(name), changed);
        }
        Files.delete(run.resolve(ChecksumFile.NAME));
        assertAgrees();
    }

    /** Nothing else has its figures. */
    @Test
    void aFileThatOnlyTheChecksumsKnow() throws Exception {
        Files.writeString(run.resolve("perf.hlog"), "#[Histogram log format version 1.2]\n");
        assertEquals(
                List.of("perf.hlog was changed after the run: it has another checksum."),
                remarks(Remark.Kind.DISAGREES));
    }

    /** Git and mail programs change the ends of lines. */
    @Test
    void linesThatEndAsOnWindows() throws Exception {
        try (Stream<Path> files = Files.list(run)) {
            for (Path file : files.toList()) {
                Files.writeString(file, Files.readString(file).replace("\n", "\r\n"));
            }
        }
        assertAgrees();
        assertEquals(List.of(), remarks(Remark.Kind.NOTE));
    }
}
