package scripts.lib.teaching.grade;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.stored.ResultReader;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.events.Event;

/**
 * Compares verdict.json with the results that the checks wrote to the event stream. It also looks for contradictions
 * within either file. An edit can leave any value in any field, so this compares the raw JSON instead of results.
 */
final class VerdictConsistencyCheck {
    /** In every language, the lab's last line starts with the name of a result or with this label. */
    private static final String INTERRUPTED_LABEL = "INTERRUPTED";

    /** The replica check has no topic or group, so remarks use this name as its subject. */
    private static final String REPLICAS_SUBJECT = "replicas";

    private static final String NO_SUBJECT_FIELD = "";
    private static final double MS_PER_SECOND = 1e3;

    private final Event verdictJson;
    private final EventSummary events;
    private final List<Remark> remarks = new ArrayList<>();

    private VerdictConsistencyCheck(Event verdictJson, EventSummary events) {
        this.verdictJson = verdictJson;
        this.events = events;
    }

    /** Returns the contradictions found. */
    static List<Remark> run(Event verdictJson, EventSummary events) {
        VerdictConsistencyCheck check = new VerdictConsistencyCheck(verdictJson, events);
        check.checkIdentity();
        check.checkResultLabel();
        check.checkOverallVerdict();
        check.checkCounts();
        check.checkStepDurations();
        events.allChecks().forEach(check::checkPlausibility);
        return check.remarks;
    }

    private static boolean says(Event stored, Result result) {
        return ResultReader.verdictOf(stored).equals(Optional.of(result));
    }

    private void checkIdentity() {
        for (String field : List.of("run", "student", "machine")) {
            String inVerdict = verdictJson.text(field, "");
            String inEvents = events.setup.text(field, "");
            if (verdictJson.has(field) && events.setup.has(field) && !inVerdict.equals(inEvents)) {
                addDisagreement("identity", field, inVerdict, inEvents);
            }
        }
    }

    private void checkResultLabel() {
        String label = verdictJson.text("text", "").split("[ :]", 2)[0];
        String verdict = verdictJson.text("verdict", "");
        boolean isConsistent = label.equals(Result.PASS.name()) == says(verdictJson, Result.PASS);
        boolean isKnownLabel = label.equals(INTERRUPTED_LABEL)
                || Stream.of(Result.values()).anyMatch(result -> result.name().equals(label));
        if (isKnownLabel && !isConsistent) {
            addDisagreement("sentence", verdict, label);
        }
    }

    private void checkOverallVerdict() {
        String reported = verdictJson.text("verdict", "");
        Result checked = events.worstCheck().orElse(null);
        if (checked == null) {
            if (!says(verdictJson, Result.INCOMPLETE)) {
                addDisagreement("unchecked", reported);
            }
            return;
        }

        boolean isBetterThanChecks = Result.find(reported)
                .filter(result -> result.compareTo(checked) < 0)
                .isPresent();
        if (isBetterThanChecks || (says(verdictJson, Result.FAIL) && !canExplainFailure(checked))) {
            addDisagreement("verdict", reported, checked.word());
        }
    }

    /**
     * A run can fail without a failed check, because of a wrong answer, an unmet expectation, an SLO or the student's
     * program.
     * Only a run with the built-in consumer group has a {@code processing} field, so any other run may have used the
     * student's consumers.
     */
    private boolean canExplainFailure(Result worstCheck) {
        boolean hasWrongAnswer = verdictJson.objects("answers").stream().anyMatch(answer -> answer.denies("right"));
        boolean mayHaveUserProgram = verdictJson.has("program") || !verdictJson.has("processing");
        boolean hasUnmetExpectation =
                verdictJson.objects("expectations").stream().anyMatch(result -> result.denies("met"));
        boolean hasMissedSlo = verdictJson.text("slo", "").equals(Result.FAIL.word());
        return worstCheck == Result.FAIL || hasWrongAnswer || hasUnmetExpectation || mayHaveUserProgram || hasMissedSlo;
    }

