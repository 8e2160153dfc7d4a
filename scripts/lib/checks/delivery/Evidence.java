package scripts.lib.checks.delivery;

import java.util.Map;

/**
 * What is known of a producer, and may decide why its records are lost, or there twice.
 *
 * @param acks who had to have its records; null: unknown
 * @param client how else it is set up; null: unknown
 * @param found how much of each kind was found of its records
 * @param withReusedNumber how many of the lost ones had the number of a batch that the client had sent before
 * @param mayAllHaveLostPower whether as many nodes lost their power as have to have a record
 */
record Evidence(
        String acks,
        ClientSettings client,
        Map<Anomaly, Long> found,
        Unacknowledged inVain,
        long withReusedNumber,
        boolean mayAllHaveLostPower) {
    /**
     * Records that were never acknowledged.
     *
     * @param refused those that a broker refused, and that did not come again
     * @param absent those that had no answer, and are not in the log
     * @param atEnd those that had no answer yet when the client left
     */
    record Unacknowledged(long refused, long absent, long atEnd) {
        static final Unacknowledged NONE = new Unacknowledged(0, 0, 0);
    }

    Evidence afterPowerCut() {
        return new Evidence(acks, client, found, inVain, withReusedNumber, true);
    }

    boolean writesWith(String expected) {
        return expected.equals(acks);
    }

    /** Returns whether the client hears what became of its records. */
    boolean isAnswered() {
        return client != null && !client.acks().equals("0");
    }

    /** Returns whether it is known that the client is idempotent, or that it is not. */
    boolean isIdempotent(boolean expected) {
        return client != null && client.isIdempotent() == expected;
    }

    boolean has(Anomaly anomaly) {
        return found.getOrDefault(anomaly, 0L) > 0;
    }
}
