package scripts.lib.teaching.grade;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import scripts.lib.core.os.ChecksumFile;

/** The files in a run directory that grading reads. */
final class RunFiles {
    static final String EVENTS = "events.jsonl";
    static final String VERDICT = "verdict.json";
    static final String LEDGER = "ledger.jsonl";
    static final String LOAD_LEDGER = "load-ledger.jsonl";
    static final String NOTEBOOK = "notebook.md";
    static final String JUPYTER_NOTEBOOK = "notebook.ipynb";
    static final String REPORT = "report.html";

    /** Students have no legitimate reason to change these files after the run. */
    static final List<String> IMMUTABLE =
            List.of(VERDICT, EVENTS, LEDGER, "consumers.jsonl", LOAD_LEDGER, "ledger-witness.jsonl", "perf.hlog");

    /**
     * Students may write answers in these files or regenerate them. The files can also appear next to runs, as a report
     * that compares several runs does. They therefore mark a directory as a run only if it contains no other runs.
     */
    static final List<String> EDITABLE = List.of(NOTEBOOK, JUPYTER_NOTEBOOK, REPORT);

    /** A directory that contains any of these files is a run. */
    static final List<String> RUN_MARKERS = List.of(EVENTS, VERDICT, LEDGER);

    /** Only these files are extracted for a run. */
    static final List<String> ALL = Stream.of(IMMUTABLE, EDITABLE, List.of(ChecksumFile.FILE_NAME))
            .flatMap(List::stream)
            .toList();

    private RunFiles() {}

    /** Returns false for a symbolic link, which could point outside the submission. */
    static boolean isRegularFile(Path file) {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
    }
}
