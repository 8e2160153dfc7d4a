package scripts.lib.teaching.grade;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import scripts.lib.core.os.ChecksumFile;

/**
 * The evidence that {@link ComparedRun} uses to find copies and their source.
 *
 * @param fileNames the run files that were submitted
 * @param signature the combined {@link FileSignature}, which is equal for identical submissions
 * @param fingerprints values from the event stream that an edited copy retains
 * @param eventsChecksum the checksum that the run recorded for its events when it ended, or an empty string
 */
record RunContent(List<String> fileNames, String signature, Set<Long> fingerprints, String eventsChecksum) {
    /** Describes a submission that doesn't contain a readable run. */
    static RunContent of(String signature) {
        return new RunContent(List.of(), signature, Set.of(), "");
    }

    static RunContent read(Path directory, Set<Long> fingerprints) throws IOException {
        List<String> fileNames = RunFiles.ALL.stream()
                .filter(name -> RunFiles.isRegularFile(directory.resolve(name)))
                .toList();

        // Editing the notebook doesn't turn a copy into another run, so the notebook counts only if it is alone.
        boolean hasMarker = fileNames.stream().anyMatch(RunFiles.RUN_MARKERS::contains);
        List<String> signatures = new ArrayList<>();
        for (String name : fileNames) {
            if (!hasMarker || RunFiles.RUN_MARKERS.contains(name)) {
                signatures.add(FileSignature.of(directory.resolve(name)));
            }
        }

        String eventsChecksum = ChecksumFile.read(directory).getOrDefault(RunFiles.EVENTS, "");
        return new RunContent(fileNames, FileSignature.combine(signatures), fingerprints, eventsChecksum);
    }
}
