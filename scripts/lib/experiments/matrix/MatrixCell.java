package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.matrix.Setting.*;

import java.util.*;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.model.Fault.Need;
import scripts.lib.faults.model.MemberFault;
import scripts.lib.faults.model.NetworkFault;
import scripts.lib.faults.model.PowerFault;
import scripts.lib.faults.model.ProcessFault;
import scripts.lib.faults.model.RequestFault;

/** One combination of a fault and the settings of a producer, or of a consumer group. */
public record MatrixCell(Map<Setting, Object> values) {
    /** Stands for what is up to the user's own program, such as its acks, which are seen only in its runs. */
    static final String OWN = "own";

    MatrixCell(String acks, int minIsr, boolean idempotent, Fault fault, String timeouts) {
        this(Map.of(
                ACKS, acks,
                MIN_ISR, minIsr,
                IDEMPOTENT, idempotent,
                FLUSHED, false,
                ELR, true,
                FAULT, fault,
                TIMEOUTS, timeouts));
    }

    MatrixCell(ProcessingMode mode, String protocol, Fault fault, String timeouts) {
        this(Map.of(
                MODE, mode,
                PROTOCOL, protocol,
                FAULT, fault,
                TIMEOUTS, timeouts));
    }

    /**
     * What is done to the cluster or a consumer group. The leader is one of the run's partitions that is not the active
     * controller.
     */
    public enum Fault {
        KILL_LEADER(ProcessFault.KILL),
        KILL_CONTROLLER(ProcessFault.KILL),
        STOP_LEADER(ProcessFault.STOP),
        PAUSE_LEADER(ProcessFault.PAUSE),
        DISCONNECT_LEADER(ProcessFault.DISCONNECT),
        /** The other nodes do not reach it, and clients do. */
        ISOLATE_LEADER(NetworkFault.CUT),
        /** No node is broken: now and then a connection ends before the client hears that its records are written. */
        LOSE_ANSWERS(RequestFault.DROP),
        TWO_OF_THREE(ProcessFault.KILL),
        POWER_OFF_LEADER(PowerFault.POWER_OFF),
        POWER_OFF_ALL(PowerFault.POWER_OFF),
        /** The others are shut down cleanly before, so that this node's replicas alone are in sync. */
        POWER_OFF_LAST(PowerFault.POWER_OFF),
        KILL_COORDINATOR(ProcessFault.KILL),
        KILL_MEMBER(MemberFault.KILL_MEMBER),
        PAUSE_MEMBER(MemberFault.PAUSE_MEMBER);

        static final Set<Fault> OF_CONSUMERS = EnumSet.of(KILL_LEADER, KILL_COORDINATOR, KILL_MEMBER, PAUSE_MEMBER);

        public final scripts.lib.faults.model.Fault kind;

        Fault(scripts.lib.faults.model.Fault kind) {
            this.kind = kind;
        }

        /** Returns whether processes need links between them that can be cut. */
        public boolean needsLinks() {
            return kind.needs(Need.LINKS);
        }

