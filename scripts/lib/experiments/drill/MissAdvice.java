package scripts.lib.experiments.drill;

import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Gap.Phase;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.analysis.outage.OutageGate.Client;
import scripts.lib.analysis.outage.OutageGate.Finding;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.experiments.engine.LabJournal;

/** Says which phase made a run miss an SLO, and which setting governs that phase. {@link StallCause} decides that. */
public final class MissAdvice {
    private static final double MS_PER_SECOND = 1e3;
    private static final double MICROS_PER_MS = 1e3;

    /** A record that its producer delivers late is also late for its consumer, who can't do anything about that. */
    private static final double CONSUMERS_OWN_MS = 1_000;

    private static final Set<Phase> OF_ELECTION = EnumSet.of(Phase.QUORUM, Phase.ELECT);
    private static final Set<Phase> OF_CLUSTER = EnumSet.of(Phase.QUORUM, Phase.ELECT, Phase.LEAD);

    private final OutageFindings findings;
    private final LabJournal journal;

    /** A phase of a stall that has to become shorter. */
    private record Delay(int fault, Client client, Phase phase, double ms, StallCause cause) {
        /** Delays with the same key share a paragraph. */
        List<Object> key() {
            return List.of(client, cause);
        }
    }

    MissAdvice(OutageFindings findings, LabJournal journal) {
        this.findings = findings;
        this.journal = journal;
    }

