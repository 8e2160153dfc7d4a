package scripts.lib.analysis.outage;

import java.util.*;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.util.Spread;
import scripts.lib.faults.timeline.InjectedFault;

/** When messages waited: for each partition, and for all partitions at once, as the producer measures it. */
final class OutageWaits {
    /** Waits from here on count as unavailability; an acknowledgement takes some milliseconds. */
    static final long NOTICEABLE = Gap.MIN_NOTICEABLE_MICROS;
    /** A watcher may see a change this much later than the producer feels it. */
    static final long LATE = 250_000;
    /**
     * Silence without a message to wait for is a pause between two producers only when it is this long, and this many
     * times longer than the time between two acknowledgements.
     */
    private static final long PAUSE = 5_000_000;

    private static final long PAUSE_INTERVALS = 10;
    /** A partition that was silent at the end for no longer than this, and than so many intervals, does not wait. */
    private static final long SILENCE = 1_000_000;

    private static final int SILENT_INTERVALS = 3;

    private static final int MAX_SAMPLES = 200;

    private final OutageStream stream;
    private final List<InjectedFault> faults;
    private final long begin;
    final Map<TopicPartition, SendTimes.Waits> byPartition = new TreeMap<>(OutageStream.BY_NAME);
    final SendTimes.Waits all;
    /** Until when the partitions were seen that still waited. */
    private final Map<TopicPartition, Long> lasting = new HashMap<>();

    /** The same waits without those of load tests, whose acknowledgements are unknown. */
    private final Map<TopicPartition, SendTimes.Waits> ofProducers;

    private final SendTimes.Waits allOfProducers;
    private final long shortestPause;
    private final List<OutageStream.Stall> stallsByEnd;

    /** The precision of each estimated stall in milliseconds, by its fault. */
    private final Map<InjectedFault, Double> estimated = new HashMap<>();

    OutageWaits(OutageStream stream) {
        this.stream = stream;
        faults = stream.timeline.faults(stream.nodes());
        begin = stream.begin();
        stallsByEnd = Stream.concat(stream.stalls.stream(), stream.loadStalls.stream())
                .sorted(Comparator.comparingLong(OutageStream.Stall::to))
                .toList();
        stream.sends.forEach(this::addWaits);
        addStallsOfOthers();
        allOfProducers = waitsOfAll();
        ofProducers = new HashMap<>(byPartition);
        shortestPause = shortestPause();

        var ofLoads = stream.loadStalls.stream()
                .collect(Collectors.groupingBy(stall -> stall.isOfAll() ? Gap.ALL : stall.partition()));
        all = withLoads(allOfProducers, ofLoads.getOrDefault(Gap.ALL, List.of()));
        ofLoads.remove(Gap.ALL);
        ofLoads.forEach((partition, stalls) ->
                byPartition.put(partition, withLoads(byPartition.getOrDefault(partition, Stream::empty), stalls)));
        addEstimates();
    }

    /** A stall counts once if a producer has seen it too. */
    private static SendTimes.Waits withLoads(SendTimes.Waits known, List<OutageStream.Stall> stalls) {
        List<SendTimes.Wait> added = stalls.stream()
                .filter(stall -> known.after(stall.from())
                        .takeWhile(wait -> wait.from() < stall.to())
                        .noneMatch(wait -> wait.length() >= Math.max(NOTICEABLE, stall.to() - stall.from() - LATE)))
                .map(stall -> new SendTimes.Wait(stall.from(), stall.to(), stall.ended(), stall.from()))
                .toList();
        return added.isEmpty() ? known : SendTimes.Waits.of(Stream.concat(known.stream(), added.stream()));
    }

    private void addEstimates() {
        List<SendTimes.Wait> waits = new ArrayList<>();
        for (int i = 0; i < faults.size(); i++) {
            InjectedFault fault = faults.get(i);
            long next = i + 1 < faults.size() ? faults.get(i + 1).at() : OutageStream.NEVER;
            if (!wasWriting(fault.at())) {
                stream.loads.estimate(fault.at(), next).ifPresent(estimate -> {
                    waits.add(estimate.longest());
                    estimated.put(fault, estimate.precisionMs());
                });
            }
        }
        if (!waits.isEmpty()) {
            byPartition.put(Gap.UNKNOWN, SendTimes.Waits.of(waits.stream()));
        }
    }

    Optional<Double> precisionOfEstimateMs(InjectedFault fault) {
        return Optional.ofNullable(estimated.get(fault));
    }

    boolean hasWriter() {
        return !ofProducers.isEmpty()
                || !stream.loadStalls.isEmpty()
                || stream.loads.end().isPresent();
    }

