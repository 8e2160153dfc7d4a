package scripts.lib.cluster.leaders;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.requests.*;
import scripts.lib.core.connection.NetworkClients;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.connection.RoundTrip;
import scripts.lib.core.util.AwakeClock;

/**
 * A connection to a node, with one request at a time: for the leader of the quorum, or for a broker's metadata. Not an
 * Admin, which retries, waits for dead nodes and does not show which node answered what, but the network layer below
 * it: that connects, with TLS and SASL where the cluster wants them, and does nothing unasked.
 */
final class LeaderLink {
    static final long MS = 1_000_000;
    static final long CALM = 250 * MS;
    static final long DOUBT = 100 * MS;
    /** A node that has not answered for this long counts as dead. */
    static final long SILENT = 500 * MS;

    private static final Map<String, String> RECONNECTING = Map.of(
            "reconnect.backoff.ms", "100",
            "reconnect.backoff.max.ms", "100");

    /** A host that is gone, as in Docker, doesn't refuse a connection. */
    private static final int CONNECT_TIMEOUT_MS = 2_000;

    private static final AtomicInteger CONNECTIONS = new AtomicInteger();

    /** After this long without a response, another connection is tried. */
    private static final int REQUEST_TIMEOUT_MS = 10_000;

    /** A controller is asked for the quorum, and a broker for its metadata. */
    enum Kind {
        CONTROLLER,
        BROKER
    }

    /** What owns the links and takes their answers. */
    interface Owner {
        /** Returns the topics to ask for; empty: all. */
        Collection<String> topics();

        RoundTrip roundTrip();

        void answered(LeaderLink link, AbstractResponse response);

        void lost(LeaderLink link);

        /** It answers again, after it was lost. */
        void found(LeaderLink link);
    }

    final Kind kind;
    final Node node;
    /** Whether the last request has no answer yet. */
    boolean pending;

    long askedAt = AwakeClock.nanoTime() - CALM;
    /** Whether it has answered on this connection, the last request in time. */
    boolean live;
    /** Whether it has refused a connection, or the credentials, and has never answered. */
    boolean unreachable;

    int requests;

    /** The System.nanoTime() of the last request. Unlike askedAt, its age includes a suspension of this process. */
    long askedNanos;

    private final Owner owner;
    private final KafkaClient client;
    /** The client tells connections apart by the node's id, but a node has up to two. */
    final Node connection;

    private ClientResponse answer;
    private boolean answered;

    LeaderLink(Kind kind, Node node, KafkaClient client, Owner owner) {
        this.kind = kind;
        this.node = node;
        this.client = client;
        this.owner = owner;
        connection = new Node(CONNECTIONS.incrementAndGet(), node.host(), node.port());
    }

    /** Returns the client that holds the connections of all links; without metadata it opens none by itself. */
    static NetworkClient client(Properties properties, RoundTrip roundTrip) {
        String connectTimeoutMs = String.valueOf(roundTrip.forHandshakeMs(CONNECT_TIMEOUT_MS));
        properties.put("socket.connection.setup.timeout.ms", connectTimeoutMs);
        properties.put("socket.connection.setup.timeout.max.ms", connectTimeoutMs);
        properties.putAll(RECONNECTING);
        return NetworkClients.create(properties, "watch-leaders", REQUEST_TIMEOUT_MS);
    }

    /** Connects or asks, as due; the client's next poll sends it. Returns the latest time for the next call. */
    long tick(long now, long every) {
        boolean ready = client.ready(connection, System.currentTimeMillis());
        if (ready && now - askedAt >= every) ask(now);
        return ready && !pending ? askedAt + every : now + DOUBT;
    }

    private void ask(long now) {
        requests++;
        pending = true;
        askedAt = now;
        askedNanos = System.nanoTime();
        long nowMs = System.currentTimeMillis();
        // The client would swallow what the owner throws, so the answer is only kept here.
        RequestCompletionHandler keep = response -> answer = response;
        client.send(
                client.newClientRequest(connection.idString(), request(), nowMs, true, REQUEST_TIMEOUT_MS, keep),
                nowMs);
    }

    private AbstractRequest.Builder<?> request() {
        if (kind == Kind.BROKER) {
            List<String> topics = owner.topics().isEmpty() ? null : List.copyOf(owner.topics());
            return new MetadataRequest.Builder(topics, false);
        }
        return QuorumRequests.request();
    }

    /** Takes what the client's last poll has brought: an answer, the end of the connection, or nothing for too long. */
    void polled() {
        if (client.connectionFailed(connection)) {
            disconnected();
        } else if (answer != null) {
            take(answer);
        } else if (isSilent(AwakeClock.nanoTime())) {
            lost();
        }
    }

    private void take(ClientResponse response) {
        answer = null;
        pending = false;
        if (response.hasResponse()) {
            if (answered && !live) owner.found(this);
            live = true;
            answered = true;
            unreachable = false;
            owner.answered(this, response.responseBody());
        }
    }

    /** Controllers may want other credentials than brokers, which can be asked instead of them. */
    private void disconnected() {
        AuthenticationException refusal = client.authenticationException(connection);
        if (refusal != null && kind != Kind.CONTROLLER) throw refusal;
        answer = null;
        pending = false;
        unreachable = !answered;
        lost();
    }

    private void lost() {
        if (live) {
            live = false;
            owner.lost(this);
        }
    }

    private boolean isSilent(long now) {
        return pending && now - askedAt > SILENT + owner.roundTrip().forRequestMs(0) * MS;
    }

    /** Returns when the last request was sent, or null if a paused node may have held it for long. */
    Instant asked() {
        long nanos = AwakeClock.nanoTime() - askedAt;
        if (nanos >= SILENT) return null;
        return Instant.now().minusNanos(nanos).truncatedTo(ChronoUnit.MICROS);
    }

    /** Returns the age of a value of {@link #askedNanos}, or null if there is none. */
    static Long msSince(Long nanos) {
        return nanos == null ? null : Math.ceilDiv(System.nanoTime() - nanos, MS);
    }

    /** Closes the connection for good. */
    void end() {
        client.close(connection.idString());
    }
}