    private void checkCounts() {
        for (Event topic : verdictJson.objects("topics")) {
            compareWithChecks(topic, "topic", Check.DELIVERY);
        }
        verdictJson.object("load").ifPresent(load -> compareWithChecks(load, "topic", Check.LOAD));
        verdictJson.object("processing").ifPresent(group -> compareWithChecks(group, "group", Check.PROCESSING));

        if (verdictJson.has("replicas")) {
            long replicas = verdictJson.whole("replicas");
            long identicalReplicas = verdictJson.whole("sameReplicas", -1);
            Event section = new Event(Map.of("replicas", replicas, "same", identicalReplicas));
            compareWithChecks(section, NO_SUBJECT_FIELD, Check.REPLICAS);
        }
    }

    /**
     * Compares a section of verdict.json with the checks for the same topic or group. One matching check is enough,
     * because the student may have repeated the check later.
     */
    private void compareWithChecks(Event section, String subjectField, Check checkType) {
        String subject = section.text(subjectField, REPLICAS_SUBJECT);
        List<List<String>> differencesByCheck = events.checks(checkType).stream()
                .filter(check -> check.text(subjectField, REPLICAS_SUBJECT).equals(subject))
                .map(check -> describeDifferences(section, check))
                .toList();

        if (differencesByCheck.isEmpty()) {
            addDisagreement("no-check", subject);
        } else if (differencesByCheck.stream().noneMatch(List::isEmpty)) {
            addDisagreement("counts", subject, String.join(", ", differencesByCheck.get(0)));
        }
    }

    /** Compares the verdict and the numeric fields that both objects contain. */
    private static List<String> describeDifferences(Event section, Event check) {
        List<String> differences = new ArrayList<>();
        section.scalars().forEach((field, reported) -> {
            boolean isCompared = (reported instanceof Number || field.equals("verdict")) && check.has(field);
            if (isCompared && !isSameValue(reported, check.value(field))) {
                differences.add(field + " " + reported + " / " + Event.shortened(String.valueOf(check.value(field))));
            }
        });
        return differences;
    }

    private static boolean isSameValue(Object first, Object second) {
        if (first instanceof Number firstNumber && second instanceof Number secondNumber) {
            return firstNumber.doubleValue() == secondNumber.doubleValue();
        }
        return first.equals(second);
    }

    /** Reports impossible results, such as a pass with lost records or partition counts that exceed their total. */
    private void checkPlausibility(Event check) {
        String subject = check.text("topic", check.text("group", check.type()));
        boolean passed = says(check, Result.PASS);
        if (passed && check.whole("lost", 0) > 0) {
            addDisagreement("lost", subject, check.whole("lost"));
        }

        String readField = check.type().equals(Check.LOAD.eventType) ? "found" : "read";
        boolean isBuiltInProducer = check.has("acknowledged") && check.has(readField) && !check.has("clients");
        if (isBuiltInProducer && passed && check.whole(readField) < check.whole("acknowledged")) {
            addDisagreement("read", subject, check.whole(readField), check.whole("acknowledged"));
        }

        for (String field : List.of("acknowledged", "lost", "duplicates")) {
            long partitionSum = check.objects("partitions").stream()
                    .mapToLong(partition -> partition.whole(field, 0))
                    .sum();
            if (check.has(field) && partitionSum > check.whole(field)) {
                addDisagreement("sum", subject, field, check.whole(field), partitionSum);
            }
        }
    }

    /** Both files record the duration of each step, so a mismatch shows that they come from different runs. */
    private void checkStepDurations() {
        List<Event> steps = verdictJson.objects("steps");
        for (int i = 0; i < steps.size(); i++) {
            long reportedMs = steps.get(i).whole("tookMs", 0);
            boolean isInEvents = i < events.steps.size();
            long eventsMs = isInEvents ? events.steps.get(i).durationMs() : EventSummary.Step.UNFINISHED;

            boolean matches = isInEvents && eventsMs == reportedMs;
            if (!matches && !steps.get(i).denies("complete")) {
                addDisagreement("step", i + 1, reportedMs / MS_PER_SECOND, Math.max(0, eventsMs) / MS_PER_SECOND);
                return;
            }
        }
    }

    private void addDisagreement(String key, Object... args) {
        remarks.add(Remark.disagrees(key, args));
    }
}
