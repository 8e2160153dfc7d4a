package scripts.lib.core.connection;

import static scripts.lib.core.util.ExitCodes.*;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Arrays;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.*;

/** Gives each exception its exit code and a message for the user. */
public final class Failures {
    private static final String REJECTED = "The Kafka client rejected its properties: ";

    /** The name of the cluster appears in the message if the connection to it has failed. */
    public static Exit toExit(Throwable e, String cluster) {
        if (e instanceof Exit exit) {
            return exit;
        } else if (e instanceof InterruptedException) {
            return new Exit(INTERRUPTED, "Interrupted.");
        } else if (e instanceof SslAuthenticationException) {
            return unreachable(cluster, reason(e) + ". Run './jbang health' to see which brokers are affected");
        } else if (e instanceof AuthenticationException) {
            return unreachable(cluster, reason(e));
        } else if (e instanceof AuthorizationException) {
            return new Exit(FAILED, "The cluster denied the request: " + e.getMessage());
        } else if (e instanceof org.apache.kafka.common.errors.TimeoutException) {
            return unreachable(cluster, Endpoint.SILENT.text());
        } else if (e instanceof ConfigException) {
            return invalidProperties(e);
        } else if (e.getCause() != null) {
            return toExit(e.getCause(), cluster);
        }
        return new Exit(FAILED, describe(e) + " (use -v to see the stack trace)");
    }

    public static Exit unreachable(String cluster, String problem) {
        String readable = problem.replace("NotAfter:", "the certificate expired on");
        return new Exit(UNREACHABLE, "Cannot connect to Kafka at " + cluster + ": " + readable + ".");
    }

    static Exit invalidProperties(Throwable e) {
        // The parser's own message quotes the word at which it failed, and that is often a part of the password.
        if (Arrays.stream(rootCause(e).getStackTrace())
                .anyMatch(frame -> frame.getClassName().endsWith(".JaasConfig"))) {
            String example = "MODULE required username=\"USER\" password=\"PASSWORD\";";
            return new Exit(
                    USAGE, REJECTED + "the JAAS setting sasl.jaas.config is malformed. Write it as: " + example);
        }

        // Kafka allows OAuth addresses, key files and some login modules only through a system property.
        String problem = describe(e).replaceFirst("\\.?$", ".");
        if (problem.toLowerCase(Locale.ROOT).contains("system property")) {
            problem += " KAFKA_OPTS has no effect here, so set the property as in JAVA_TOOL_OPTIONS=-DNAME=VALUE.";
        }
        return new Exit(USAGE, REJECTED + problem);
    }

    public static String notWritten(String file, IOException e) {
        return "Cannot write " + file + ": " + reason(e) + ". Choose another file.";
    }

    /** Returns the root cause's message. Without one, its class gives the reason, as in "no such file". */
    public static String reason(Throwable e) {
        Throwable root = rootCause(e);
        String message = root instanceof FileSystemException file ? file.getReason() : root.getMessage();
        String kind = root.getClass().getSimpleName().replaceFirst("(Exception|Error)$", "");
        String words = kind.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
        return message == null ? words : message;
    }

    private static String describe(Throwable e) {
        return rootCause(e).getClass().getSimpleName() + ": " + rootCause(e).getMessage();
    }

    public static Throwable rootCause(Throwable e) {
        return e.getCause() == null ? e : rootCause(e.getCause());
    }
}
