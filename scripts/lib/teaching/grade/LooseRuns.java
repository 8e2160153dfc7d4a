package scripts.lib.teaching.grade;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reassembles runs from files that were uploaded one by one. Course systems put the student's name before each file's
 * name, and add a number if the student uploads the file again.
 */
final class LooseRuns {
    /** Matches the number in {@code events-1.jsonl} or {@code events (1).jsonl}. */
    private static final String UPLOAD_NUMBER = "(-\\d{1,3}| ?\\(\\d{1,3}\\))(?=\\.\\w+$|$)";

    /** @param name the file's name in a run directory */
    private record Part(String owner, String name) {}

    private LooseRuns() {}

    /** Returns the files of each run, keyed by their names in a run directory. */
    static List<Map<String, SubmittedFile>> group(List<SubmittedFile> files) {
        List<Map<String, SubmittedFile>> runs = new ArrayList<>();
        Map<String, Map<String, SubmittedFile>> runsByOwner = new HashMap<>();
        for (SubmittedFile file : files) {
            Optional<Part> parsed = parse(file.name());
            if (parsed.isEmpty() || file.type() != SubmittedFile.Type.REGULAR) {
                continue;
            }

            Part part = parsed.get();
            Map<String, SubmittedFile> run = runsByOwner.get(part.owner());
            if (run == null || run.containsKey(part.name())) {
                run = new LinkedHashMap<>();
                runsByOwner.put(part.owner(), run);
                runs.add(run);
            }
            run.put(part.name(), file);
        }

        runs.removeIf(run -> RunFiles.RUN_MARKERS.stream().noneMatch(run::containsKey));
        return runs;
    }

    private static Optional<Part> parse(String path) {
        String name = path.replaceFirst(UPLOAD_NUMBER, "");
        Optional<CourseSystem.Label> label = CourseSystem.parseFlat(RunNames.fileName(path));

        // The longest match keeps load-ledger.jsonl from being taken for ledger.jsonl.
        return RunFiles.ALL.stream()
                .filter(name::endsWith)
                .max(Comparator.comparing(String::length))
                .map(runFile -> {
                    String prefix = name.substring(0, name.length() - runFile.length());
                    String ownPrefix = label.map(parts -> parts.fileName().replaceFirst(UPLOAD_NUMBER, ""))
                            .map(uploaded -> uploaded.replace(runFile, ""))
                            .orElse(prefix);
                    return new Part(label.map(CourseSystem.Label::owner).orElse("") + "/" + ownPrefix, runFile);
                });
    }
}
