package scripts.lib.checks.processing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.*;
import scripts.lib.clients.group.MemberLedger;
import scripts.lib.clients.group.ProcessingMode;

/**
 * A group and a partition, of which everything is known. Steps drive them; one that is not possible does nothing, so
 * that any selection of steps is a run, too. The members work as those of scripts/lib/group do, and write their ledger.
 */
final class ModelledGroup {
    enum Act {
        WRITE, // records are appended, or a transaction's marker
        LOSE, // the partition gets a leader that may lack the log's end
        ASSIGN, // a member gets the partition; its owner notices that when it polls or commits
        POLL,
        PROCESS,
        COMMIT, // the coordinator takes a commit, or refuses it
        HEAR, // the member has the answer, or gives up waiting for it
        DIE,
        RESTART, // all members die, and the group is started again, perhaps from another offset
        // What a faulty application does:
        LEAVE_OUT,
        REPEAT, // it processes the next record twice
        SWAP, // it processes the next record last
        HURRY, // it commits what it has not processed yet
        GO_BACK // it commits a lower offset
    }

    record Step(Act act, int member, int n) {}

    /** What is at an offset, until the log loses it. @param id negative: a marker, which no consumer gets */
    record Rec(int id, int offset, int epoch) {
        byte[] key() {
            return ("key-" + id).getBytes(UTF_8);
        }
    }

    /** An offset to go on from. @param epoch of the record before, by which a client notices that the log was cut */
    record Place(int offset, int epoch) {
        /** The epoch of an offset that was set by hand, or sought. */
        static final int NONE = Integer.MAX_VALUE;
    }

    /** One time that a record was processed. @param isEarly whether a member had noted a commit past it */
    record Processing(String batch, boolean isEarly, boolean mayBeEarly) {}

    /** An output that a consumer finds. */
    record Output(Rec input, String by) {}

    final ProcessingMode mode;
    final StringBuilder file = new StringBuilder();
    final List<Rec> log = new ArrayList<>();
    final List<Rec> lost = new ArrayList<>();
    final Map<Rec, List<Processing>> processed = new HashMap<>();
    final List<Output> outputs = new ArrayList<>();
    Place committed;
    /** The lowest offset that the group began with, or processed. */
    int start;
    /** The highest offset that members have noted as committed, since the group was started. */
    int confirmed;

    int twoOwners;
    int outOfOrder;
    boolean isBackwards;
    boolean mayBeBackwards;

    private final Set<Rec> past = new HashSet<>();
    private final Set<Rec> confirmedPast = new HashSet<>();
    /** Where the log ended when each epoch began. */
    private final List<Integer> cuts = new ArrayList<>();

    private final Map<Integer, Member> members = new HashMap<>();
    private Member owner;
    private int generation;
    private String notedOwner;
    private int lastStart;
    private int started;
    private int ids;
    private int now;

    /** @param begin what the group has committed before its ledger begins */
    ModelledGroup(ProcessingMode mode, int begin) {
        this.mode = mode;
        write(4);
        start = begin;
        committed = new Place(begin, 0);
        head();
    }

    void run(Step step) {
        now++;
        switch (step.act) {
            case WRITE -> write(step.n % 5);
            case LOSE -> lose(step.n % 5);
            case ASSIGN -> assign(members.computeIfAbsent(step.member, m -> new Member()));
            case DIE -> Optional.ofNullable(members.remove(step.member)).ifPresent(member -> member.die(step.n));
            case RESTART -> restart(step.n);
            default -> Optional.ofNullable(members.get(step.member)).ifPresent(member -> member.run(step.act, step.n));
        }
    }

    private void write(int count) {
        if (count == 0) {
            log.add(new Rec(- ++ids, log.size(), cuts.size()));
        }
        for (int i = 0; i < count; i++) {
            log.add(new Rec(++ids, log.size(), cuts.size()));
        }
    }

    private void lose(int count) {
        if (committed.epoch == Place.NONE) {
            return;
        }
        List<Rec> end = log.subList(Math.max(0, log.size() - count), log.size());
        lost.addAll(end);
        end.clear();
        cuts.add(log.size());
    }

