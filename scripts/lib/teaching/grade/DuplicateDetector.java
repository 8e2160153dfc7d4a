package scripts.lib.teaching.grade;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds submissions that several students handed in, even if names and some events were edited in a copy. Every pair
 * is compared, so the result doesn't depend on the order or on other copies.
 */
final class DuplicateDetector {
    /** Two runs are duplicates if they share at least this fraction of the smaller run's fingerprints. */
    private static final double MIN_SHARED_RATIO = 0.3;

    private final List<String> runNames;
    private final List<Submitter> submitters;
    private final List<GradedRun> runs;

    /** For each run, the indexes of the other students' runs that duplicate it. */
    private final List<List<Integer>> duplicates = new ArrayList<>();

    private DuplicateDetector(List<String> runNames, List<Submitter> submitters, List<GradedRun> runs) {
        this.runNames = runNames;
        this.submitters = submitters;
        this.runs = runs;
    }

    /**
     * Returns the remarks about each run, in the order of the runs.
     *
     * @param submitters the student who handed in each run
     */
    static List<List<Remark>> detect(List<String> runNames, List<Submitter> submitters, List<GradedRun> runs) {
        DuplicateDetector detector = new DuplicateDetector(runNames, submitters, runs);
        detector.findDuplicates();

        List<Integer> originals = IntStream.range(0, runs.size())
                .filter(detector::isOriginal)
                .boxed()
                .toList();
        return IntStream.range(0, runs.size())
                .mapToObj(run -> detector.remarksAbout(run, originals))
                .toList();
    }

    private void findDuplicates() {
        Map<Long, List<Integer>> runsByFingerprint = new HashMap<>();
        for (int run = 0; run < runs.size(); run++) {
            int[] sharedCounts = new int[run];
            for (long fingerprint : content(run).fingerprints()) {
                List<Integer> earlierRuns = runsByFingerprint.computeIfAbsent(fingerprint, key -> new ArrayList<>(1));
                earlierRuns.forEach(earlier -> sharedCounts[earlier]++);
                earlierRuns.add(run);
            }

            duplicates.add(new ArrayList<>());
            for (int earlier = 0; earlier < run; earlier++) {
                if (!isSameStudent(run, earlier) && areDuplicates(run, earlier, sharedCounts[earlier])) {
                    duplicates.get(run).add(earlier);
                    duplicates.get(earlier).add(run);
                }
            }
        }
    }

    /** Without a course system, a directory could also hold several students, unless the runs name its owner. */
    private boolean isSameStudent(int first, int second) {
        Submitter submitter = submitters.get(first);
        return submitter.equals(submitters.get(second))
                && (submitter.system().isPresent() || (namesSubmitter(first, first) && namesSubmitter(second, first)));
    }

    private boolean areDuplicates(int first, int second, int sharedCount) {
        String signature = content(first).signature();
        if (!signature.equals(FileSignature.NONE)
                && signature.equals(content(second).signature())) {
            return true;
        }

        int smallerCount = Math.min(
                content(first).fingerprints().size(),
                content(second).fingerprints().size());
        return sharedCount > 0 && sharedCount >= MIN_SHARED_RATIO * smallerCount;
    }

    /**
     * A run is the original only if it is intact, names its own submitter, and every duplicate points back to it.
     * Being intact isn't enough, because an exact copy is intact too, and an author can edit their own run.
     */
    private boolean isOriginal(int run) {
        return !duplicates.get(run).isEmpty()
                && !runs.get(run).has(Remark.Kind.DISAGREES)
                && namesSubmitter(run, run)
                && duplicates.get(run).stream().allMatch(copy -> isDerivedFrom(copy, run));
    }

    /** A copy either still names the original's student, or was edited and still has the original's checksum. */
    private boolean isDerivedFrom(int copy, int original) {
        if (namesSubmitter(copy, original) && !namesSubmitter(copy, copy)) {
            return true;
        }

        String checksum = content(original).eventsChecksum();
        return !checksum.isEmpty()
                && checksum.equals(content(copy).eventsChecksum())
                && runs.get(copy).hasChangedEvents()
                && !submitters.get(copy).isCalled(studentIn(original));
    }

    private List<Remark> remarksAbout(int run, List<Integer> originals) {
        List<Remark> remarks = new ArrayList<>();
        List<Integer> others = duplicates.get(run);
        Optional<Integer> original = others.stream().filter(originals::contains).findFirst();
        if (originals.contains(run)) {
            remarks.add(Remark.note("copied", names(others, run)));
        } else if (original.isPresent()) {
            remarks.add(
                    Remark.disagrees("copy-of", submitters.get(original.get()).name()));
            if (!studentIn(run).isEmpty() && !studentIn(run).equals(studentIn(original.get()))) {
                remarks.add(Remark.disagrees("renamed", studentIn(original.get()), studentIn(run)));
            }
        } else if (!others.isEmpty()) {
            remarks.add(
                    Remark.disagrees(content(run).fileNames().isEmpty() ? "same-files" : "copy", names(others, run)));
        }

        // A name alone is weak evidence. Two students may share one, or may spell it in another alphabet.
        Remark.Kind kind = remarks.isEmpty() ? Remark.Kind.NOTE : Remark.Kind.DISAGREES;
        if (!namesSubmitter(run, run)) {
            submitters.stream()
                    .filter(other -> other.isCalled(studentIn(run)))
                    .findFirst()
                    .ifPresent(other -> remarks.add(new Remark(kind, "student", studentIn(run), other.name())));
        }
        return remarks;
    }

    /** Names the students who handed in the other runs, or the runs themselves if they have the same submitter. */
    private String names(List<Integer> others, int run) {
        return others.stream()
                .map(other -> submitters.get(other).equals(submitters.get(run))
                        ? runNames.get(other)
                        : submitters.get(other).name())
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /** Returns true if the first run names the student who handed in the second run. */
    private boolean namesSubmitter(int run, int submitted) {
        return submitters.get(submitted).isCalled(studentIn(run));
    }

    private String studentIn(int run) {
        return runs.get(run).setup().text("student", "");
    }

    private RunContent content(int run) {
        return runs.get(run).content();
    }
}
