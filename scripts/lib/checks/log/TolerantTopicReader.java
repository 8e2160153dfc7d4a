package scripts.lib.checks.log;

import java.util.Locale;
import org.apache.kafka.common.errors.AuthorizationException;
import scripts.lib.core.cli.Cli;

/** Reads one of several topics, so that a deleted or forbidden topic doesn't prevent the check of the others. */
public final class TolerantTopicReader {
    private TolerantTopicReader() {}

    /** Reads the check's topic. If the topic is missing or access is denied, marks the check as incomplete. */
    public static void read(Cli.Common common, LogCheck check) throws Exception {
        try {
            TopicReader.read(common, check);
        } catch (Exception e) {
            Cli.Exit exit = common.exit(e);
            if (exit.code != Cli.INCOMPLETE && !isAccessDenied(e)) {
                throw e;
            }
            check.incomplete.add(toClause(exit.getMessage()));
        }
    }

    /** Removes the initial capital and the final period, because the verdict joins its reasons into one sentence. */
    private static String toClause(String sentence) {
        String text = sentence.replaceFirst("[.]$", "");
        return text.substring(0, 1).toLowerCase(Locale.ROOT) + text.substring(1);
    }

    private static boolean isAccessDenied(Throwable e) {
        return e instanceof AuthorizationException || (e.getCause() != null && isAccessDenied(e.getCause()));
    }
}
