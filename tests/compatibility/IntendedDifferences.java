package compatibility;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Matches differences against the patterns of intended-differences.txt, which describes its own format. */
final class IntendedDifferences {
    private static final String REASON = "Reason: ";

    private final List<Wildcard> patterns = new ArrayList<>();
    private final Set<Wildcard> usedPatterns = new HashSet<>();

    IntendedDifferences(String text) {
        boolean hasReason = false;
        for (String line : text.lines().toList()) {
            if (line.isBlank()) {
                hasReason = false;
            } else if (line.startsWith(REASON)) {
                hasReason = !line.substring(REASON.length()).isBlank();
            } else if (!line.startsWith("#") && !line.startsWith(" ")) {
                addPattern(line, hasReason);
            }
        }
    }

    /** Returns the differences that no pattern matches, and remembers the patterns that matched. */
    List<Difference> unintended(List<Difference> differences) {
        List<Difference> unintended = new ArrayList<>();
        for (Difference difference : differences) {
            List<Wildcard> matching = patterns.stream()
                    .filter(pattern -> pattern.matches(difference.toString()))
                    .toList();
            usedPatterns.addAll(matching);
            if (matching.isEmpty()) {
                unintended.add(difference);
            }
        }
        return unintended;
    }

    /** Returns the patterns of a situation that haven't matched any difference so far. */
    List<String> unused(Situation situation) {
        return patterns.stream()
                .filter(pattern -> !usedPatterns.contains(pattern))
                .map(Wildcard::pattern)
                .filter(pattern -> belongsTo(situation, pattern))
                .toList();
    }

    private void addPattern(String line, boolean hasReason) {
        if (!hasReason) {
            throw new IllegalArgumentException("This intended difference has no reason: " + line);
        }
        if (Stream.of(Situation.values()).noneMatch(situation -> belongsTo(situation, line))) {
            throw new IllegalArgumentException("This intended difference doesn't start with a situation: " + line);
        }
        patterns.add(new Wildcard(line));
    }

    private static boolean belongsTo(Situation situation, String pattern) {
        return pattern.startsWith(situation + ": ");
    }
}