    /** Returns a paragraph for each cause, starting with the one that took the most time. */
    List<String> explain(List<Finding> misses) {
        List<Finding> slow = misses.stream().filter(Finding::isTooSlow).toList();
        List<Delay> delays = slow.stream().flatMap(this::delays).toList();
        List<Finding> withoutPhase =
                slow.stream().filter(miss -> delays(miss).findAny().isEmpty()).toList();
        GivenUpAdvice givenUp = new GivenUpAdvice(misses, journal);

        List<String> paragraphs = new ArrayList<>(givenUp.paragraphs());
        delays.stream()
                .sorted(Comparator.comparing(Delay::ms).reversed())
                .collect(Collectors.groupingBy(Delay::key, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(longestFirst -> paragraphs.add(describe(longestFirst)));
        withoutPhase.stream().map(this::describeWithoutPhase).distinct().forEach(paragraphs::add);

        Set<Client> unexplained = EnumSet.noneOf(Client.class);
        delays.stream().filter(delay -> delay.cause.isUnexplained()).forEach(delay -> unexplained.add(delay.client));
        withoutPhase.stream()
                .filter(miss -> causeWithoutPhase(miss).isUnexplained())
                .forEach(miss -> unexplained.add(miss.client()));
        if (givenUp.hasUnexplained()) {
            unexplained.add(Client.PRODUCER);
        }
        ChangedSettings.describe(unexplained, journal).ifPresent(paragraphs::add);

        if (!slow.isEmpty() && journal.machine.isOverloaded()) {
            paragraphs.add(journal.text("change.overloaded"));
        }
        return paragraphs;
    }

    private Stream<Delay> delays(Finding miss) {
        double limitMs = miss.objective().limit().toNanos() / 1e6;
        Set<Phase> all = EnumSet.allOf(Phase.class);
        Stream<Outage> outage = miss.outage().stream();

        return switch (miss.objective().figure()) {
            case CONTROLLER -> outage.flatMap(each -> ofWrites(each, OF_ELECTION, limitMs));
            case LEADERS -> outage.flatMap(each -> ofWrites(each, OF_CLUSTER, limitMs));
            case FIRST_WRITABLE, ALL_WRITABLE -> outage.flatMap(each -> ofWrites(each, all, limitMs));
            case STALL ->
                outage.flatMap(each ->
                        miss.client() == Client.CONSUMERS ? ofConsumers(each, limitMs) : ofWrites(each, all, limitMs));
            case SLOWEST_RECORD ->
                findings.outages().stream()
                        .filter(each -> longestStall(each)
                                .filter(gap -> gap.ms() > limitMs)
                                .isPresent())
                        .flatMap(each -> ofConsumers(each, limitMs));
            case IN_SYNC -> Stream.empty();
        };
    }

    private static Optional<Gap> longestStall(Outage outage) {
        return Stream.concat(
                        outage.partitions().stream(),
                        outage.consumers().stream().flatMap(group -> group.partitions().stream()))
                .max(Comparator.comparing(Gap::ms));
    }

    private Stream<Delay> ofWrites(Outage outage, Set<Phase> phases, double limitMs) {
        return Stream.ofNullable(outage.worst())
                .flatMap(stall -> decisive(stall, phases, limitMs))
                .map(phase -> new Delay(
                        outage.number(),
                        Client.PRODUCER,
                        phase.getKey(),
                        phase.getValue(),
                        StallCause.ofWrites(phase.getKey(), outage, findings.outages(), journal)));
    }

    private Stream<Delay> ofConsumers(Outage outage, double limitMs) {
        double writesMs = outage.worst() == null ? 0 : outage.worst().ms();
        Optional<Gap> own =
                longestStall(outage).filter(stall -> stall.ms() - writesMs > Math.min(CONSUMERS_OWN_MS, writesMs));
        if (own.isEmpty()) {
            return ofWrites(outage, EnumSet.allOf(Phase.class), limitMs);
        }

        // Only the stall of the writes divides the cluster's failover into its phases.
        return decisive(own.get(), EnumSet.allOf(Phase.class), limitMs)
                .flatMap(phase -> phase.getKey() == Phase.LEAD
                        ? ofWrites(outage, OF_CLUSTER, limitMs)
                        : Stream.of(new Delay(
                                outage.number(),
                                Client.CONSUMERS,
                                phase.getKey(),
                                phase.getValue(),
                                StallCause.ofConsumers(
                                        phase.getKey(), own.get(), outage, findings.outages(), journal))));
    }

    /** Returns the longest of these phases, and any other one that exceeds the limit by itself. */
    static Stream<Map.Entry<Phase, Double>> decisive(Gap stall, Set<Phase> phases, double limitMs) {
        List<Map.Entry<Phase, Double>> longestFirst = stall.phases().ms().entrySet().stream()
                .filter(phase -> phases.contains(phase.getKey()))
                .sorted(Map.Entry.<Phase, Double>comparingByValue().reversed())
                .toList();
        return longestFirst.stream().filter(phase -> phase == longestFirst.getFirst() || phase.getValue() > limitMs);
    }

    private String describe(List<Delay> longestFirst) {
        String phases = longestFirst.stream()
                .collect(Collectors.groupingBy(Delay::phase, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(this::describePhase)
                .collect(Collectors.joining(" "));
        return phases + " " + advise(longestFirst.getFirst().cause, journal);
    }

    private String describePhase(List<Delay> longestFirst) {
        Delay longest = longestFirst.getFirst();
        List<String> faults = longestFirst.stream()
                .map(Delay::fault)
                .distinct()
                .sorted()
                .map(String::valueOf)
                .toList();
        return journal.text(
                "slo.phase." + longest.client,
                faults.size() == 1
                        ? journal.text("gate.fault", longest.fault)
                        : journal.text("slo.faults", String.join(", ", faults)),
                longest.ms / MS_PER_SECOND,
                journal.text("phase." + longest.phase));
    }

    static String advise(StallCause cause, LabJournal journal) {
        ReplicaShortage shortage = ReplicaShortage.of(journal);
        Optional<String> settings = switch (cause) {
            case TOO_FEW_REPLICAS -> shortage.ofTopics();
            case TOO_FEW_OFFSET_REPLICAS -> shortage.ofOffsets();
            default -> cause.setting().map(governing -> governing.describe(journal));
        };
        String setting = settings.map(sentence -> sentence + " ").orElse("");
        return setting + journal.text(cause.adviceKey);
    }

    private String describeWithoutPhase(Finding miss) {
        if (miss.objective().figure() == Figure.IN_SYNC) {
            return journal.text("slo.in-sync");
        }

        return miss.text() + " " + advise(causeWithoutPhase(miss), journal);
    }

    private StallCause causeWithoutPhase(Finding miss) {
        boolean isOfMembers = miss.outage().isEmpty() && findings.hasClientFaults();
        return isOfMembers
                ? StallCause.ofFailedMember(miss.range().least() / MICROS_PER_MS, findings, journal)
                : StallCause.UNEXPLAINED_RESPONSE;
    }
}