    /** Returns where a client goes on from a place: where the log was cut since, if it notices, or at the beginning. */
    int resume(Place place) {
        int next = place.offset;
        for (int epoch = place.epoch; epoch < cuts.size(); epoch++) {
            next = Math.min(next, cuts.get(epoch));
        }
        return next > log.size() ? 0 : next;
    }

    private void assign(Member member) {
        if (owner != member) {
            generation++;
        }
        owner = member;
    }

    private void restart(int n) {
        members.clear();
        started = 0;
        if (n % 3 == 0) {
            committed = new Place(Math.min(n / 3, log.size()), Place.NONE);
        }
        head();
    }

    private void head() {
        lastStart = committed.offset;
        start = Math.min(start, lastStart);
        confirmed = Math.min(confirmed, lastStart);
        add("{'processing':1,'group':'g','topic':'t','mode':'" + mode + "','outputTopic':'out',"
                + "'isolation':'read_committed','startOffsets':[" + lastStart + "]}\n");
    }

    private void add(String text) {
        file.append(text.replace('\'', '"'));
    }

    private final class Member {
        private final String name = "m-" + ++started;
        /** In which generation it owns the partition; 0: in none. */
        private int joined;

        private Place position;
        private List<Rec> polled = List.of();
        private int first;
        private int batch;
        private final Deque<Rec> work = new ArrayDeque<>();
        private Rec latest;
        /** Null: there is nothing to commit. */
        private Place pending;
        /** Whether it has to commit before it does anything else. */
        private boolean isDue;

        private int from;
        private String answer;
        private Runnable confirmation;
        /** What it has processed and not written yet; before that, a line of what it has polled. */
        private final List<Rec> range = new ArrayList<>();

        private String unwritten = "";

        void run(Act act, int n) {
            boolean isFree = answer == null && !isDue;
            if (act == Act.HEAR && answer != null) {
                hear();
            }
            if (act == Act.POLL && isFree && work.isEmpty()) {
                poll(1 + n % 5);
            }
            if (act == Act.COMMIT && answer == null && pending != null && (isDue || work.isEmpty())) {
                commit(n);
            }
            if (act == Act.GO_BACK && answer == null && pending != null) {
                pending = new Place(Math.max(0, pending.offset - n % 5), pending.epoch);
                mayBeBackwards = true;
            }
            if (isFree && !work.isEmpty()) {
                work(act, n);
            }
        }

        private void poll(int count) {
            if (joined > 0 && joined != generation) {
                note("'lost':[0]");
                pending = null;
                joined = 0;
            }
            if (owner != this) {
                return;
            }
            if (joined == 0) {
                note("'assigned':[0]");
                notedOwner = name;
                joined = generation;
                latest = null;
                position = new Place(resume(committed), cuts.size());
            }
            first = resume(position);
            List<Rec> records = log.subList(first, Math.min(log.size(), first + count));
            if (records.isEmpty()) {
                return;
            }
            position = new Place(first + records.size(), records.get(records.size() - 1).epoch);
            pending = position;
            polled = records.stream().filter(r -> r.id > 0).toList();
            batch = now;
            work.addAll(polled);
            if (!work.isEmpty()) {
                unwritten = line("'polled':0,'first':" + work.peek().offset + ",'last':" + work.peekLast().offset);
            }
            if (mode == ProcessingMode.COPY) {
                output();
            }
            isDue = mode == ProcessingMode.AT_MOST_ONCE || work.isEmpty();
        }

        private void output() {
            polled.forEach(r -> outputs.add(new Output(r, "g/" + name + ":" + batch)));
        }

        private void work(Act act, int n) {
            switch (act) {
                case PROCESS -> process(work.remove(), n % 3 == 0);
                case LEAVE_OUT -> work.remove();
                case REPEAT -> work.addFirst(work.peek());
                case SWAP -> work.add(work.remove());
                case HURRY -> isDue = mode != ProcessingMode.EXACTLY_ONCE;
                default -> {}
            }
            if (!work.isEmpty()) {
                return;
            }
            if (mode == ProcessingMode.AT_MOST_ONCE) {
                write();
            } else {
                isDue = true;
            }
        }

