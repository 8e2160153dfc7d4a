package scripts.lib.clients.witness;

import static scripts.lib.clients.witness.ModelledCluster.COORDINATOR;

import java.util.*;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.*;
import scripts.lib.clients.witness.ModelledCluster.Act;

/** A member of a group in a modelled cluster. It may leave out records, as a faulty program does. */
final class ModelledConsumer implements ModelledCluster.Actor {
    /** Where it reads on in a partition. @param generation the one in which it got it; -1: it is no member */
    record Position(long offset, int generation) {}

    /** A fetch session: the broker remembers the offset that was asked for last. @param asked -1: it is new */
    record Session(int id, long asked) {}

    private final String name;
    private final ModelledCluster cluster;
    final ModelledGroup group;
    final Map<TopicIdPartition, Position> positions = new HashMap<>();
    private final Map<ModelledLog, Session> sessions = new HashMap<>();

    ModelledConsumer(String name, ModelledGroup group, ModelledCluster cluster) {
        this.name = name;
        this.group = group;
        this.cluster = cluster;
    }

    @Override
    public String toString() {
        return name;
    }

    @Override
    public void run(Act act, ModelledLog log, int n) {
        Position at = positions.get(log.place);
        boolean isLost = act == Act.FETCH && at == null && cluster.network.isIdle(this, COORDINATOR);
        if (act == Act.ASSIGN || isLost) {
            assign(log);
        }
        if (act == Act.RESET) {
            commit(log, new Position(Math.min(n % 5, log.replicated), -1));
        }
        if (act == Act.DELETE) {
            delete(log, n % 5);
        }
        if (at == null) {
            return;
        }
        if (act == Act.FETCH && cluster.network.isIdle(this, log)) {
            fetch(log, at.offset, 1 + n % 3);
        }
        boolean canSkip = group.in(log.place).hasBegun() && at.offset < log.replicated;
        if (act == Act.SKIP && canSkip) {
            goOn(log, at.offset, at.offset + 1);
        }
        if (act == Act.COMMIT) {
            commit(log, at);
        }
    }

    /** It gets a partition, and asks where to begin. */
    private void assign(ModelledLog log) {
        ModelledGroup.Progress there = group.in(log.place);
        int generation = ++there.generation;
        positions.remove(log.place);
        var question = ModelledQuestion.committed(log.place, group.name, cluster.network.version(ApiKeys.OFFSET_FETCH));
        cluster.network.ask(this, COORDINATOR, question, () -> there.committed, (offset, isHeard) -> {
            if (!isHeard || there.generation != generation) {
                return;
            }
            long first = cluster.setup.isLatest() ? log.leader().replicated : log.leader().start;
            positions.put(log.place, new Position(offset < 0 ? first : offset, generation));
        });
    }

    private void fetch(ModelledLog log, long from, int most) {
        group.reads(
                log.place, from, cluster.topics.get(log.place.topic()).logs().size());
        Session known = sessions.remove(log); // if the client leaves before it has an answer, it is over
        Session session = known == null ? new Session(cluster.newSession(), -1) : known;
        var question = ModelledQuestion.fetch(log.place, from, session);
        Supplier<Long> next = () -> Math.max(from, Math.min(log.replicated, from + most));
        cluster.network.ask(this, log, question, next, (to, isHeard) -> {
            group.in(log.place).deliver(from, to); // whether the client has left by then, nobody can see
            if (!isHeard) {
                return;
            }
            sessions.put(log, new Session(session.id, from));
            goOn(log, from, to);
        });
    }

    /** Goes forward, if it is still where it was. The application may do so without reading. */
    private void goOn(ModelledLog log, long from, long to) {
        positions.computeIfPresent(log.place, (place, at) -> at.offset == from ? new Position(to, at.generation) : at);
    }

    private void commit(ModelledLog log, Position at) {
        var question = ModelledQuestion.commit(log.place, group.name, at);
        cluster.network.ask(this, COORDINATOR, question, () -> store(log, at), (error, isHeard) -> {
            if (isHeard && error == Errors.ILLEGAL_GENERATION) {
                positions.remove(log.place); // it has to join again
            }
        });
    }

    private Errors store(ModelledLog log, Position at) {
        ModelledGroup.Progress there = group.in(log.place);
        boolean isMember = at.generation >= 0;
        if (!cluster.isThere(log.place)) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        if (isMember && at.generation != there.generation) {
            return Errors.ILLEGAL_GENERATION;
        }
        if (cluster.dice % 8 == 6) {
            return Errors.NOT_COORDINATOR;
        }
        Errors answer = cluster.orUnsure(Errors.NONE);
        if (isMember) {
            there.goTo(at.offset);
        } else {
            there.set(at.offset, answer == Errors.NONE);
        }
        if (!isMember) {
            there.generation++; // the members have to join again
        }
        return answer;
    }

    private void delete(ModelledLog log, int before) {
        var question = ModelledQuestion.delete(log.place, before);
        cluster.network.ask(this, log, question, () -> log.delete(before), (error, isHeard) -> {});
    }
}
