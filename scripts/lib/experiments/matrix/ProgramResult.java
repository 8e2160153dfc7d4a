package scripts.lib.experiments.matrix;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.Secrets;
import scripts.lib.experiments.matrix.MatrixCell.Fault;

/**
 * The result of running one listed program under one fault. It is stored as one line of {@code programs.jsonl}.
 *
 * @param counts the counters, keyed by their JSON field name
 * @param notes caveats, including the reasons for an incomplete check
 */
record ProgramResult(
        Plan plan,
        Map<String, Long> counts,
        ProgramHistory.Result history,
        String verdict,
        List<String> notes,
        Evidence evidence) {
    static final String REPORTED_BEFORE_FAULT = "saidBefore";
    static final String REPORTED = "said";
    static final String LOST = ReportedAnomaly.NOT_STORED.field();
    static final String DUPLICATED = ReportedAnomaly.MORE_OFTEN.field();

    /** This counter exists only for the {@code lose-answers} fault. */
    private static final String DROPPED_RESPONSES = "lostAnswers";

    private static final List<String> REQUIRED_COUNTS = List.of(REPORTED_BEFORE_FAULT, REPORTED, LOST, DUPLICATED);

    /** The parameters of a run. Run numbers start at 1 and count the repetitions. */
    record Plan(ListedProgram program, Fault fault, int runNumber, long faultDurationMs) {}

    /**
     * Details that help the user investigate a result.
     *
     * @param examples the first few records with each kind of anomaly
     * @param logFileName the file that contains the program's output
     */
    record Evidence(List<?> examples, String logFileName) {}

    static ProgramResult of(
            Plan plan,
            long reportedBeforeFault,
            ReportedVerdict verdict,
            ProgramHistory.Result history,
            List<String> notes,
            String logFileName) {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(REPORTED_BEFORE_FAULT, reportedBeforeFault);
        counts.put(REPORTED, verdict.reportedCount());
        counts.put(LOST, verdict.count(ReportedAnomaly.NOT_STORED));
        counts.put(DUPLICATED, verdict.count(ReportedAnomaly.MORE_OFTEN));

        Evidence evidence = new Evidence(verdict.outcome().findings().examples(), logFileName);
        return new ProgramResult(plan, counts, history, verdict.verdict(), notes, evidence);
    }

    ProgramResult withDroppedResponses(long droppedResponses) {
        Map<String, Long> newCounts = new LinkedHashMap<>(counts);
        newCounts.put(DROPPED_RESPONSES, droppedResponses);
        return new ProgramResult(plan, newCounts, history, verdict, notes, evidence);
    }

    long count(String field) {
        return counts.get(field);
    }

    boolean isComplete() {
        return !verdict.equals("incomplete");
    }

    /** Returns the fields for both the {@code program-run} event and the line in {@code programs.jsonl}. */
    EventFields fields() {
        EventFields fields = new EventFields()
                .with("name", plan.program.name())
                .with("command", Secrets.mask(plan.program.command()))
                .with("fault", plan.fault.toString())
                .with("run", plan.runNumber)
                .with("holdMs", plan.faultDurationMs);
        counts.forEach(fields::with);
        return fields.with("reordered", history.reordered())
                .with("silenceMs", history.longestStallMs())
                .with("back", history.hasResumed())
                .with("verdict", verdict)
                .with("notes", notes)
                .with("examples", evidence.examples)
                .with("log", evidence.logFileName);
    }

    /** Parses a line of {@code programs.jsonl}. Throws a runtime exception if a field is missing or invalid. */
    static ProgramResult parse(Map<String, Object> json) {
        ListedProgram program = new ListedProgram(getString(json, "name"), getString(json, "command"));
        Fault fault =
                Fault.valueOf(getString(json, "fault").toUpperCase(Locale.ROOT).replace('-', '_'));
        Plan plan = new Plan(program, fault, (int) getLong(json, "run"), getLong(json, "holdMs"));

        Map<String, Long> counts = new LinkedHashMap<>();
        for (String field : REQUIRED_COUNTS) {
            counts.put(field, getLong(json, field));
        }
        if (json.containsKey(DROPPED_RESPONSES)) {
            counts.put(DROPPED_RESPONSES, getLong(json, DROPPED_RESPONSES));
        }

        Long reordered = json.get("reordered") == null ? null : getLong(json, "reordered");
        ProgramHistory.Result history =
                new ProgramHistory.Result(reordered, getLong(json, "silenceMs"), (Boolean) json.get("back"));

        List<String> notes =
                ((List<?>) json.get("notes")).stream().map(String::valueOf).toList();
        Evidence evidence = new Evidence((List<?>) json.get("examples"), getString(json, "log"));
        return new ProgramResult(plan, counts, history, getString(json, "verdict"), notes, evidence);
    }

    private static String getString(Map<String, Object> json, String field) {
        return (String) Objects.requireNonNull(json.get(field), field);
    }

    private static long getLong(Map<String, Object> json, String field) {
        return ((Number) Objects.requireNonNull(json.get(field), field)).longValue();
    }
}
