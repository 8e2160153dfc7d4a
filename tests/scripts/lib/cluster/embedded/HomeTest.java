package scripts.lib.cluster.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static support.TestCluster.cluster;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.Cluster;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.faults.power.DiskCut;
import support.ChildArchive;
import support.Terminal;
import support.TestCluster;
import support.TestRun;

/** Checks what a kill or a full disk leaves of the cluster's folder: the cluster, or none; never a part of one. */
@Tag("processes")
public class HomeTest {
    @TempDir
    Path temp;

    /** Runs a class where it may mount what it likes, and has all ports. Returns what it prints. */
    public static String isolated(Class<?> main, Path folder) throws Exception {
        assumeTrue(Terminal.has("unshare"), "a mount namespace needs Linux with unshare");

        String network = "(ip link set lo up || busybox ip link set lo up) 2> /dev/null; exec \"$@\"";
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "--net", "sh", "-c", network, "sh"));
        command.addAll(ChildArchive.java());
        command.addAll(List.of(main.getName(), folder.toString()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(Map.of("KRAFT_LAB_HOME", folder + "/home", "LC_ALL", "C.UTF-8"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assumeTrue(!output.startsWith("unshare:"), "no mount namespace can be made here: " + output);
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    private static void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), List.of(command) + ": " + output);
    }

    /** Makes the folder of a stopped cluster with a topic. */
    static void plant(Path dataDir) throws IOException {
        for (int id : NodeSpec.IDS) {
            OursTest.plantNode(dataDir, id);
            Path data = dataDir.resolve(NodeSpec.name(id)).resolve("data");
            for (String partition : List.of("__cluster_metadata-0", "__consumer_offsets-3", "critical_data-0")) {
                OursTest.file(data.resolve(partition).resolve("00000000000000000000.log"), partition);
            }
        }
        OwnFiles.replace(dataDir.resolve("cluster.json"), ClusterShape.before().json());
    }

    /** Deletes a cluster once for each file of its second node, which cannot be deleted: there it is cut off. */
    static class Deletions {
        public static void main(String... args) throws Exception {
            Path dataDir = Path.of(args[0]);
            plant(dataDir);
            Map<String, String> whole = OursTest.snapshot(dataDir);
            List<String> files =
                    whole.keySet().stream().filter(f -> f.startsWith("kafka02")).toList();
            for (String blocked : files) {
                plant(dataDir);
                Path file = dataDir.resolve(blocked);
                run("mount", "--bind", file.toString(), file.toString());
                EmbeddedCluster cluster = TestCluster.embedded(dataDir);
                assertThrows(IOException.class, cluster::deleteData, blocked);
                for (String mount : Files.readAllLines(Path.of("/proc/self/mounts"))) {
                    if (mount.split(" ")[1].startsWith(dataDir + "/")) run("umount", mount.split(" ")[1]);
                }
                TestCluster.Run next = cluster(dataDir, "down");
                assertEquals(0, next.code(), blocked + next);
                Map<String, String> left = OursTest.snapshot(dataDir);
                left.remove("lock");
                assertTrue(left.isEmpty() || left.equals(whole), () -> blocked + " was kept, and then " + left);
            }
            System.out.println(files.size() + " times");
        }
    }

    @Tag("slow")
    @Test
    void aDeletionThatIsCutOffLeavesTheClusterOrNone() throws Exception {
        assertEquals("12 times\n", isolated(Deletions.class, temp.resolve("cluster")));
    }

    /** The nodes serve all the same where only 'cluster up' was killed, and somebody may have used them since. */
    @Test
    void aClusterWithTopicsStaysAlthoughItsStartWasKilled() throws Exception {
        Path dataDir = temp.resolve("cluster");
        plant(dataDir);
        Files.createFile(dataDir.resolve(".kraft-lab-unfinished"));
        TestCluster.Run down = cluster(temp.resolve("cluster"), "down").exits(0);
        LocalCluster left = new LocalCluster(dataDir);
        assertTrue(left.hasData(), down.toString());
        assertEquals(Set.of("critical_data"), left.topics());
    }

    /** A version that left no mark was killed then: one voter knew of a first election, and the others did not. */
    @Test
    void nodesWithoutTheOthersThatNeverServedAreNoCluster() throws Exception {
        LocalCluster cluster = new LocalCluster(temp.resolve("cluster"));
        cluster.makeFolder();
        cluster.reshape(new ClusterSettings().make());
        NodeSettings settings = new NodeSettings(cluster, Timeouts.FAST, "256m", "256m", false, false);
        LocalNode first = cluster.node(1);
        first.prepare(settings.properties(first));
        settings.format(first, settings.clusterId());
        settings.noteElection(first);
        assertTrue(first.isFormatted() && cluster.isUnfinished() && !cluster.hasData());

        Path metadata = first.data.resolve("__cluster_metadata-0");
        Files.writeString(metadata.resolve("00000000000000000000.log"), "a record");
        assertTrue(cluster.hasData(), "the others' disks were lost");
    }

    // ---- Files that are empty, as a crash of the machine leaves them ----

    /** Plants three nodes of which a file is empty. */
    private Path plantEmpty(String file) throws Exception {
        Path dataDir = temp.resolve("cluster");
        OwnFiles.delete(dataDir);
        plant(dataDir);
        return Files.writeString(dataDir.resolve(file), "");
    }

    /** What is refused then is also said, with what to do about it. */
    @Tag("slow")
    @Test
    void noEmptyFileLocksTheFolderUp() throws Exception {
        String all = "cluster.json kafka02/.kraft-lab kafka02/node.json kafka02/server.properties"
                + " kafka02/data/meta.properties client.properties";
        for (String file : all.split(" ")) {
            plantEmpty(file);
            for (String command : List.of("status", "logs kafka02", "down", "up --nodes 1")) {
                TestCluster.Run run = cluster(temp.resolve("cluster"), command.split(" "));
                assertFalse(
                        run.err().matches("(?s).*(Exception|wasn't created by).*"), file + ", " + command + ": " + run);
            }
            TestCluster.embedded(temp.resolve("cluster")).deleteData();
            assertEquals(
                    Set.of("lock"), OursTest.snapshot(temp.resolve("cluster")).keySet());
        }
    }

    @Test
    void aClusterThatCannotBeStartedSaysHowToGoOn() throws Exception {
        for (String file : List.of("cluster.json", "kafka02/data/meta.properties")) {
            Path empty = plantEmpty(file);
            Map<String, String> before = OursTest.snapshot(temp.resolve("cluster"));
            TestCluster.Run up = cluster(temp.resolve("cluster"), "up").exits(12);
            assertTrue(up.err().contains(empty.getFileName() + ""), up.err());
            assertTrue(
                    up.err()
                            .endsWith(". Run './jbang cluster up --fresh --data-dir " + temp.resolve("cluster")
                                    + "' to delete this cluster and create a new one.\n"),
                    up.err());
            Map<String, String> after = OursTest.snapshot(temp.resolve("cluster"));
            after.remove("lock");
            assertEquals(before, after);
        }
    }

    // ---- A full disk ----

    /** Starts a cluster on disks that are full sooner or later. */
    static class FullDisk {
        public static void main(String... args) throws Exception {
            Path disk = Files.createDirectories(Path.of(args[0]));
            Path dataDir = disk.resolve("cluster");
            String[] up = {"up", "--data-dir", dataDir.toString()};
            for (int kib = 4; kib <= 24; kib += 4) {
                run("mount", "-t", "tmpfs", "-o", "size=" + kib + "k", "full", disk.toString());
                TestCluster.Run full = TestCluster.run(Cluster::run, up);
                String sentence =
                        "There is no space left in " + dataDir + ". Free some space, or choose another directory";
                assertTrue(full.err().contains(sentence), kib + " KiB: " + full);
                assertEquals(1, full.code());
                assertTrue(TestCluster.processesOf(dataDir).isEmpty(), kib + " KiB: a node runs");
                LocalCluster left = new LocalCluster(dataDir);
                left.requireOurs();
                left.requireWhole();
                assertFalse(left.hasData() || left.isUnfinished(), kib + " KiB");
                for (var file : OursTest.snapshot(dataDir).entrySet()) {
                    boolean isCut = file.getKey().endsWith(".new")
                            || file.getValue().isEmpty() && !file.getKey().matches("lock|.*/server.log");
                    assertFalse(isCut, kib + " KiB: " + file);
                }
                run("umount", disk.toString());
            }
        }
    }

    /** Cuts the power of a node whose disk has no room for the copy of what is lost. */
    static class FullDiskCut {
        public static void main(String... args) throws Exception {
            Path disk = Files.createDirectories(Path.of(args[0]));
            run("mount", "-t", "tmpfs", "-o", "size=24k", "full", disk.toString());
            LocalNode node = new LocalNode(ClusterShape.before().nodes().get(0), disk);
            Path log = OursTest.file(node.data.resolve("t-0/00000000000000000000.log"), "x".repeat(16_000));
            assertThrows(IOException.class, () -> new DiskCut(node).make(List.of(new DiskCut.End(log, 1000, 1))));
            assertEquals(16_000, Files.size(log));
            assertFalse(Files.exists(node.powerCut), "the copies take the room that is missing");
        }
    }

    @Test
    void aPowerCutOnAFullDiskLeavesTheLogWhole() throws Exception {
        assertEquals("", isolated(FullDiskCut.class, temp.resolve("disk")));
    }

    @Tag("slow")
    @Test
    void aFullDiskIsASentenceAndLeavesNoPartOfAFile() throws Exception {
        assertEquals("", isolated(FullDisk.class, temp.resolve("disk")));
    }

    /** Starts a node in a folder with a difficult name, while the cache of its classes is on a full disk. */
    static class FullCache {
        public static void main(String... args) throws Exception {
            Path cache = Files.createDirectories(Path.of(args[0], "home", "cache"));
            run("mount", "-t", "tmpfs", "-o", "size=4k,mode=700", "full", cache.toString());
            Files.write(cache.resolve("theirs"), new byte[4096]);
            Path dataDir = Path.of(args[0], " \u0418\u0432\u0430\u043d's \\ #1! {a=b:c} 100% \"x\" ", "cluster");
            TestCluster.Run up = cluster(dataDir, "up", "--nodes", "1");
            TestCluster.Run down = cluster(dataDir, "down");
            assertEquals(0, up.code(), up.toString());
            assertTrue(
                    up.err().contains("kafka01 will start more slowly, because it can't use a CDS archive: "),
                    up.toString());
            assertTrue(
                    down.out().matches("(?s)Stopped 1 node\\. The cluster's data \\(.*\\) is still in .*"),
                    down.toString());
            assertTrue(down.out().contains("run `./jbang cluster delete --data-dir '"), down.toString());
            assertEquals(0, down.code(), down.toString());
        }
    }

    @Tag("slow")
    @Test
    void aNodeStartsInAnyFolderAndWithAFullCache() throws Exception {
        TestRun.needs("cluster");
        assertEquals("", isolated(FullCache.class, temp));
    }
}
