package scripts.lib.teaching.grade;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A run and its duplicates among the other students' runs, which are found even if names and some events were edited.
 * Every pair is compared, so the result doesn't depend on the order or on other copies.
 */
final class ComparedRun {
    /** Two runs are duplicates if they share at least this fraction of the smaller run's fingerprints. */
    private static final double MIN_SHARED_RATIO = 0.3;

    private final String name;
    private final Submitter submitter;
    private final GradedRun run;
    private final List<ComparedRun> duplicates = new ArrayList<>();

    private ComparedRun(String name, Submitter submitter, GradedRun run) {
        this.name = name;
        this.submitter = submitter;
        this.run = run;
    }

    /**
     * Returns the remarks about each run, in the order of the runs.
     *
     * @param submitters the student who handed in each run
     */
    static List<List<Remark>> compare(List<String> runNames, List<Submitter> submitters, List<GradedRun> runs) {
        List<ComparedRun> all = IntStream.range(0, runs.size())
                .mapToObj(i -> new ComparedRun(runNames.get(i), submitters.get(i), runs.get(i)))
                .toList();
        findDuplicates(all);

        List<ComparedRun> originals =
                all.stream().filter(ComparedRun::isOriginal).toList();
        return all.stream().map(each -> each.remarks(originals, submitters)).toList();
    }

    private static void findDuplicates(List<ComparedRun> all) {
        Map<Long, List<Integer>> runsByFingerprint = new HashMap<>();
        for (int i = 0; i < all.size(); i++) {
            ComparedRun current = all.get(i);
            int[] sharedCounts = new int[i];
            for (long fingerprint : current.run.content().fingerprints()) {
                List<Integer> earlierRuns = runsByFingerprint.computeIfAbsent(fingerprint, key -> new ArrayList<>(1));
                earlierRuns.forEach(earlier -> sharedCounts[earlier]++);
                earlierRuns.add(i);
            }

            for (int earlier = 0; earlier < i; earlier++) {
                current.linkIfDuplicate(all.get(earlier), sharedCounts[earlier]);
            }
        }
    }

    private void linkIfDuplicate(ComparedRun other, int sharedCount) {
        if (!hasSameStudentAs(other) && areDuplicates(run.content(), other.run.content(), sharedCount)) {
            duplicates.add(other);
            other.duplicates.add(this);
        }
    }

    /** Without a course system, a directory could also hold several students, unless the runs name its owner. */
    private boolean hasSameStudentAs(ComparedRun other) {
        return submitter.equals(other.submitter)
                && (submitter.system().isPresent() || (names(submitter) && other.names(submitter)));
    }

    private static boolean areDuplicates(RunContent first, RunContent second, int sharedCount) {
        String signature = first.signature();
        if (!signature.equals(FileSignature.NONE) && signature.equals(second.signature())) {
            return true;
        }

        int smallerCount =
                Math.min(first.fingerprints().size(), second.fingerprints().size());
        return sharedCount > 0 && sharedCount >= MIN_SHARED_RATIO * smallerCount;
    }

    /**
     * A run is the original only if it is intact, names its own submitter, and every duplicate points back to it.
     * Being intact isn't enough, because an exact copy is intact too, and an author can edit their own run.
     */
    private boolean isOriginal() {
        return !duplicates.isEmpty()
                && !run.has(Remark.Kind.DISAGREES)
                && names(submitter)
                && duplicates.stream().allMatch(copy -> copy.isDerivedFrom(this));
    }

    /** A copy either still names the original's student, or was edited and still has the original's checksum. */
    private boolean isDerivedFrom(ComparedRun original) {
        if (names(original.submitter) && !names(submitter)) {
            return true;
        }

        String checksum = original.run.content().eventsChecksum();
        return !checksum.isEmpty()
                && checksum.equals(run.content().eventsChecksum())
                && run.hasChangedEvents()
                && !original.names(submitter);
    }

    private List<Remark> remarks(List<ComparedRun> originals, List<Submitter> submitters) {
        List<Remark> remarks = new ArrayList<>();
        Optional<ComparedRun> original =
                duplicates.stream().filter(originals::contains).findFirst();
        if (originals.contains(this)) {
            remarks.add(Remark.note("copied", listDuplicates()));
        } else if (original.isPresent()) {
            remarks.add(Remark.disagrees("copy-of", original.get().submitter.name()));
            if (!student().isEmpty() && !student().equals(original.get().student())) {
                remarks.add(Remark.disagrees("renamed", original.get().student(), student()));
            }
        } else if (!duplicates.isEmpty()) {
            String key = run.content().fileNames().isEmpty() ? "same-files" : "copy";
            remarks.add(Remark.disagrees(key, listDuplicates()));
        }

        // A name alone is weak evidence. Two students may share one, or may spell it in another alphabet.
        Remark.Kind kind = remarks.isEmpty() ? Remark.Kind.NOTE : Remark.Kind.DISAGREES;
        if (!names(submitter)) {
            submitters.stream()
                    .filter(this::names)
                    .findFirst()
                    .ifPresent(other -> remarks.add(new Remark(kind, "student", student(), other.name())));
        }
        return remarks;
    }

    /** Names the students who handed in the duplicates, or the runs themselves if they have the same submitter. */
    private String listDuplicates() {
        return duplicates.stream()
                .map(other -> other.submitter.equals(submitter) ? other.name : other.submitter.name())
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /** Returns true if the student that the run records could be the given one. */
    private boolean names(Submitter candidate) {
        return candidate.isCalled(student());
    }

    private String student() {
        return run.setup().text("student", "");
    }
}
