package compatibility;

/**
 * A fact that changed between the baseline and the candidate.
 *
 * @param location the situation, the command and the subject, separated by colons
 */
record Difference(String location, String oldValue, String newValue) {
    static final String NOTHING = "(nothing)";

    /** Returns the line that the test prints, and that the list of intended differences matches. */
    @Override
    public String toString() {
        return location + ": " + oldValue + " -> " + newValue;
    }
}
