package scripts.crashtest.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The time from a fault until the application has drained its input. The first period has no fault. */
public final class Period {
    private static final int MAX_JOINED_TITLE_LENGTH = 60;

    public final int number;

    /** The index of the period's first input record. */
    public final int firstInput;

    public final Entry.PeriodStart start;

    private final List<Entry> entries = new ArrayList<>();

    Period(int number, int firstInput, Entry.PeriodStart start) {
        this.number = number;
        this.firstInput = firstInput;
        this.start = start;
    }

    void add(Entry entry) {
        entries.add(entry);
    }

    /** Returns the period's entries of one of the kinds that {@link History#all} keeps. */
    public <T extends Entry> List<T> all(Class<T> kind) {
        return entries.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** The result is empty if the input never drained. */
    public Optional<Entry.PeriodEnd> end() {
        return all(Entry.PeriodEnd.class).stream().findFirst();
    }

    public boolean has(Class<? extends Entry> kind) {
        return entries.stream().anyMatch(kind::isInstance);
    }

    public List<Entry.Fault> faults() {
        return all(Entry.Fault.class);
    }

    public boolean hasFault() {
        return !faults().isEmpty();
    }

    /** Faults that overlap share a title, which must still fit into a table. */
    public String title() {
        List<Entry.Fault> faults = faults();
        if (faults.size() <= 1) {
            return faults.isEmpty() ? start.title() : faults.get(0).title();
        }

        String joined = faults.stream().map(Entry.Fault::name).collect(Collectors.joining(" + "));
        if (joined.length() <= MAX_JOINED_TITLE_LENGTH) {
            return joined;
        }

        String others = " + " + (faults.size() - 1) + " more";
        String first = faults.get(0).name();
        int room = MAX_JOINED_TITLE_LENGTH - others.length();
        return (first.length() <= room ? first : first.substring(0, room - "...".length()) + "...") + others;
    }
}
