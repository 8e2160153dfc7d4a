package scripts.crashtest.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * A recorded run. The entries that come with each record can be millions, so they aren't kept in memory. A check reads
 * them with {@link #replay}.
 */
public final class History {
    /** Passes the same entries to the visitor on each call. */
    public interface Source {
        void replay(Consumer<Entry> visitor);
    }

    public final Entry.Header header;
    public final InputTable inputs = new InputTable();
    public final OutputRoles roles;
    public final Exemptions exemptions = new Exemptions();

    /** The runs without faults that had the same input. */
    public final List<History> references;

    private final Source source;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Period> periods = new ArrayList<>();
    private final boolean hasHttpInput;
    private final boolean isKeyed;
    private final Optional<InputKeys> keys;
    private int drainedInputs;

    /** Throws IllegalArgumentException unless the entries start with a header of a known format. */
    public History(Source source, List<History> references) {
        this(source, references, Optional.empty());
    }

    private History(Source source, List<History> references, Optional<OutputRoles> knownRoles) {
        this.source = source;
        this.references = references;
        source.replay(this::keep);
        isKeyed = has(Entry.KeyedTable.class);

        hasHttpInput =
                all(Entry.Feed.class).stream().anyMatch(feed -> feed.topics().isEmpty());
        header = first(Entry.Header.class).orElseThrow(() -> new IllegalArgumentException("it has no header"));
        if (header.format() != Entry.Header.FORMAT) {
            throw new IllegalArgumentException("it has format " + header.format() + ", which needs a newer kraft-lab");
        }

        keys = header.keys().map(InputKeys::new);
        keys.ifPresent(known -> all(Entry.SameKey.class).forEach(known::add));
        keys.ifPresent(known -> all(Entry.SameTemplate.class).forEach(known::add));

        roles = knownRoles.orElseGet(() -> new OutputRoles(header));
        if (knownRoles.isEmpty()) {
            source.replay(roles::add);
        }
    }

    /** Returns this history as if some of its output had never appeared. The outputs keep their roles. */
    public History without(Predicate<Entry> isRemoved) {
        Source remaining = visitor -> source.replay(entry -> {
            if (!isRemoved.test(entry)) {
                visitor.accept(entry);
            }
        });
        return new History(remaining, references, Optional.of(roles));
    }

    private void keep(Entry entry) {
        if (entry instanceof Entry.Input input) {
            inputs.put(input);
            return;
        }
        if (entry instanceof Entry.Joined joined) {
            inputs.put(joined);
            return;
        }
        if (entry instanceof Entry.Output
                || entry instanceof Entry.SinkChange
                || entry instanceof Entry.Write
                || entry instanceof Evidence.Delivery
                || entry instanceof Entry.Commit) {
            return;
        }

        entries.add(entry);
        entry.exempt(exemptions, periods.size() - 1);
        if (entry instanceof Entry.PeriodStart start) {
            periods.add(new Period(periods.size(), drainedInputs, start));
        } else if (!periods.isEmpty()) {
            periods.getLast().add(entry);
        }
        if (entry instanceof Entry.PeriodEnd end) {
            drainedInputs = end.inputs();
        }
    }

    /** Returns the entries of one kind, except for those that come with each record, such as its output. */
    public <T extends Entry> List<T> all(Class<T> kind) {
        return entries.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public boolean has(Class<? extends Entry> kind) {
        return entries.stream().anyMatch(kind::isInstance);
    }

    public <T extends Entry> Optional<T> first(Class<T> kind) {
        return all(kind).stream().findFirst();
    }

    public <T extends Entry> Optional<T> last(Class<T> kind) {
        return all(kind).stream().reduce((first, second) -> second);
    }

    /** Returns the entries that {@link #all} keeps, in their order. */
    public List<Entry> outline() {
        return Collections.unmodifiableList(entries);
    }

    public List<Period> periods() {
        return Collections.unmodifiableList(periods);
    }

    /** Returns the number of input records in the periods that have ended. Only those can be called lost. */
    public int drainedInputs() {
        return drainedInputs;
    }

    /** Returns the period in which an input record was fed. */
    public Period periodOfInput(int index) {
        return periods.stream()
                .filter(period -> period.firstInput <= index)
                .reduce((first, second) -> second)
                .orElseThrow();
    }

    /** Returns true if the input records were sent as HTTP requests. */
    public boolean hasHttpInput() {
        return hasHttpInput;
    }

    public boolean hasFault(String... kinds) {
        return all(Entry.Fault.class).stream().map(Entry.Fault::kind).anyMatch(List.of(kinds)::contains);
    }

    public boolean hasFaultOn(Entry.FaultTarget target) {
        return all(Entry.Fault.class).stream().anyMatch(fault -> fault.target() == target);
    }

    public boolean isMirrored() {
        return has(Entry.Mirrored.class);
    }

    /** The run must have had --keys. */
    public InputKeys keys() {
        return keys.orElseThrow();
    }

    /** Returns true if the sink keeps only the newest record of each key. */
    public boolean isKeyed() {
        return isKeyed;
    }

    public boolean isComplete() {
        return hasEnded(Entry.Ending.COMPLETE);
    }

    public boolean hasEnded(Entry.Ending ending) {
        return last(Entry.End.class).filter(end -> end.ending() == ending).isPresent();
    }

    /** Unlike {@link #has}, this also searches the entries that come with each record. */
    public <T extends Entry> boolean anyMatch(Class<T> kind, Predicate<T> test) {
        AtomicBoolean isFound = new AtomicBoolean();
        replay(kind, (entry, period) -> isFound.compareAndSet(false, test.test(entry)));
        return isFound.get();
    }

    /** Visits every entry with the number of its period. An entry between two periods belongs to the later one. */
    public void replay(ObjIntConsumer<Entry> visitor) {
        AtomicInteger endedPeriods = new AtomicInteger();
        source.replay(entry -> {
            visitor.accept(entry, Math.max(0, Math.min(endedPeriods.get(), periods.size() - 1)));
            if (entry instanceof Entry.PeriodEnd) {
                endedPeriods.incrementAndGet();
            }
        });
    }

    public <T extends Entry> void replay(Class<T> kind, ObjIntConsumer<T> visitor) {
        replay((entry, period) -> {
            if (kind.isInstance(entry)) {
                visitor.accept(kind.cast(entry), period);
            }
        });
    }
}
