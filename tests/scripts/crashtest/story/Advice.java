package scripts.crashtest.story;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kinds of advice about a missing call. Each is recognized by its keyword, so that its sentence can change. */
enum Advice {
    WAIT_FOR_CALL("wait for call"),
    FAIL_ON_TIMEOUT("as a failure"),
    RETRY("retry"),
    RESPOND_WITH_ERROR("error"),
    KEEP_UNCOMMITTED("unfinished|without committing"),
    MIND_SHUTDOWN("shutdown"),
    MARK_LATER("mark"),
    ONE_TRANSACTION("one transaction"),
    OUTBOX("outbox");

    private final Pattern keyword;

    Advice(String keyword) {
        this.keyword = Pattern.compile("\\b(" + keyword + ")\\b", Pattern.CASE_INSENSITIVE);
    }

    static Set<Advice> findIn(String text) {
        return Stream.of(values())
                .filter(advice -> advice.keyword.matcher(text).find())
                .collect(Collectors.toSet());
    }
}
