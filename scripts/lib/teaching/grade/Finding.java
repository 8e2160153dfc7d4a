package scripts.lib.teaching.grade;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of scanning one submitted file, directory or archive.
 *
 * @param path the command-line argument, followed by the names of the directories and archives below it
 * @param run the run at this path, or a placeholder if the path couldn't be read
 * @param signature the {@link FileSignature} of a file that doesn't belong to a run
 */
record Finding(
        List<String> path,
        Kind kind,
        List<Finding> children,
        Optional<GradedRun> run,
        String signature,
        List<WrittenReason> reasons) {
    enum Kind {
        /** A directory or an archive. */
        CONTAINER,
        /** A file that was graded as part of a run. */
        RUN_FILE,
        OTHER_FILE
    }

    static Finding container(List<String> path, List<Finding> children) {
        return new Finding(path, Kind.CONTAINER, children, Optional.empty(), FileSignature.NONE, List.of());
    }

    static Finding file(List<String> path, Kind kind, String signature, List<WrittenReason> reasons) {
        return new Finding(path, kind, List.of(), Optional.empty(), signature, reasons);
    }

    static Finding rejected(List<String> path, Remark reason, String signature) {
        return container(path, List.of()).withRun(GradedRun.rejected(reason, RunContent.of(signature)), List.of());
    }

    Finding withRun(GradedRun graded, List<WrittenReason> addedReasons) {
        List<WrittenReason> all =
                Stream.concat(reasons.stream(), addedReasons.stream()).toList();
        return new Finding(path, kind, children, Optional.of(graded), signature, all);
    }

    Finding withoutChildren() {
        return new Finding(path, kind, List.of(), run, signature, reasons);
    }

    String name() {
        return RunNames.fileName(path.getLast());
    }

    /** Returns this finding and all findings below it. */
    Stream<Finding> flatten() {
        return Stream.concat(Stream.of(this), children.stream().flatMap(Finding::flatten));
    }

    boolean containsRun() {
        return run.isPresent() || children.stream().anyMatch(Finding::containsRun);
    }

    /** Returns the files outside of any run. */
    Stream<Finding> otherFiles() {
        if (run.isPresent()) {
            return Stream.empty();
        }
        return kind == Kind.OTHER_FILE ? Stream.of(this) : children.stream().flatMap(Finding::otherFiles);
    }
}
