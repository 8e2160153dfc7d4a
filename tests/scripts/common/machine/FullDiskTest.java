package scripts.common.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import scripts.CreateTopic;
import scripts.MergeLatency;
import scripts.Outages;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.lib.checks.delivery.LedgerReader;
import scripts.lib.checks.delivery.LoadChecker;
import scripts.lib.checks.delivery.LoadLedger;
import scripts.lib.clients.group.MemberLedger;
import scripts.lib.cluster.embedded.ClassArchive;
import scripts.lib.cluster.embedded.OursTest;
import scripts.lib.core.events.EventFields;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.RangeLedger;
import scripts.lib.steps.perftest.TestLoads;
import scripts.lib.steps.resilientproducer.TestSenders;
import support.ChildArchive;
import support.KnownProducer;
import support.TestCluster;

/**
 * Proves that a full disk is named with the file, harms no file that is there, and never makes a later check pass: on a
 * small disk of its own, in a child process that alone sees it.
 */
@Tag("slow")
class FullDiskTest {
    private static final String LOAD = "--topic t --num-records 300 --throughput 1000 --record-size 10 -b localhost:1";

    @Test
    void aFullDiskHarmsNothing(@TempDir Path disk) throws Exception {
        String mount = "mount -t tmpfs -o size=64k small \"$1\" && echo mounted && exec java -cp \"$2\" \"$0\" \"$1\"";
        Process child = new ProcessBuilder(List.of(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        mount.replace(" java ", " '" + ClassArchive.java() + "' "),
                        FullDiskTest.class.getName(),
                        disk.toString(),
                        System.getProperty("java.class.path")))
                .redirectErrorStream(true)
                .start();
        String output = new String(child.getInputStream().readAllBytes(), UTF_8);
        assumeTrue(output.startsWith("mounted"), "no small disk can be mounted here: " + output);
        assertEquals(0, child.waitFor(), output);
    }

    @Test
    void anAnswerThatCannotBeWrittenIsAnError() throws Exception {
        Path full = Path.of("/dev/full");
        assumeTrue(Files.exists(full), "there is no " + full);
        for (Class<?> script : List.of(CreateTopic.class, ResilientProducer.class, Outages.class)) {
            String[] java = ChildArchive.java().toArray(String[]::new);
            String[] help = TestCluster.with(java, script.getName(), "--help");
            Process child =
                    new ProcessBuilder(help).redirectOutput(full.toFile()).start();
            String said = new String(child.getErrorStream().readAllBytes(), UTF_8);
            assertEquals(
                    "1 The output couldn't be written. Check whether the disk is full.\n",
                    child.waitFor() + " " + said);
        }
    }

    /** A named pipe reports the size of the file system that contains it, as /dev/stdout may on macOS. */
    @Test
    void aPipeWithoutAReaderIsNotAFullDisk(@TempDir Path directory) throws Exception {
        String closedPipe = "mkfifo pipe && exec 3<> pipe 4> pipe 3<&- && exec \"$@\" --help >&4";
        for (Class<?> script : List.of(WatchIsr.class, Outages.class)) {
            Files.deleteIfExists(directory.resolve("pipe"));
            List<String> command = new ArrayList<>(List.of("sh", "-c", closedPipe, "sh"));
            command.addAll(ChildArchive.java());
            command.add(script.getName());

            Process child =
                    new ProcessBuilder(command).directory(directory.toFile()).start();

            assertEquals("", new String(child.getErrorStream().readAllBytes(), UTF_8));
            assertEquals(0, child.waitFor());
        }
    }

