package scripts.lib.cluster.health;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ClusterConnection;

/**
 * Creates the clients of a health check, with timeouts that suit the cluster.
 *
 * <p>A paused broker and a distant one both respond late. To tell them apart, this class first measures how long the
 * first broker takes to connect, authenticate and respond. That time also reflects the load on this machine. A broker
 * counts as silent after a multiple of that time, or after a tenth of {@code --timeout} if that is longer.
 *
 * @param addresses the address of a broker that has responded
 * @param firstResponse the time that the first broker took
 */
record HealthConnection(ClusterConnection cluster, String addresses, Duration firstResponse) {
    private static final Duration MIN_REQUEST_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MIN_OBSERVATION_LIMIT = Duration.ofSeconds(10);
    private static final int REQUESTS_PER_TIMEOUT = 10;
    private static final int SLOWDOWN_TOLERATED = 4;

    /** After a timeout, the client avoids the broker for this long and uses another one. */
    private static final int RECONNECT_BACKOFF_MS = 3_000;

    /** Returns how long one node may take to respond. */
    int requestTimeoutMs() {
        int shareMs = toMillis(cluster.timeout().dividedBy(REQUESTS_PER_TIMEOUT));
        int measuredMs = toMillis(firstResponse.multipliedBy(SLOWDOWN_TOLERATED));
        return limit(Math.max(toMillis(MIN_REQUEST_TIMEOUT), Math.max(shareMs, measuredMs)));
    }

    /** Returns the time for a number of attempts, but at most {@code --timeout}. */
    int timeoutForAttemptsMs(int attempts) {
        return limit((long) attempts * requestTimeoutMs());
    }

    /** Returns {@code --timeout}, which limits a request together with its retries. */
    int totalTimeoutMs() {
        return toMillis(cluster.timeout());
    }

    /** Returns how long to watch a quorum that keeps electing new leaders. An undisturbed observation ends sooner. */
    Duration observationLimit() {
        return Collections.max(List.of(cluster.timeout(), MIN_OBSERVATION_LIMIT));
    }

    KafkaTools tools() {
        return new KafkaTools(cluster.clients().addresses(), cluster.clientFile());
    }

    /** The caller closes the client. */
    Admin newAdmin() {
        Properties properties = cluster.client(
                "bootstrap.servers",
                addresses,
                "default.api.timeout.ms",
                totalTimeoutMs(),
                "request.timeout.ms",
                requestTimeoutMs(),
                "socket.connection.setup.timeout.ms",
                requestTimeoutMs(),
                "reconnect.backoff.ms",
                RECONNECT_BACKOFF_MS,
                "reconnect.backoff.max.ms",
                RECONNECT_BACKOFF_MS);
        return Clients.create(Admin::create, properties);
    }

    private int limit(long timeoutMs) {
        return (int) Math.min(timeoutMs, totalTimeoutMs());
    }

    private static int toMillis(Duration duration) {
        return (int) Math.min(duration.toMillis(), Integer.MAX_VALUE);
    }
}
