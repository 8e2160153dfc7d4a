package scripts.lib.teaching.grade;

/**
 * An explanation that a student wrote, or was asked to write.
 *
 * @param question the question or the section's title, or the file's name if the text doesn't answer a prompt
 * @param text the student's text, or an empty string if there is none
 */
record WrittenReason(Kind kind, String question, String text) {
    enum Kind {
        /** The lab asked for the reason with "Your reason". */
        PROMPTED,
        /** The student added the text to the notebook that the lab generated. */
        ADDED,
        /** The file may contain reasons, but it is damaged or too large. */
        UNREADABLE
    }

    static WrittenReason unreadable(String fileName) {
        return new WrittenReason(Kind.UNREADABLE, RunNames.fileName(fileName), "");
    }

    boolean isWritten() {
        return !text.isEmpty();
    }
}
