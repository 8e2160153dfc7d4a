package scripts.lib.checks.verdict;

import java.util.List;

/** Keeps the last line of a check within two lines of a terminal. */
final class LastLine {
    /** Wrapping at words wastes a few of the 160 columns. */
    private static final int MAX_LENGTH = 150;

    private static final String CUT_MARK = " ... (see above).";

    private LastLine() {}

    /**
     * Returns the whole sentence after the result if it fits. Otherwise, the sentence gets its own line, and the last
     * line has as many of the main clauses as fit.
     *
     * @param mainClauses the most important first; the first one is cut short if it doesn't fit on its own
     */
    static List<String> of(String result, String sentence, List<String> mainClauses) {
        String whole = result + ": " + sentence;
        StringBuilder line = new StringBuilder(result + ": " + mainClauses.get(0));
        for (String clause : mainClauses.subList(1, mainClauses.size())) {
            if (line.length() + clause.length() + "; .".length() <= MAX_LENGTH) {
                line.append("; ").append(clause);
            }
        }

        return whole.length() <= MAX_LENGTH ? List.of(whole) : List.of("In detail: " + sentence, fit(line + "."));
    }

    private static String fit(String line) {
        if (line.length() <= MAX_LENGTH) {
            return line;
        }
        return line.substring(0, line.lastIndexOf(' ', MAX_LENGTH - CUT_MARK.length())) + CUT_MARK;
    }
}
