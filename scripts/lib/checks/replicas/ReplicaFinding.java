package scripts.lib.checks.replicas;

import java.util.*;

/** How a replica of a partition differs from the others. */
public record ReplicaFinding(String partition, int node, Kind kind, long offset, String place) {
    enum Kind {
        /** The checksum of a batch is wrong. */
        CORRUPT("has a batch with an invalid checksum"),
        /** A batch has other records, or another leader epoch, than in the other replicas. */
        DIFFERENT("differs from the other replicas"),
        /** Offsets are missing that the others have, and later ones are there. */
        HOLE("has a gap that starts"),
        /** A batch is there that the others do not have. */
        EXTRA("has an extra batch"),
        /** It ends before the high watermark. */
        SHORT("ends before the high watermark,"),
        /** The node has no folder of the partition. */
        MISSING("has no directory, so it lacks all records starting"),
        /** Its node does not answer, and its disk is not at hand. */
        UNREACHABLE("cannot be read"),
        /** It differs, but is not in sync: it follows the leader when its node is back. */
        CATCHING_UP("is out of sync, starting");

        final String sentence;

        Kind(String sentence) {
            this.sentence = sentence;
        }

        /** Returns whether it is more than a follower that is behind, or a node that is down. */
        boolean isDamage() {
            return this != CATCHING_UP && this != UNREACHABLE;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Returns what it is if the replica has left the ISR while it was read. */
    ReplicaFinding outOfSync() {
        return new ReplicaFinding(partition, node, kind.isDamage() ? Kind.CATCHING_UP : kind, offset, place);
    }

    public String sentence() {
        return "The replica of " + partition + " on node " + node + " " + kind.sentence + " at offset " + offset + " ("
                + place + ").";
    }

    /** Returns the fields of the event {@code replica-difference}. */
    public Object[] fields() {
        return new Object[] {
            "partition", partition, "node", node, "kind", kind.toString(), "offset", offset, "place", place
        };
    }
}
