package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static scripts.lib.teaching.grade.TestArchives.bytes;
import static scripts.lib.teaching.grade.TestArchives.filesOf;
import static scripts.lib.teaching.grade.TestArchives.gzip;
import static scripts.lib.teaching.grade.TestArchives.tar;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.experiments.lab.PlantedSubmission;

/** Tests that tar archives are graded, and that a hostile or damaged one only gets a row that says so. */
class TarArchiveTest {
    private static final int MAX_BYTES = 4 << 20;
    private static final byte[] VERDICT = bytes("{\"verdict\":\"pass\"}");

    @TempDir
    Path directory;

    private String result(String name, byte[] archive) throws IOException {
        Grades grades = Graded.read(List.of(Files.write(directory.resolve(name), archive)), MAX_BYTES);

        assertEquals(1, grades.students.size());
        return new StudentResults(grades, Grades.messages("en")).result(grades.students.get(0));
    }

    private static TarArchiveEntry link(String name, byte type, Path target) {
        TarArchiveEntry link = new TarArchiveEntry(name, type);
        link.setLinkName(target.toString());
        return link;
    }

    @Test
    void readsEachCompressionRegardlessOfTheExtension() throws Exception {
        Path run = new PlantedSubmission(1, "student-a", "en").write(directory.resolve("run"));
        byte[] tar = tar(filesOf(run, "./runs/1/"));
        ByteArrayOutputStream bzip2 = new ByteArrayOutputStream();
        try (OutputStream out = new BZip2CompressorOutputStream(bzip2)) {
            out.write(tar);
        }

        assertEquals("fine", result("run.tar", tar));
        assertEquals("fine", result("run.tar.bz2", bzip2.toByteArray()));
        for (String name : List.of("run.tar.gz", "run.TGZ", "run.tar-1.gz", "renamed.zip")) {
            assertEquals("fine", result(name, gzip(tar)), name);
        }
    }

    @Test
    void neverWritesToThePathOfAnEntry() throws Exception {
        Path escaped = directory.resolve("escaped");
        for (String prefix : List.of("", "../".repeat(20))) {
            byte[] tar = tar(Map.of(prefix + escaped + "/verdict.json", VERDICT));

            assertEquals("events.jsonl is missing", result("paths.tar", tar));
            assertFalse(Files.exists(escaped));
        }
    }

    @Test
    void neverFollowsLinks() throws Exception {
        Path outside = Files.createDirectory(directory.resolve("outside"));
        Path events = Files.writeString(outside.resolve("events.jsonl"), "not an event\n");
        byte[] tar = tar(
                Map.of("run/verdict.json", VERDICT, "run/out/note.txt", VERDICT),
                link("run/events.jsonl", TarConstants.LF_SYMLINK, events),
                link("run/ledger.jsonl", TarConstants.LF_LINK, events),
                link("run/out", TarConstants.LF_SYMLINK, outside));

        assertEquals("events.jsonl is missing", result("links.tar", tar));
        assertFalse(Files.exists(outside.resolve("note.txt")));
    }

    @Test
    void limitsTheUnpackedSizeAndTheHeaders() throws Exception {
        byte[] largeFile = gzip(tar(Map.of("unrelated.bin", new byte[2 * MAX_BYTES])));
        TarArchiveEntry commented = new TarArchiveEntry("run/");
        commented.addPaxHeader("comment", "a".repeat(MAX_BYTES / 2));
        byte[] largeHeader = gzip(tar(Map.of(), commented));

        assertEquals("unreadable: it unpacks to more than 4 MB", result("file.tar.gz", largeFile));
        assertEquals("unreadable: it unpacks to more than 1 MB", result("header.tar.gz", largeHeader));
    }

    /** An archive that ends between two entries would otherwise lose the remaining students without a message. */
    @Test
    void rejectsTruncatedArchive() throws Exception {
        byte[] tar = tar(Map.of("student-a/verdict.json", VERDICT, "student-b/verdict.json", VERDICT));
        int firstEntryBytes = new String(tar, StandardCharsets.ISO_8859_1).indexOf("student-b/");
        int boundary = firstEntryBytes - firstEntryBytes % TarConstants.DEFAULT_RCDSIZE;
        byte[] compressed = gzip(tar);

        assertEquals("unreadable: it is truncated", result("cut.tar", Arrays.copyOf(tar, boundary)));
        assertEquals(
                "unreadable: it is truncated", result("cut.tgz", Arrays.copyOf(compressed, compressed.length - 4)));
    }
}
