package scripts.lib.cluster.health;

import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import scripts.lib.core.cli.Cli;

/**
 * A part of the cluster that couldn't be checked.
 *
 * @param subject the part, such as "the quorum"
 * @param reason a clause such as "the request timed out"
 * @param mattersForRestart whether the missing information could make a restart unsafe
 */
public record Unchecked(String subject, String reason, boolean mattersForRestart) {
    static final String QUORUM = "the quorum";
    static final String NEEDS_DESCRIBE = "the principal needs DESCRIBE on the cluster";
    static final String NEEDS_DESCRIBE_CONFIGS = "the principal needs DESCRIBE_CONFIGS on the cluster";

    static Unchecked of(String subject, String reason) {
        return new Unchecked(subject, reason, true);
    }

    /** @param ifDenied the reason to give if the principal lacks a permission */
    static String reasonFor(ExecutionException failure, String ifDenied) {
        if (failure.getCause() instanceof AuthorizationException) {
            return ifDenied;
        }
        if (failure.getCause() instanceof TimeoutException) {
            return "the request timed out; try a longer --timeout";
        }
        return "the request failed: " + Cli.printable(Cli.reason(failure)).replaceFirst("\\.$", "");
    }

    String describe() {
        return subject + " (" + reason + ")";
    }
}