        private void process(Rec next, boolean isTimeToWrite) {
            Rec last = range.isEmpty() ? next : range.get(range.size() - 1);
            if (last.epoch != next.epoch || last.offset + 1 != next.offset) {
                write();
            }
            range.add(next);
            if (isTimeToWrite) {
                write();
            }
        }

        private void commit(int n) {
            write();
            from = now;
            answer = joined == generation ? "committed" : "aborted";
            if (joined == generation && n % 16 != 0) {
                accepted();
            }
            if (n % 8 == 0) {
                answer = "unknown";
            }
        }

        /** Has the group's offset changed, and with it the outputs of a transaction. */
        private void accepted() {
            // Without a record that was processed, the ledger has no epoch, and a loss cannot be seen.
            boolean isBlind = log.stream().noneMatch(processed::containsKey);
            int highest = confirmed;
            boolean isLower = pending.offset < highest;
            mayBeBackwards |= pending.offset < resume(committed) || isLower && isBlind;
            committed = pending;
            int next = resume(committed);
            List<Rec> before = log.stream()
                    .filter(r -> r.offset >= start && r.offset < next)
                    .toList();
            past.addAll(before);
            confirmation = () -> {
                before.stream().filter(r -> r.offset >= lastStart).forEach(confirmedPast::add);
                // If a higher commit was confirmed meanwhile, the check compares this one with that, and their order is
                // open.
                isBackwards |= isLower && confirmed == highest && cuts.isEmpty();
                confirmed = Math.max(confirmed, pending.offset);
            };
            if (mode == ProcessingMode.EXACTLY_ONCE) {
                output();
            }
        }

        private void hear() {
            boolean isExact = mode == ProcessingMode.EXACTLY_ONCE;
            if (isExact) {
                note("'batch':" + batch + ",'outcome':'" + answer + "'");
            }
            if (isExact && answer.equals("aborted")) {
                processed.values().forEach(by -> by.removeIf(one -> one.batch.equals(name + ":" + batch)));
            }
            if (answer.equals("committed")) {
                note("'committed':{'0':" + pending.offset + "}");
                confirmation.run();
            } else if (isExact || mode == ProcessingMode.AT_MOST_ONCE) {
                position = new Place(isExact ? committed.offset : first, Place.NONE);
                note("'sought':{'0':" + position.offset + "}");
                latest = null;
                work.clear();
            }
            boolean isRetried = answer.equals("unknown") && !isExact && mode != ProcessingMode.AT_MOST_ONCE;
            if (!isRetried) {
                pending = null;
            }
            answer = null;
            isDue = false;
        }

        /** Ends without a word, or while it writes what it has processed. */
        void die(int n) {
            if (n % 2 == 1 && !range.isEmpty()) {
                add(rangeLine().substring(0, 1 + n) + "\n");
            }
        }

        // ---- Its ledger ----

        private void note(String text) {
            write();
            add(line(text));
        }

        private String line(String text) {
            return "{'by':'" + name + "'," + text + ",'from':" + from + ",'at':" + now + "}\n";
        }

        private String rangeLine() {
            long hash = 0;
            for (Rec r : range) {
                hash = MemberLedger.hash(hash, r.key(), r.offset);
            }
            Rec begin = range.get(0);
            return line("'processed':0,'first':" + begin.offset + ",'last':" + (begin.offset + range.size() - 1)
                    + ",'hash':" + hash + ",'epoch':" + begin.epoch + ",'batch':" + batch);
        }

        /** Writes what it has noted: from now on it is processed. */
        private void write() {
            add(unwritten);
            unwritten = "";
            if (!range.isEmpty()) {
                add(rangeLine());
            }
            range.forEach(this::processed);
            range.clear();
        }

        private void processed(Rec r) {
            start = Math.min(start, r.offset);
            var one = new Processing(name + ":" + batch, confirmedPast.contains(r), past.contains(r));
            processed.computeIfAbsent(r, by -> new ArrayList<>()).add(one);
            if (notedOwner != null && !notedOwner.equals(name)) {
                twoOwners++;
            }
            boolean isAfter = latest == null || latest.offset <= r.offset || latest.epoch < r.epoch;
            if (isAfter) {
                latest = r;
            } else {
                outOfOrder++;
            }
        }
    }
}
