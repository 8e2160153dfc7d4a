package scripts.crashtest.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.RunLock;
import scripts.lib.experiments.engine.LabFolder;

/**
 * The directory that --out names. With --replace, an earlier run in it is deleted, but never anything else.
 *
 * @param ownFiles the files that other options of this command write, which may be in the directory too
 */
public record OutDirectory(Path path, boolean replaces, Set<Path> ownFiles) {
    /** The marker stays in case the deletion is interrupted, and the options stay because users edit them. */
    private static final Pattern KEPT = Pattern.compile("\\.kraft-lab|crash-test\\.args(\\.before-\\d+)?");

    private static final Pattern LOCK = Pattern.compile("\\.kraft-lab-lock");

    /** An exploration had no permission to delete these, so they stay where they are. */
    private static final Pattern UNDELETABLE = Pattern.compile("undeletable-\\d+");

    private static final Pattern RUN_FILE = Pattern.compile("(events\\.jsonl|history\\.jsonl|verdict\\.json"
            + "|report\\.html|SHA256SUMS|(scenario|schedule|failure|missing|sink-\\d+)\\.txt"
            + "|(setup|sink-errors|app-\\d+|companion-\\d+)\\.log)(\\.new)?|(state|companion|reference)-\\d+");

    /** An exploration has a directory for each run that it keeps. */
    private static final Pattern TRIAL = Pattern.compile("schedule-\\d+|trial");

    private static final Pattern EXPLORATION_FILE = Pattern.compile("(failure|schedule)\\.txt");

    /** Throws {@link Cli.Exit} unless the directory is unused afterwards. */
    public void prepare() throws IOException, InterruptedException {
        if (!Files.exists(path) || OwnFiles.isEmpty(path)) {
            return;
        }
        if (!replaces) {
            throw refusal("already exists and isn't an empty directory"
                    + (LabFolder.isRun(path) ? ". To delete the earlier run in it, add --replace" : ""));
        }
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            throw refusal("is a file or a link, so --replace leaves it alone");
        }

        // The lock would add a file, so it is taken only in a directory that is known to be ours.
        findEarlierResults(path);
        if (LabFolder.isRun(path) || entries(path).stream().anyMatch(OutDirectory::isTrial)) {
            deleteEarlierResults();
        }
    }

    /** Throws {@link Cli.Exit} if replacing a directory would delete one of these files. */
    public static void requireOutside(Path directory, List<Path> files) throws IOException {
        for (Path file : files) {
            if (Files.isDirectory(directory) && file.toRealPath().startsWith(directory.toRealPath())) {
                throw new Cli.Exit(
                        Cli.REFUSED,
                        "--replace would delete " + file + ", which this run needs. Copy it to another directory.");
            }
        }
    }

    private void deleteEarlierResults() throws IOException, InterruptedException {
        try (RunLock lock = RunLock.take(path, "The directory " + path, "a crash-test that replaces a run")) {
            delete(findEarlierResults(path));
        }
    }

    /** Throws {@link Cli.Exit} if the directory has any other file, as that of a lab does. */
    private List<Path> findEarlierResults(Path directory) throws IOException, InterruptedException {
        boolean isRun = LabFolder.isRun(directory);
        List<Path> entries = entries(directory).stream()
                .filter(entry -> !matches(LOCK, entry) && !(isRun && matches(KEPT, entry)))
                .filter(entry -> !(directory.equals(path) && matches(UNDELETABLE, entry)))
                .toList();
        boolean isExploration = entries.stream().anyMatch(OutDirectory::isTrial);
        for (Path entry : entries) {
            if (isTrial(entry)) {
                findEarlierResults(entry);
                if (RunLock.isHeld(entry)) {
                    throw refusal("is in use by another exploration");
                }
            } else if (!(isRun && matches(RUN_FILE, entry)) && !(isExploration && matches(EXPLORATION_FILE, entry))) {
                throw refuseForeign(entry);
            }
        }
        return entries;
    }

    private static boolean isTrial(Path entry) {
        return matches(TRIAL, entry) && !Files.isSymbolicLink(entry) && LabFolder.isRun(entry);
    }

    private List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> ownFiles.stream().noneMatch(own -> isCopyOf(own, entry)))
                    .sorted()
                    .toList();
        }
    }

    /** An option's file includes the copies that are kept from earlier runs. */
    private static boolean isCopyOf(Path own, Path entry) {
        String name = entry.toAbsolutePath().normalize().toString().replaceFirst("\\.before-\\d+$", "");
        return own.toAbsolutePath().normalize().toString().equals(name);
    }

    private static boolean matches(Pattern name, Path entry) {
        return name.matcher(entry.getFileName().toString()).matches();
    }

    private void delete(List<Path> entries) {
        for (Path entry : entries) {
            try {
                OwnFiles.delete(entry);
                Files.deleteIfExists(entry); // The call above leaves a broken link.
            } catch (IOException e) {
                throw new Cli.Exit(Cli.FAILED, "Cannot delete " + entry + ": " + OwnFiles.reason(e) + ".");
            }
        }
    }

    private Cli.Exit refuseForeign(Path entry) {
        return refusal("contains " + path.relativize(entry) + ", which isn't part of a run of crash-test, so --replace"
                + " has deleted nothing");
    }

    private Cli.Exit refusal(String problem) {
        return new Cli.Exit(Cli.REFUSED, path + " " + problem + ". You can choose another directory with --out.");
    }
}
