package scripts.lib.checks.stored;

import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Session;
import scripts.lib.core.util.Reporter;

/** Emits a verdict as an event. {@link ResultReader} reads its result back. */
public final class ResultWriter {
    private ResultWriter() {}

    /** Returns a context for checks, which emits each verdict as an event of this session. */
    public static CheckContext recordingIn(Session session) {
        return new CheckContext(session, session, verdict -> emit(verdict, session));
    }

    public static void emit(Verdict<?> verdict, Reporter events) {
        events.emit(
                verdict.checkResult().check().eventType, verdict.storedFields().toArray());
    }
}
