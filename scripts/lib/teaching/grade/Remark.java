package scripts.lib.teaching.grade;

import scripts.lib.core.cli.Messages;

/**
 * A finding about a run. It stores a message key and arguments, so that it can be shown in any language.
 *
 * @param key the message key without its {@code remark.} prefix
 */
record Remark(Kind kind, String key, Object... args) {
    /** The lowercase names are CSS classes in the HTML report. */
    enum Kind {
        /** The run contradicts itself or duplicates another run. */
        DISAGREES,
        /** A file is missing or unreadable, or the run doesn't match the assignment. */
        MISSING,
        /** The remark is informational and doesn't affect the result. */
        NOTE
    }

    static Remark disagrees(String key, Object... args) {
        return new Remark(Kind.DISAGREES, key, args);
    }

    static Remark missing(String key, Object... args) {
        return new Remark(Kind.MISSING, key, args);
    }

    static Remark note(String key, Object... args) {
        return new Remark(Kind.NOTE, key, args);
    }

    boolean isAbout(String fileName) {
        return args.length > 0 && fileName.equals(args[0]);
    }

    String describe(Messages messages) {
        return messages.text("remark." + key, args);
    }
}
