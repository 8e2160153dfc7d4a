package scripts.lib.experiments.drill;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Gap.Phase;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.Wait;
import scripts.lib.clients.witness.Client;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.faults.model.Fault;

/** Says why the failure of a node stalled the user's service for too long, in the terms of the service's library. */
public final class ServiceAdvice {
    /** Quarkus names each client after its channel. Group 1 is the kind of client, and group 2 is the channel. */
    private static final Pattern QUARKUS_CLIENT = Pattern.compile("kafka-(consumer|producer)-([\\w.-]+)");

    private static final double MS_PER_SECOND = 1e3;

    /** A request that waited for a response, until the client gave up or the node returned. */
    public record LongWait(Client client, Instant from, Duration length) {}

    /** @param sentence states the time of a phase, and is the only part that differs between similar faults */
    public record Paragraph(double ms, String sentence, String advice) {}

    private final List<Outage> outages;
    private final List<Client> clients;
    private final List<LongWait> longWaits;
    private final LabJournal journal;

    /** @param clients those that have named their library */
    public ServiceAdvice(List<Outage> outages, List<Client> clients, List<LongWait> longWaits, LabJournal journal) {
        this.outages = outages;
        this.clients = clients;
        this.longWaits = longWaits;
        this.journal = journal;
    }

    /**
     * Returns a paragraph for each phase that has to become shorter.
     *
     * @param injected a time shortly before the fault
     */
    public List<Paragraph> explain(Instant injected, Wait stall, Duration limit) {
        Optional<Outage> found = outages.stream()
                .filter(outage -> !outage.fault().applied().isBefore(injected))
                .findFirst()
                .map(outage -> outage.withStall(stall));
        if (found.isEmpty()) {
            return List.of();
        }

        Outage outage = found.get();
        List<Outage> all = outages.stream()
                .map(other -> other.number() == outage.number() ? outage : other)
                .toList();
        return MissAdvice.decisive(outage.worst(), EnumSet.allOf(Phase.class), (double) limit.toMillis())
                .map(phase -> explain(phase.getKey(), phase.getValue(), outage, all))
                .toList();
    }

    /** The restart decides the stall of a service that has exited, whatever the cluster did meanwhile. */
    public Paragraph explainExit(double stallMs) {
        return new Paragraph(
                stallMs, journal.text("service.exited", stallMs / MS_PER_SECOND), journal.text("service.survive"));
    }

    private Paragraph explain(Phase phase, double ms, Outage outage, List<Outage> all) {
        StallCause cause = StallCause.ofWrites(phase, outage, all, journal);
        boolean isOfService = phase == Phase.ACK && cause != StallCause.TOO_FEW_REPLICAS;
        if (!isOfService) {
            String sentence = journal.text("service.phase", ms / MS_PER_SECOND, journal.text("phase." + phase));
            return new Paragraph(ms, sentence, MissAdvice.advise(cause, journal));
        }

        String key = outage.moments().led() == null ? "service.unwatched-phase" : "service.own-phase";
        return explainService(outage, ms, journal.text(key, ms / MS_PER_SECOND));
    }

    private Paragraph explainService(Outage outage, double ms, String sentence) {
        Gap stall = outage.worst();
        Optional<String> fewOffsets = ReplicaShortage.of(journal).ofOffsets();
        Instant restored = outage.moments().restored();
        if (fewOffsets.isPresent() && (restored == null || !stall.to().isBefore(restored))) {
            return new Paragraph(ms, sentence, MissAdvice.advise(StallCause.TOO_FEW_OFFSET_REPLICAS, journal));
        }

        boolean beganInSilence = outage.fault().first().has(Fault.Effect.UNRESPONSIVE)
                && (restored == null || stall.from().isBefore(restored));
        if (!beganInSilence) {
            return new Paragraph(ms, sentence, journal.text("service.unexplained"));
        }

        // A request can only be the cause if it has waited for much of the phase.
        Optional<LongWait> request = longWaits.stream()
                .filter(wait -> wait.from.isBefore(stall.to())
                        && wait.from.plus(wait.length).isAfter(stall.from()))
                .filter(wait -> 2 * wait.length.toMillis() >= ms)
                .max(Comparator.comparing(LongWait::length));
        String evidence = journal.text(request.isPresent() ? "service.request" : "service.no-request");

        // Some libraries name themselves only on their first connection.
        ClientLibrary library = request.map(LongWait::client)
                .filter(clients::contains)
                .or(() -> clients.stream().findFirst())
                .map(client -> ClientLibrary.of(client.software()))
                .orElse(ClientLibrary.OTHER);
        String advice = StallCause.ofSilentNode(library)
                .map(cause -> journal.text(cause.adviceKey))
                .orElseGet(this::adviseJava);
        return new Paragraph(ms, sentence + " " + evidence, advice);
    }

    private String adviseJava() {
        List<String> channels = clients.stream()
                .map(client -> QUARKUS_CLIENT.matcher(client.id()))
                .filter(Matcher::matches)
                .map(id -> "`mp.messaging." + (id.group(1).equals("consumer") ? "incoming." : "outgoing.") + id.group(2)
                        + ".request.timeout.ms`")
                .sorted()
                .toList();
        String spelling = channels.isEmpty()
                ? journal.text("service.frameworks")
                : journal.text("service.quarkus", String.join(", ", channels));
        return journal.text("service.java") + " " + spelling;
    }
}
