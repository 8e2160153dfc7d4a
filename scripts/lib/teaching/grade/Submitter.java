package scripts.lib.teaching.grade;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The student who handed in a submission, as identified by the course system or by the submission's file name.
 *
 * @param number distinguishes students who have the same name
 * @param id the student's ID in the course system, or an empty string
 */
record Submitter(int number, String name, String id, Optional<CourseSystem> system, boolean isLate) {
    /**
     * Returns true if the name that a run records could be this student's name or ID. It compares complete words, so
     * that "Li" doesn't match "Olivia". Canvas joins the words, and puts the last name first.
     */
    boolean isCalled(String student) {
        List<String> words = new ArrayList<>(splitIntoWords(student));
        List<String> ownWords = splitIntoWords(name);
        if (words.isEmpty()) {
            return false;
        }
        if (ownWords.containsAll(words) || student.equals(id)) {
            return true;
        }

        for (int i = 0; i < words.size(); i++) {
            if (ownWords.contains(String.join("", words))) {
                return true;
            }
            Collections.rotate(words, 1);
        }
        return false;
    }

    /** Removes accents, which some course systems drop from file names. */
    private static List<String> splitIntoWords(String name) {
        String plain = Normalizer.normalize(name, Normalizer.Form.NFD).replaceAll("\\p{M}", "");
        return Stream.of(plain.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
