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

/** Tests that altered files are reported, and that legitimate variations are accepted. */
class FileConsistencyCheckTest {
    @TempDir
    Path run;

    @BeforeEach
    void writeSubmission() throws Exception {
        Files.writeString(run.resolve("perf.hlog"), "#[Histogram log format version 1.3]\n");
        new PlantedSubmission(1, "Ann", "en").write(run);
    }

    private List<String> remarks(Remark.Kind kind) {
        Grades grades = Graded.read(List.of(run));
        return grades.entries.get(0).describeRemarks(kind, Grades.messages("en"));
    }

    private void assertConsistent() {
        assertEquals(List.of(), remarks(Remark.Kind.DISAGREES));
        assertEquals(List.of(), remarks(Remark.Kind.MISSING));
    }

    /** Returns events of a producer that reuses the sequence numbers, with more records and different offsets. */
    private static List<String> otherProducerEvents(String name) throws IOException {
        PlantedRun other = new PlantedRun().producer(1, "start", name);
        for (int i = 0; i < 500; i++) {
            other.ack(7, 2, 3).with("seq", i, "producer", name);
        }
        return other.producer(4, "end", name).with("acknowledged", 500).lines();
    }

    /** The witness proxy reports a second producer if a consumer application also writes. */
    @Test
    void acceptsSecondProducerInSameRun() throws Exception {
        Files.write(run.resolve("events.jsonl"), otherProducerEvents("app#1"), StandardOpenOption.APPEND);
        Files.delete(run.resolve(ChecksumFile.FILE_NAME));

        assertConsistent();
    }

    /** Repeating the standalone scripts appends to the events but replaces the ledger. */
    @Test
    void acceptsProducerFromPreviousRun() throws Exception {
        List<String> events = new ArrayList<>(otherProducerEvents("p0"));
        events.addAll(Files.readAllLines(run.resolve("events.jsonl")));
        Files.write(run.resolve("events.jsonl"), events);
        Files.delete(run.resolve(ChecksumFile.FILE_NAME));

        assertConsistent();
    }

    @Test
    void acceptsVerdictWithCharactersThatMarkdownEscapes() throws Exception {
        Path verdictFile = run.resolve("verdict.json");
        String text = "" + JSON.std.mapFrom(Files.readString(verdictFile)).get("text");
        String textWithMarkup = text + " Read <b> & `a<b`, and 3 < 5.".repeat(9);
        Files.writeString(verdictFile, Files.readString(verdictFile).replace(text, textWithMarkup));

        for (String name : List.of("notebook.md", "notebook.ipynb")) {
            String written = Files.readString(run.resolve(name));
            assertTrue(written.contains(Markdown.sentence(text)), written);
            String changed = written.replace(Markdown.sentence(text), Markdown.sentence(textWithMarkup));
            Files.writeString(run.resolve(name), changed);
        }
        Files.delete(run.resolve(ChecksumFile.FILE_NAME));

        assertConsistent();
    }

    /** No other file repeats the data in perf.hlog, so only the checksum can reveal a change. */
    @Test
    void detectsChangedHistogramLogByChecksum() throws Exception {
        Files.writeString(run.resolve("perf.hlog"), "#[Histogram log format version 1.2]\n");

        assertEquals(
                List.of("perf.hlog doesn't match its checksum, so it was modified after the run."),
                remarks(Remark.Kind.DISAGREES));
    }

    /** Git and email programs can convert line endings. */
    @Test
    void acceptsWindowsLineEndings() throws Exception {
        try (Stream<Path> files = Files.list(run)) {
            for (Path file : files.toList()) {
                Files.writeString(file, Files.readString(file).replace("\n", "\r\n"));
            }
        }

        assertConsistent();
        assertEquals(List.of(), remarks(Remark.Kind.NOTE));
    }
}
