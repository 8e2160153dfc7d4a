package scripts.lib.teaching.grade;

import scripts.lib.core.cli.Messages;

/** Something that a teacher should know about a run, in any language. */
record Remark(Kind kind, String key, Object... args) {
    enum Kind {
        /** Two files, or two parts of one, cannot both be as the lab wrote them. */
        DISAGREES,
        /** Something is not there, so that nothing can be compared with it. */
        MISSING,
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

    String in(Messages words) {
        return words.text("remark." + key, args);
    }
}