    /** Runs in the child. @param args the small disk */
    public static void main(String... args) throws Exception {
        try {
            disk = Path.of(args[0]);
            oldFilesStayWhole();
            whatIsCutOffIsIncomplete();
            System.exit(0);
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static Path disk;

    private static void oldFilesStayWhole() throws Exception {
        Path log = disk.resolve("old.hlog"), load = disk.resolve("load.jsonl"), group = disk.resolve("group.jsonl");
        Path percentiles = disk.resolve("old.hgrm"), ledger = disk.resolve("run.jsonl");
        String[] both = (LOAD + " --hdr-log " + log + " --ledger " + load).split(" +");
        assertEquals(0, TestLoads.run(connector(), TestCluster.quiet(), TestCluster.quiet(), both));
        Callable<Integer> merge = () -> {
            TestCluster.Run run = TestCluster.run(MergeLatency::run, "" + log, "--percentiles", "" + percentiles);
            assertEquals(run.code() == 0, run.err().isEmpty(), run.toString());
            return run.code();
        };
        assertEquals(0, merge.call());
        Files.writeString(ledger, "{\"ledger\":2}\n{\"end\":true}\n");
        EventFields head = new EventFields().with("processing", 1).with("group", "g".repeat(3000));
        MemberLedger.begin(group.toFile(), head);
        Map<String, String> before = OursTest.snapshot(disk);
        fill();
        assertFull("--hdr-log " + log, () -> TestLoads.measure(connector(), LOAD + " --hdr-log " + log));
        assertFull("--ledger " + load, () -> TestLoads.measure(connector(), LOAD + " --ledger " + load));
        assertFull("--ledger " + group, () -> MemberLedger.begin(group.toFile(), head));
        assertFull("--ledger " + ledger, () -> TestSenders.writeLedger(ledger, List.of("{\"ledger\":2}"), List.of()));
        assertEquals(2, merge.call());
        Files.delete(disk.resolve("fill"));
        assertEquals(before, OursTest.snapshot(disk));
    }

    private static void whatIsCutOffIsIncomplete() throws Exception {
        Path load = disk.resolve("load.jsonl"), ledger = disk.resolve("run.jsonl"), log = disk.resolve("old.hlog");
        RangeLedger ranges = new RangeLedger(load, 1, "t", "id", new Properties());
        RangeLedger.Part part = ranges.part();
        part.acknowledged(0, 1);
        ranges.checkpoint();
        LongStream.range(2, 2000).forEach(n -> part.acknowledged(0, 2 * n));
        assertFull("--ledger " + load, () -> ranges.finish(new RangeLedger.End(0, 0, 1000)));
        Map<String, LoadChecker> checkers = new TreeMap<>();
        LoadLedger.read(load.toFile(), checkers);
        assertTrue(
                checkers.get("t").incomplete.toString().contains("is unfinished"), "" + checkers.get("t").incomplete);

        String header = "{\"ledger\":2,\"run\":\"R\",\"producer\":\"P\",\"topic\":\"t\",\"startOffsets\":[0]}";
        List<String> records = LongStream.range(1, 3000)
                .mapToObj(
                        seq -> "{\"seq\":" + seq + ",\"partition\":0,\"offset\":" + seq + ",\"at\":1,\"latencyUs\":1}")
                .toList();
        assertFull("--ledger " + ledger, () -> TestSenders.writeLedger(ledger, List.of(header), records));
        assertTrue(LedgerReader.read(ledger.toFile()).get(0).truncated.contains("is unfinished"));

        Files.delete(log);
        Files.writeString(ledger, "room for the beginning");
        fill();
        Files.delete(ledger);
        String options = LOAD + " --hdr-log " + log + " --reporting-interval 10 --num-records 2500";
        StringWriter err = new StringWriter();
        assertEquals(1, TestLoads.run(connector(), TestCluster.quiet(), new PrintWriter(err), options.split(" +")));
        assertTrue(err.toString().contains("Cannot write --hdr-log " + log + ": the disk may be full"), "" + err);
    }

    private static void assertFull(String file, Executable action) {
        RuntimeException exit = assertThrows(RuntimeException.class, action);
        String sentence = exit.getMessage().replace("No space left on device", "the disk may be full");
        assertEquals("Cannot write " + file + ": the disk may be full. Choose another file.", sentence);
    }

    private static void fill() throws IOException {
        try (OutputStream out = Files.newOutputStream(disk.resolve("fill"))) {
            while (true) out.write(new byte[512]);
        } catch (IOException full) {
            // as it should be
        }
    }

    private static Connector connector() {
        return TestLoads.stubbed(new KnownProducer(-1, null), null);
    }
}
