package scripts.lib.checks.delivery;

import java.util.Map;

/**
 * The facts about one producer that help to explain why its records were lost or duplicated.
 *
 * @param acks the producer's acks setting, or null if it is unknown
 * @param client the settings that the witness proxy observed, or null if the producer didn't use the proxy
 * @param anomalyCounts how many of the producer's records have each anomaly
 * @param lostWithReusedSequence how many lost records were in a batch that reused an earlier batch's sequence number
 * @param powerLoss the run's power cuts, which may explain a loss
 */
record Evidence(
        String acks,
        ClientSettings client,
        Map<Anomaly, Long> anomalyCounts,
        Unacknowledged unacknowledged,
        long lostWithReusedSequence,
        PowerLoss powerLoss) {
    /**
     * Counts the records that were never acknowledged.
     *
     * @param rejected records that a broker rejected and the client didn't retry
     * @param absent records that got no response and aren't in the log
     * @param pendingAtExit records that were still waiting for a response when the client disconnected
     * @param laterCommits the offsets that the program committed after the first of the rejected records
     */
    record Unacknowledged(long rejected, long absent, long pendingAtExit, long laterCommits) {
        static final Unacknowledged NONE = new Unacknowledged(0, 0, 0, 0);
    }

    boolean usesAcks(String expected) {
        return expected.equals(acks);
    }

    /** A broker doesn't respond to Produce requests with acks=0. */
    boolean receivesResponses() {
        return client != null && !client.acks().equals("0");
    }

    boolean isKnownIdempotent() {
        return client != null && client.isIdempotent();
    }

    boolean isKnownNonIdempotent() {
        return client != null && !client.isIdempotent();
    }

    boolean has(Anomaly anomaly) {
        return anomalyCounts.getOrDefault(anomaly, 0L) > 0;
    }
}
