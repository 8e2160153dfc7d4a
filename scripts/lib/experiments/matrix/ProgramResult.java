package scripts.lib.experiments.matrix;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.matrix.MatrixCell.Fault;

/**
 * The result of running one listed program under one fault. It is stored as one line of {@code programs.jsonl}.
 *
 * @param counts the counters, keyed by their JSON field name
 * @param notes caveats, including the reasons for an incomplete check
 * @param examples the first few records with each kind of anomaly
 * @param logFileName the file that contains the program's output
 */
record ProgramResult(
        Plan plan,
        Map<String, Long> counts,
        ProgramHistory.Result history,
        Result outcome,
        List<String> notes,
        List<?> examples,
        String logFileName)
        implements MatrixResults.Run {
    static final String REPORTED_BEFORE_FAULT = "saidBefore";
    static final String REPORTED = "said";
    static final String LOST = ReportedAnomaly.NOT_STORED.field();
    static final String DUPLICATED = ReportedAnomaly.MORE_OFTEN.field();

    /** This counter exists only for the {@code lose-answers} fault. */
    static final String DROPPED_RESPONSES = "lostAnswers";

    private static final List<String> REQUIRED_COUNTS = List.of(REPORTED_BEFORE_FAULT, REPORTED, LOST, DUPLICATED);

    /** The parameters of a run. Run numbers start at 1 and count the repetitions. */
    record Plan(ListedProgram program, Fault fault, int runNumber, long faultDurationMs) {
        /** The key includes the command, so a program runs again if its command changes. */
        Object key() {
            return List.of(program, fault, runNumber);
        }
    }

    String verdict() {
        return outcome.word();
    }

    long count(String field) {
        return counts.get(field);
    }

    @Override
    public Object key() {
        return plan.key();
    }

    @Override
    public boolean isFinished() {
        return outcome != Result.INCOMPLETE;
    }

    @Override
    public Result testResult() {
        return outcome;
    }

    @Override
    public EventFields fields() {
        EventFields fields = new EventFields()
                .with("name", plan.program.name())
                .with("command", plan.program.command())
                .with("fault", plan.fault.toString())
                .with("run", plan.runNumber)
                .with("holdMs", plan.faultDurationMs);
        counts.forEach(fields::with);
        return fields.with("reordered", history.reordered())
                .with("silenceMs", history.longestStallMs())
                .with("back", history.hasResumed())
                .with("verdict", verdict())
                .with("notes", notes)
                .with("examples", examples)
                .with("log", logFileName);
    }

    /** Parses a line of {@code programs.jsonl}. Throws a runtime exception if a field is missing or invalid. */
    static ProgramResult parse(Map<String, Object> json) {
        ListedProgram program = new ListedProgram(getString(json, "name"), getString(json, "command"));
        Fault fault = Fault.valueOf(MatrixCell.constant(json.get("fault")));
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
        List<?> examples = (List<?>) json.get("examples");
        return new ProgramResult(
                plan,
                counts,
                history,
                Result.ofWord(getString(json, "verdict")),
                notes,
                examples,
                getString(json, "log"));
    }

    private static String getString(Map<String, Object> json, String field) {
        return (String) Objects.requireNonNull(json.get(field), field);
    }

    private static long getLong(Map<String, Object> json, String field) {
        return ((Number) Objects.requireNonNull(json.get(field), field)).longValue();
    }
}
