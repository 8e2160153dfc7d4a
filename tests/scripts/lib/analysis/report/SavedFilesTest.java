package scripts.lib.analysis.report;

import static java.nio.charset.StandardCharsets.*;
import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.charset.Charset;
import java.nio.file.*;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.MergeLatency;
import scripts.Outages;
import support.Repository;
import support.TestCluster;

/** Saves a run's files as people and programs do: outages, merge-latency and report read the same in them. */
class SavedFilesTest {
    private static final Path RUN = Repository.ROOT.resolve("tests/released/dab7af2/run");

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "UTF-8,    '', events.jsonl,    perf.hlog",
        "UTF-16LE, '', events.jsonl,    perf.hlog",
        "UTF-16,   '', events.jsonl,    perf.HLOG",
        "UTF-8,    '', events.txt,      ycsb.hdr",
        "UTF-8,    gz, events.jsonl.gz, perf.hlog.gz",
        "UTF-16,   gz, events.jsonl.gz, perf.hlog.gz"
    })
    void areReadAsTheyWere(Charset charset, String packed, String events, String latencies) throws Exception {
        Path savedEvents = save("events.jsonl", charset, packed, events);
        Path savedLatencies = save("perf.hlog", charset, packed, latencies);
        assertSame(
                TestCluster.run(Outages::run, RUN + "/events.jsonl"), TestCluster.run(Outages::run, "" + savedEvents));
        assertSame(
                TestCluster.run(MergeLatency::run, RUN + "/perf.hlog"),
                TestCluster.run(MergeLatency::run, "" + savedLatencies));
        ReportRun original = read(RUN.resolve("events.jsonl"), RUN.resolve("perf.hlog"));
        ReportRun saved = read(savedEvents, savedLatencies);
        assertEquals(
                List.of(original.events(), 0L, original.latency),
                List.of(saved.events(), saved.damage().lines(), saved.latency));
        ReportRun followed = followed(savedEvents);
        assertEquals(
                List.of(original.events(), 0L),
                List.of(followed.events(), followed.damage().lines()));
    }

    private static ReportRun followed(Path file) throws Exception {
        ReportRun run =
                RunInputs.open(List.of("" + file), RunInputs.Reading.FOLLOWED).get(0);
        run.readNew();
        return run;
    }

    /** As report --serve does. */
    @ParameterizedTest
    @CsvSource({"UTF-8, ''", "UTF-8, gz", "UTF-16LE, ''"})
    void whatIsAddedToAFileIsReadOnce(Charset charset, String packed) throws Exception {
        Path file = save("events.jsonl", charset, packed, "events");
        byte[] day = Files.readAllBytes(file);
        ReportRun run = followed(file);
        long events = run.events();
        for (int days = 2; days < 4; days++) {
            Files.write(file, day, StandardOpenOption.APPEND);
            run.readNew();
            run.readNew();
            assertEquals(
                    List.of(days * events, 0L),
                    List.of(run.events(), run.damage().lines()));
        }
        Files.write(file, day);
        run.readNew();
        assertEquals(4 * events, run.events(), "it was written anew");
    }

    /** With Windows' line ends, and empty lines between. */
    private Path save(String name, Charset charset, String packed, String as) throws IOException {
        String text = Files.readString(RUN.resolve(name)).replace("\n", "\r\n\r\n");
        Path file = folder.resolve(as);
        OutputStream out = Files.newOutputStream(file);
        try (OutputStream packing = packed.isEmpty() ? out : new GZIPOutputStream(out)) {
            packing.write(text.getBytes(charset));
        }
        return file;
    }

    private static void assertSame(TestCluster.Run original, TestCluster.Run saved) {
        assertEquals(0, saved.code(), saved.toString());
        assertEquals(original.out(), saved.out());
    }

    private static ReportRun read(Path... files) throws Exception {
        List<String> names = List.of(files).stream().map(Path::toString).toList();
        ReportRun run = RunInputs.open(names, RunInputs.Reading.ONCE).get(0);
        run.readAll();
        return run;
    }

    /** A column of whole numbers that not all events have, and times. */
    @Test
    void numbersAndTimesMayBeAsDataFramesWriteThem() throws Exception {
        String text = Files.readString(RUN.resolve("events.jsonl"))
                .replaceAll("([:\\[,])(\\d+)(?=[,\\]}])", "$1$2.0")
                .replaceAll("(-\\d\\d)T([\\d:.]+)Z", "$1 $2+00:00");
        Path file = Files.writeString(folder.resolve("events.jsonl"), text);
        assertSame(TestCluster.run(Outages::run, RUN + "/events.jsonl"), TestCluster.run(Outages::run, "" + file));
    }

    @Test
    void anotherEncodingIsNamed() throws Exception {
        Path file = folder.resolve("events.jsonl");
        Files.write(file, "{\"ts\":\"2026-11-23T12:40:32.938153Z\",\"type\":\"f\u00fcr\"}\n{}\n".getBytes(ISO_8859_1));
        TestCluster.Run run = TestCluster.run(Outages::run, file.toString()).exits(14);
        assertTrue(run.err().contains("line 1 of " + file + ", not in UTF-8"), run.err());
    }

    /** It may go on for ever. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void whatIsNoHistogramLogIsRefusedAtItsFirstLines() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", "" + pipe).start().waitFor());
        Process writer = new ProcessBuilder("sh", "-c", "exec yes > '" + pipe + "'").start();
        try {
            TestCluster.Run run = TestCluster.run(MergeLatency::run, "" + pipe);
            assertEquals(pipe + " is not a histogram log; perf --hdr-log writes one.\n", run.err());
        } finally {
            writer.destroy();
        }
    }

    /** 200 MB that take no place on the disk. */
    @Test
    void whatHasNoLinesIsRefusedAtALimit() throws Exception {
        File file = folder.resolve("events.jsonl").toFile();
        try (RandomAccessFile zeros = new RandomAccessFile(file, "rw")) {
            zeros.setLength(200 << 20);
        }
        String refusal = file + " has a line of more than 16 MB: it is a file of another kind.\n";
        for (TestCluster.Run run : List.of(
                TestCluster.run(Outages::run, file.toString()),
                TestCluster.run(MergeLatency::run, file.toString()),
                ReportTest.report(file))) {
            assertEquals(List.of(2, refusal, ""), List.of(run.code(), run.err(), run.out()));
        }
    }
}
