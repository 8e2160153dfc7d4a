package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.nio.file.*;
import java.util.Optional;
import scripts.lib.core.os.OwnFiles;

/** Whose the data of the nodes is: what a run began is its own to delete, until 'cluster up' makes it the user's. */
public final class RunData {
    private final Path note;

    public RunData(LocalCluster cluster) {
        note = cluster.dataDir.resolve("begun-by-run");
    }

    /** Notes the folder of the run that begins the data. */
    public void begin(Path run) throws IOException {
        OwnFiles.replace(note, run.toString());
    }

    /** Returns the run that has begun the data; nothing if it is the user's. */
    public Optional<String> run() throws IOException {
        boolean isNoted = Files.isRegularFile(note, LinkOption.NOFOLLOW_LINKS);
        return isNoted ? Optional.of(Files.readString(note)) : Optional.empty();
    }

    /** Makes it the user's, whoever began it. */
    public void keep() throws IOException {
        Files.deleteIfExists(note);
    }
}
