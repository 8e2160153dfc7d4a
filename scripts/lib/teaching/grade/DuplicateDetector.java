package scripts.lib.teaching.grade;

import java.util.*;
import java.util.stream.IntStream;

/** Finds runs that were handed in more than once, also where names and some events were changed. */
final class DuplicateDetector {
    /** Which share of the smaller stream another one has to have. */
    private static final double SAME = 0.3;

    private DuplicateDetector() {}

    /** Returns remarks on each run, in the order of the runs. */
    static List<List<Remark>> among(List<String> names, List<GradedRun> runs) {
        Map<Long, Integer> first = new HashMap<>();
        List<List<Remark>> remarks = new ArrayList<>();
        for (int i = 0; i < runs.size(); i++) {
            remarks.add(new ArrayList<>());
            int[] common = new int[runs.size()];
            for (long mark : runs.get(i).marks()) {
                Integer other = first.putIfAbsent(mark, i);
                if (other != null) {
                    common[other]++;
                }
            }
            for (int other = 0; other < i; other++) {
                int smaller = Math.min(
                        runs.get(i).marks().size(), runs.get(other).marks().size());
                if (common[other] == 0 || common[other] < SAME * smaller) {
                    continue;
                }
                boolean isOthers = isCopy(names, runs, i, other), isOwn = isCopy(names, runs, other, i);
                remarks.get(i).add(remark(isOwn && !isOthers, names.get(other)));
                remarks.get(other).add(remark(isOthers && !isOwn, names.get(i)));
            }
        }
        for (int i = 0; i < runs.size(); i++) {
            // Names alone decide nothing: two may share one, or write it in another alphabet.
            Remark.Kind kind = remarks.get(i).isEmpty() ? Remark.Kind.NOTE : Remark.Kind.DISAGREES;
            ofOther(names, runs, i, kind).ifPresent(remarks.get(i)::add);
        }
        return remarks;
    }

    private static Remark remark(boolean isCopied, String other) {
        return isCopied ? Remark.note("copied", other) : Remark.disagrees("copy", other);
    }

    /** Returns whether of two equal runs this is shown to be the copy: it has the other's name, or was changed. */
    private static boolean isCopy(List<String> names, List<GradedRun> runs, int run, int other) {
        String student = runs.get(run).setup().text("student", "");
        boolean isNamed = !student.isEmpty() && !isOf(names.get(run), student) && isOf(names.get(other), student);
        return isNamed || runs.get(run).has(Remark.Kind.DISAGREES);
    }

    /** Returns that a run names a student after whom another one is named. */
    private static Optional<Remark> ofOther(List<String> names, List<GradedRun> runs, int run, Remark.Kind kind) {
        String student = runs.get(run).setup().text("student", "");
        if (student.isEmpty() || isOf(names.get(run), student)) {
            return Optional.empty();
        }
        return IntStream.range(0, runs.size())
                .filter(other -> other != run && isOf(names.get(other), student))
                .mapToObj(other -> new Remark(kind, "student", student, names.get(other)))
                .findFirst();
    }

    /** Returns whether a name has all words of the student's: "Olivia" is not Li's. */
    private static boolean isOf(String name, String student) {
        return words(name).containsAll(words(student));
    }

    private static Set<String> words(String name) {
        return Set.copyOf(List.of(name.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+")));
    }
}
