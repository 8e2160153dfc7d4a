package scripts.lib.checks.log;

import java.util.Locale;
import org.apache.kafka.common.errors.AuthorizationException;
import scripts.lib.core.cli.Cli;

/** One of several topics to check: if it is gone, or may not be read, that is no reason not to check the others. */
public final class TolerantTopicReader {
    private TolerantTopicReader() {}

    /** Reads it. If that cannot be done, its check is incomplete. */
    public static void read(Cli.Common common, LogCheck check) throws Exception {
        try {
            TopicReader.read(common, check);
        } catch (Exception e) {
            Cli.Exit exit = common.exit(e);
            if (exit.code != Cli.INCOMPLETE && !isRefused(e)) {
                throw e;
            }
            String why = exit.getMessage().replaceFirst("[.]$", "");
            check.incomplete.add(why.substring(0, 1).toLowerCase(Locale.ROOT) + why.substring(1));
        }
    }

    private static boolean isRefused(Throwable e) {
        return e instanceof AuthorizationException || e.getCause() != null && isRefused(e.getCause());
    }
}