    /** Returns true if a writer was running that would have noticed a stall. */
    boolean wasWriting(long at) {
        if (stream.loads.wasRecording(at)) {
            return true;
        }
        if (stream.sends.isEmpty()) {
            return !stream.stalls.isEmpty();
        }
        return begin <= at
                && at < stream.end()
                && allOfProducers
                        .after(at)
                        .findFirst()
                        .filter(wait -> wait.from() > at && isPause(wait))
                        .isEmpty();
    }

    /** Returns true if there was no long time in which nothing was sent, or whose stalls could be unreported. */
    boolean wasAlwaysWriting(long from, long to) {
        return LongStream.concat(
                        LongStream.iterate(
                                from, at -> at < to, at -> at + Math.max(PAUSE / 2, (to - from) / MAX_SAMPLES)),
                        LongStream.of(to))
                .allMatch(at -> stream.loads.hasReportedAll(at) || wasProducerSending(at));
    }

    private boolean wasProducerSending(long at) {
        return !stream.sends.isEmpty()
                && begin <= at
                && at < stream.end()
                && allOfProducers
                        .after(at)
                        .findFirst()
                        .filter(wait -> wait.from() > at && wait.from() - wait.previous() > shortestPause)
                        .isEmpty();
    }

    /** Returns true if the time before the wait was between two producers. */
    private boolean isPause(SendTimes.Wait wait) {
        return wait.from() - wait.previous() > shortestPause && stream.nobodyProduced(wait.previous(), wait.from());
    }

    /** Returns how long the producer itself says that a wait was; null if it says nothing of it. */
    Double measuredMs(TopicPartition partition, SendTimes.Wait wait) {
        return TimeIndex.after(stallsByEnd, wait.to() - NOTICEABLE, OutageStream.Stall::to).stream()
                .takeWhile(stall -> endTogether(stall, wait))
                .filter(stall -> stall.isOf(partition))
                .min(Comparator.comparingLong(stall -> Math.abs(stall.to() - wait.to())))
                .map(stall -> (stall.to() - stall.from()) / 1e3)
                .orElse(null);
    }

    private static boolean endTogether(OutageStream.Stall stall, SendTimes.Wait wait) {
        return Math.abs(stall.to() - wait.to()) < NOTICEABLE;
    }

    private void addWaits(TopicPartition partition, SendTimes sends) {
        SendTimes.Waits ended = ended(partition, sends);
        Optional<SendTimes.Wait> open = open(partition, sends);
        open.ifPresent(wait -> lasting.put(partition, wait.to()));
        byPartition.put(partition, ended.and(open));
    }

    /** Adds what the producer reported of partitions of which no message was seen. */
    private void addStallsOfOthers() {
        Map<TopicPartition, List<SendTimes.Wait>> waits = new HashMap<>();
        for (OutageStream.Stall stall : stream.stalls) {
            if (!stall.isOfAll() && !stream.sends.containsKey(stall.partition())) {
                waits.computeIfAbsent(stall.partition(), p -> new ArrayList<>()).add(unseen(stall));
                lasting.put(stall.partition(), stall.to());
            }
        }
        waits.forEach((partition, all) -> byPartition.put(partition, SendTimes.Waits.of(all.stream())));
    }

    private SendTimes.Waits waitsOfAll() {
        if (stream.sends.isEmpty()) {
            return SendTimes.Waits.of(
                    stream.stalls.stream().filter(OutageStream.Stall::isOfAll).map(this::unseen));
        }
        return ended(Gap.ALL, stream.allSends).and(openForAll());
    }

    private SendTimes.Waits ended(TopicPartition partition, SendTimes sends) {
        if (!stream.hasErrorsWithoutPartition()) return sends.waits(begin);
        List<SendTimes.Wait> measured = sends.waits(begin).stream()
                .map(wait -> asMeasured(partition, wait))
                .toList();
        return measured::stream;
    }

    /**
     * Returns a wait as the producer measured it, who knew of the messages that expired, where their events do not say
     * of which partition they were.
     */
    private SendTimes.Wait asMeasured(TopicPartition partition, SendTimes.Wait wait) {
        return stream.stalls.stream()
                .filter(stall -> stall.isOf(partition) && endTogether(stall, wait))
                .filter(stall -> stall.from() < wait.from() && stall.to() > wait.from())
                .map(OutageStream.Stall::from)
                .min(Comparator.naturalOrder())
                .map(from -> new SendTimes.Wait(from, wait.to(), true, Math.min(from, wait.previous())))
                .orElse(wait);
    }

    /**
     * Returns the wait of a stall in whose partition no message was seen. Where messages of other partitions were, this
     * one acknowledged nothing.
     */
    private SendTimes.Wait unseen(OutageStream.Stall stall) {
        boolean ended = stall.ended() && stream.sends.isEmpty();
        return new SendTimes.Wait(stall.from(), stall.to(), ended, stall.from());
    }

