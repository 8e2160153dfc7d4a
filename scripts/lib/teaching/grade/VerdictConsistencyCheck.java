package scripts.lib.teaching.grade;

import java.util.*;
import java.util.stream.Stream;
import scripts.lib.core.events.Event;

/** Compares verdict.json with what the checks wrote into the stream when they ended, and both with themselves. */
final class VerdictConsistencyCheck {
    private static final List<String> FROM_BAD_TO_GOOD = List.of("fail", "incomplete", "pass");
    /** What the last line begins with, in every language. */
    private static final Set<String> OUTCOMES = Set.of("PASS", "FAIL", "INCOMPLETE", "INTERRUPTED");

    private final Event verdict;
    private final EventSummary stream;
    private final List<Remark> remarks = new ArrayList<>();

    private VerdictConsistencyCheck(Event verdict, EventSummary stream) {
        this.verdict = verdict;
        this.stream = stream;
    }

    static List<Remark> of(Event verdict, EventSummary stream) {
        VerdictConsistencyCheck agreement = new VerdictConsistencyCheck(verdict, stream);
        agreement.identity();
        agreement.sentence();
        agreement.outcome();
        agreement.counts();
        agreement.steps();
        stream.checks.values().stream().flatMap(List::stream).forEach(agreement::withItself);
        return agreement.remarks;
    }

    private void identity() {
        for (String field : List.of("run", "student", "machine")) {
            String here = verdict.text(field, ""), there = stream.setup.text(field, "");
            boolean isKnown = verdict.has(field) && stream.setup.has(field);
            if (isKnown && !here.equals(there)) {
                disagrees("identity", field, here, there);
            }
        }
    }

    private void sentence() {
        String said = verdict.text("text", "").split("[ :]", 2)[0];
        String outcome = verdict.text("verdict", "");
        boolean isSame = said.equals("PASS") == outcome.equals("pass");
        if (OUTCOMES.contains(said) && !isSame) {
            disagrees("sentence", outcome, said);
        }
    }

    // ---- The outcome of all checks ----

    /** Returns the worst outcome that a check has written; empty if none has. */
    static String worst(EventSummary stream) {
        return stream.checks.values().stream()
                .flatMap(List::stream)
                .map(check -> check.text("verdict", ""))
                .filter(FROM_BAD_TO_GOOD::contains)
                .min(Comparator.comparing(FROM_BAD_TO_GOOD::indexOf))
                .orElse("");
    }

    private void outcome() {
        String said = verdict.text("verdict", ""), found = worst(stream);
        if (found.isEmpty()) {
            if (!said.equals("incomplete")) {
                disagrees("unchecked", said);
            }
            return;
        }
        boolean isBetter = FROM_BAD_TO_GOOD.indexOf(said) > FROM_BAD_TO_GOOD.indexOf(found);
        if (isBetter || said.equals("fail") && !mayFail(found)) {
            disagrees("verdict", said, found);
        }
    }

    /** Returns whether a run may fail though no check did: by an answer, or by a program of the student's own. */
    private boolean mayFail(String found) {
        boolean isSolved = verdict.objects("answers").stream().noneMatch(answer -> answer.denies("right"));
        return found.equals("fail") || !isSolved || verdict.has("program") || !verdict.has("processing");
    }

    // ---- What they counted ----

    private void counts() {
        for (Event topic : verdict.objects("topics")) {
            compare(topic, "topic", stream.checks("verdict"));
        }
        verdict.object("load").ifPresent(load -> compare(load, "topic", stream.checks("load-verdict")));
        verdict.object("processing").ifPresent(group -> compare(group, "group", stream.checks("processing-verdict")));
        if (!verdict.has("replicas")) {
            return;
        }
        Event replicas =
                new Event(Map.of("replicas", verdict.whole("replicas"), "same", verdict.whole("sameReplicas", -1)));
        compare(replicas, "", stream.checks("replicas-verdict"));
    }

    /** Compares a part of verdict.json with the check of the same subject: somebody may have checked it again later. */
    private void compare(Event part, String subject, List<Event> checks) {
        String name = part.text(subject, "replicas");
        List<List<String>> differences = checks.stream()
                .filter(check -> check.text(subject, "replicas").equals(name))
                .map(check -> differences(part, check))
                .toList();
        if (differences.isEmpty()) {
            disagrees("no-check", name);
        } else if (differences.stream().noneMatch(List::isEmpty)) {
            disagrees("counts", name, String.join(", ", differences.get(0)));
        }
    }

    private static List<String> differences(Event part, Event check) {
        return part.scalars().entrySet().stream()
                .filter(field ->
                        field.getValue() instanceof Number || field.getKey().equals("verdict"))
                .filter(field -> check.has(field.getKey()))
                .filter(field -> !same(field.getValue(), check.value(field.getKey())))
                .map(field -> field.getKey() + " " + field.getValue() + " / "
                        + Event.shortened("" + check.value(field.getKey())))
                .toList();
    }

    private static boolean same(Object one, Object other) {
        boolean areNumbers = one instanceof Number && other instanceof Number;
        return areNumbers ? ((Number) one).doubleValue() == ((Number) other).doubleValue() : one.equals(other);
    }

    /** Finds what a check cannot have written: it passes with a loss, or its partitions have more than their sum. */
    private void withItself(Event check) {
        String subject = check.text("topic", check.text("group", check.type()));
        if (check.text("verdict", "").equals("pass") && check.whole("lost", 0) > 0) {
            disagrees("lost", subject, check.whole("lost"));
        }
        String read = check.type().equals("load-verdict") ? "found" : "read";
        boolean isOfLab = check.has("acknowledged") && check.has(read) && !check.has("clients");
        if (isOfLab && check.text("verdict", "").equals("pass") && check.whole(read) < check.whole("acknowledged")) {
            disagrees("read", subject, check.whole(read), check.whole("acknowledged"));
        }
        for (String field : List.of("acknowledged", "lost", "duplicates")) {
            long sum = check.objects("partitions").stream()
                    .mapToLong(partition -> partition.whole(field, 0))
                    .sum();
            if (check.has(field) && sum > check.whole(field)) {
                disagrees("sum", subject, field, check.whole(field), sum);
            }
        }
    }

    // ---- Steps ----

    /** Each step has its time in both: those of another run have others. */
    private void steps() {
        List<Event> steps = verdict.objects("steps");
        for (int i = 0; i < steps.size(); i++) {
            long took = steps.get(i).whole("tookMs", 0);
            boolean isThere = i < stream.steps.size();
            long seen = isThere ? stream.steps.get(i).ms() : -1;
            if (steps.get(i).denies("complete") || isThere && seen == took) {
                continue;
            }
            disagrees("step", i + 1, took / 1e3, Math.max(0, seen) / 1e3);
            return;
        }
    }

    private void disagrees(String key, Object... args) {
        remarks.add(Remark.disagrees(key, Stream.of(args).toArray()));
    }
}
