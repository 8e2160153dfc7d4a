package scripts.lib.checks.verdict;

import java.util.List;
import java.util.Optional;

/** Keeps the last line of a check within two lines of a terminal. */
final class LastLine {
    /** Wrapping at words wastes a few of the 160 columns. */
    private static final int MAX_LENGTH = 150;

    private static final String CUT_MARK = " ... (see above)";
    private static final String SEPARATOR = "; ";

    private LastLine() {}

    /**
     * Returns the whole sentence after the result if it fits. Otherwise, the sentence gets its own line, and the last
     * line has as many of the main clauses as fit.
     *
     * @param sentence has no period at its end
     * @param mainClauses the most important first; the first one is cut short if it doesn't fit on its own
     * @param caveat ends the last line, however much else has to be left out
     */
    static List<String> of(String result, String sentence, List<String> mainClauses, Optional<String> caveat) {
        String ending = caveat.map(clause -> SEPARATOR + clause).orElse("") + ".";
        String whole = result + ": " + sentence + ending;
        if (whole.length() <= MAX_LENGTH) {
            return List.of(whole);
        }

        int room = MAX_LENGTH - ending.length();
        StringBuilder line = new StringBuilder(result + ": " + mainClauses.get(0));
        for (String clause : mainClauses.subList(1, mainClauses.size())) {
            if (line.length() + SEPARATOR.length() + clause.length() <= room) {
                line.append(SEPARATOR).append(clause);
            }
        }
        return List.of("In detail: " + sentence + ending, cut(line.toString(), room) + ending);
    }

    private static String cut(String line, int room) {
        if (line.length() <= room) {
            return line;
        }
        return line.substring(0, line.lastIndexOf(' ', room - CUT_MARK.length())) + CUT_MARK;
    }
}