    // ---- What still waited at the end ----

    /**
     * Returns the wait that still lasted at the end: the producer reported it when it ended; or a message ended without
     * acknowledgement, and none has been acknowledged since; or the producer went on elsewhere, and nothing that was
     * sent here since the last fault was acknowledged.
     */
    private Optional<SendTimes.Wait> open(TopicPartition partition, SendTimes sends) {
        long last = Math.max(sends.lastAcknowledgement(), begin);
        long end = stream.endOf(partition.topic());
        long since = sends.waitingSince();
        Optional<OutageStream.Stall> reported = stream.stalls.stream()
                .filter(stall -> stall.partition().equals(partition) && stall.to() > last + LATE)
                .max(Comparator.comparingLong(OutageStream.Stall::to));
        if (reported.isPresent()) {
            long from = Math.max(last, Math.min(since, reported.get().from()));
            long to = Math.max(reported.get().to(), since == OutageStream.NEVER ? 0 : end);
            return Optional.of(new SendTimes.Wait(from, to, false, last));
        }
        if (since < OutageStream.NEVER) {
            SendTimes.Wait wait = new SendTimes.Wait(Math.max(last, since), end, false, last);
            return Optional.of(wait).filter(w -> w.length() >= NOTICEABLE);
        }
        return openBySilence(sends, last, end);
    }

    private Optional<SendTimes.Wait> openBySilence(SendTimes sends, long last, long end) {
        long lastFault = faults.stream()
                .mapToLong(InjectedFault::at)
                .filter(at -> at < end)
                .max()
                .orElse(0);
        double interval = sends.interval();
        if (sends.acknowledgements() < 2) interval = stream.allSends.interval() * stream.sends.size();
        boolean back = sends.lastAcknowledgedSend() > lastFault;
        if (back || end - last <= Math.max(SILENCE, SILENT_INTERVALS * interval)) return Optional.empty();
        long due = interval < SILENCE ? last : last + (long) interval; // at a low rate nothing is outstanding before
        return Optional.of(new SendTimes.Wait(due, end, false, last));
    }

    /** Returns the time in which no partition acknowledged anything, if it lasted until the end. */
    private Optional<SendTimes.Wait> openForAll() {
        if (lasting.size() < byPartition.size()) return Optional.empty();
        long last = Math.max(stream.allSends.lastAcknowledgement(), begin);
        long since = stream.allSends.waitingSince();
        long from = since == OutageStream.NEVER ? last : Math.max(last, since);
        return Optional.of(new SendTimes.Wait(from, Collections.max(lasting.values()), false, last));
    }

    // ---- Availability ----

    /** Returns how available the cluster was to the producer; null if there is none in the stream. */
    OutageFindings.Availability availability() {
        if (stream.sends.isEmpty()) return null;
        long end = stream.end();
        double observed = end - begin - pauses();
        if (observed <= 0) return null;
        Map<TopicPartition, Long> lost = new TreeMap<>(OutageStream.BY_NAME);
        ofProducers.forEach((partition, waits) -> lost.put(partition, noticeable(waits)));
        Map.Entry<TopicPartition, Long> worst = Collections.max(lost.entrySet(), Map.Entry.comparingByValue());
        long sum = lost.values().stream().mapToLong(Long::longValue).sum();
        return new OutageFindings.Availability(
                new OutageFindings.Observed(OutageStream.instant(begin), OutageStream.instant(end), observed / 1e3),
                lost.size(),
                sum / observed / lost.size(),
                noticeable(allOfProducers) / observed,
                worst.getKey().toString(),
                worst.getValue() / observed);
    }

    private long pauses() {
        return allOfProducers.stream()
                .filter(this::isPause)
                .mapToLong(wait -> wait.from() - wait.previous())
                .sum();
    }

    private long shortestPause() {
        Supplier<DoubleStream> intervals = () ->
                allOfProducers.stream().filter(SendTimes.Wait::ended).mapToDouble(wait -> wait.to() - wait.previous());
        long few = intervals.get().filter(us -> us * PAUSE_INTERVALS > PAUSE).count();
        if (2 * few < intervals.get().count()) return PAUSE; // the median is below, without sorting millions
        double usual = Spread.of(intervals.get()).map(Spread::median).orElse(0.0);
        return Math.max(PAUSE, PAUSE_INTERVALS * (long) usual);
    }

    private static long noticeable(SendTimes.Waits waits) {
        return waits.stream()
                .mapToLong(SendTimes.Wait::length)
                .filter(length -> length >= NOTICEABLE)
                .sum();
    }
}