        /** Returns whether nodes lose what they had not flushed. */
        public boolean isPowerCut() {
            return kind.effect == Effect.POWER_LOSS;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Reads a line of the folder; one of an earlier version has neither flushed nor elr. */
    static MatrixCell of(MatrixKind kind, Map<String, Object> line) {
        Map<Setting, Object> values = new EnumMap<>(Setting.class);
        for (Setting setting : kind.settings) {
            values.put(setting, Objects.requireNonNull(parse(setting, line.get(setting.field)), setting.field));
        }
        return new MatrixCell(values);
    }

    private static Object parse(Setting setting, Object value) {
        return switch (setting) {
            case ACKS, PROTOCOL, TIMEOUTS -> (String) value;
            case MIN_ISR -> (Integer) value;
            case IDEMPOTENT -> (Boolean) value;
            case FLUSHED -> Boolean.TRUE.equals(value);
            case ELR -> !Boolean.FALSE.equals(value);
            case MODE -> OWN.equals(value) ? ProcessingMode.AT_LEAST_ONCE : ProcessingMode.valueOf(constant(value));
            case FAULT -> Fault.valueOf(constant(value));
        };
    }

    static String constant(Object text) {
        return text.toString().toUpperCase(Locale.ROOT).replace('-', '_');
    }

    MatrixCell with(Setting setting, Object value) {
        Map<Setting, Object> changed = new EnumMap<>(values);
        changed.put(setting, value);
        return new MatrixCell(changed);
    }

    /** Returns the combination with each of these values, or as it is if none were chosen. */
    Stream<MatrixCell> withEach(Setting setting, Collection<?> chosen) {
        return chosen == null ? Stream.of(this) : chosen.stream().map(value -> with(setting, value));
    }

    // ---- Settings ----

    MatrixKind kind() {
        return values.containsKey(MODE) ? MatrixKind.CONSUMERS : MatrixKind.PRODUCERS;
    }

    String acks() {
        return (String) values.get(ACKS);
    }

    boolean acksAll() {
        return acks().equals("all");
    }

    boolean isOfOwnProducer() {
        return OWN.equals(values.get(ACKS));
    }

    boolean isOfOwnGroup() {
        return OWN.equals(values.get(PROTOCOL));
    }

    int minIsr() {
        return (Integer) values.get(MIN_ISR);
    }

    ProcessingMode mode() {
        return (ProcessingMode) values.get(MODE);
    }

    String protocol() {
        return (String) values.get(PROTOCOL);
    }

    Fault fault() {
        return (Fault) values.get(FAULT);
    }

    String timeouts() {
        return (String) values.get(TIMEOUTS);
    }

    /** Returns whether a setting is true that is true or false. */
    boolean is(Setting setting) {
        return (Boolean) values.get(setting);
    }

    /** Returns whether Kafka promises that nothing acknowledged is lost. */
    boolean isPromised() {
        boolean isKept = fault() != Fault.POWER_OFF_ALL && (is(ELR) || fault() != Fault.POWER_OFF_LAST);
        return acksAll() && minIsr() > 1 && (is(FLUSHED) || isKept);
    }

    /** Returns the settings of the run's topics. */
    Map<String, String> topicConfigs() {
        Map<String, String> configs = new TreeMap<>(Map.of("min.insync.replicas", "" + minIsr()));
        if (is(FLUSHED)) configs.put("flush.messages", "1");
        return configs;
    }

    // ---- Output ----

    /** Returns a setting's value in JSON; null for the ELR of a cluster that was found, and not asked. */
    Object json(Setting setting) {
        if (setting == ELR && timeouts().equals("found")) return null;
        if (setting == MODE && isOfOwnGroup()) return OWN;
        Object value = values.get(setting);
        return value instanceof Enum ? value.toString() : value;
    }

    /** Returns the settings as a phrase that can follow the word "with". */
    String settings() {
        if (isOfOwnGroup()) {
            return "your consumers";
        }
        if (kind() == MatrixKind.CONSUMERS) {
            return mode() + " mode and the " + protocol() + " protocol";
        }

        List<String> settings = new ArrayList<>();
        settings.add(isOfOwnProducer() ? "your producer" : "acks=" + acks());
        settings.add("min ISR " + minIsr());
        if (is(FLUSHED)) {
            settings.add("flush.messages=1");
        }
        if (!is(ELR)) {
            settings.add("no ELR");
        }
        if (acksAll()) {
            settings.add(is(IDEMPOTENT) ? "idempotence" : "no idempotence");
        }

        return MatrixText.enumerate(settings, "and");
    }

    /** Returns the combination as a phrase that can follow the word "the". */
    String name() {
        return fault() + " test with " + settings() + (timeouts().equals("default") ? " (default timeouts)" : "");
    }

    @Override
    public String toString() {
        if (isOfOwnGroup()) return "own group " + fault() + " " + timeouts();
        if (kind() == MatrixKind.CONSUMERS) return mode() + " " + protocol() + " " + fault() + " " + timeouts();
        String idempotence = is(IDEMPOTENT) ? " idempotent" : " not-idempotent";
        String settings = "acks=" + acks() + " min-isr=" + minIsr() + (acksAll() ? idempotence : "");
        return settings + (is(FLUSHED) ? " flushed" : "") + (is(ELR) ? " " : " no-elr ") + fault() + " " + timeouts();
    }
}
