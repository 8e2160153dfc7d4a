package scripts.lib.teaching.grade;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Finds runs that were submitted more than once, even if names and some events were edited in the copy. */
final class DuplicateDetector {
    /** Two runs are duplicates if they share at least this fraction of the smaller run's fingerprints. */
    private static final double MIN_SHARED_RATIO = 0.3;

    private final List<String> names;
    private final List<GradedRun> runs;
    private final List<List<Remark>> remarksByRun = new ArrayList<>();

    private DuplicateDetector(List<String> names, List<GradedRun> runs) {
        this.names = names;
        this.runs = runs;
        runs.forEach(run -> remarksByRun.add(new ArrayList<>()));
    }

    /**
     * Returns the remarks about each run, in the order of the runs.
     *
     * @param names the submission name of each run
     */
    static List<List<Remark>> detect(List<String> names, List<GradedRun> runs) {
        DuplicateDetector detector = new DuplicateDetector(names, runs);
        detector.compareFingerprints();
        for (int run = 0; run < runs.size(); run++) {
            detector.checkStudentName(run);
        }
        return detector.remarksByRun;
    }

    private void compareFingerprints() {
        Map<Long, Integer> firstRunByFingerprint = new HashMap<>();
        for (int run = 0; run < runs.size(); run++) {
            int[] sharedCounts = new int[runs.size()];
            for (long fingerprint : runs.get(run).fingerprints()) {
                Integer earlierRun = firstRunByFingerprint.putIfAbsent(fingerprint, run);
                if (earlierRun != null) {
                    sharedCounts[earlierRun]++;
                }
            }

            for (int earlierRun = 0; earlierRun < run; earlierRun++) {
                int shared = sharedCounts[earlierRun];
                int smallerCount = Math.min(fingerprintCount(run), fingerprintCount(earlierRun));
                if (shared > 0 && shared >= MIN_SHARED_RATIO * smallerCount) {
                    reportDuplicate(run, earlierRun);
                    reportDuplicate(earlierRun, run);
                }
            }
        }
    }

    private int fingerprintCount(int run) {
        return runs.get(run).fingerprints().size();
    }

    /** A run that is evidently the original gets only a note. */
    private void reportDuplicate(int run, int duplicate) {
        boolean isOriginal = looksCopied(duplicate, run) && !looksCopied(run, duplicate);
        String duplicateName = names.get(duplicate);
        Remark remark = isOriginal ? Remark.note("copied", duplicateName) : Remark.disagrees("copy", duplicateName);
        remarksByRun.get(run).add(remark);
    }

    /** Returns true if the run names the student who submitted its duplicate, or if its files were altered. */
    private boolean looksCopied(int run, int duplicate) {
        String student = studentIn(run);
        boolean namesOtherStudent =
                !student.isEmpty() && !isSubmittedBy(run, student) && isSubmittedBy(duplicate, student);
        return namesOtherStudent || runs.get(run).has(Remark.Kind.DISAGREES);
    }

    /** Adds a remark if the run names a student who matches another submission, but not this one. */
    private void checkStudentName(int run) {
        String student = studentIn(run);
        if (student.isEmpty() || isSubmittedBy(run, student)) {
            return;
        }

        // A name alone is weak evidence. Two students may share one, or may spell it in another alphabet.
        List<Remark> remarks = remarksByRun.get(run);
        Remark.Kind kind = remarks.isEmpty() ? Remark.Kind.NOTE : Remark.Kind.DISAGREES;
        IntStream.range(0, runs.size())
                .filter(other -> other != run && isSubmittedBy(other, student))
                .findFirst()
                .ifPresent(other -> remarks.add(new Remark(kind, "student", student, names.get(other))));
    }

    private String studentIn(int run) {
        return runs.get(run).setup().text("student", "");
    }

    /** Compares complete words, so that the student "Li" doesn't match the submission "Olivia". */
    private boolean isSubmittedBy(int run, String student) {
        return splitIntoWords(names.get(run)).containsAll(splitIntoWords(student));
    }

    private static Set<String> splitIntoWords(String name) {
        return Set.copyOf(List.of(name.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+")));
    }
}
