package scripts.lib.experiments.matrix;

import java.util.*;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.matrix.MatrixCell.Fault;

/**
 * What a program of a list said under a fault, and what of it was so: a line of the folder.
 *
 * @param counts of records, by their field
 * @param notes why it is not complete, and what else has to be known of it
 * @param evidence the first records of each kind of finding, and the file that has what the program printed
 */
record ProgramResult(
        Plan plan,
        Map<String, Long> counts,
        ProgramHistory.Result history,
        String verdict,
        List<String> notes,
        Evidence evidence) {
    /** Said to be stored before the fault, and in all. */
    static final String BEFORE = "saidBefore";

    static final String SAID = "said";
    static final String LOST = ReportedAnomaly.NOT_STORED.field();
    static final String TWICE = ReportedAnomaly.MORE_OFTEN.field();
    /** Only of the fault that loses them. */
    private static final String LOST_ANSWERS = "lostAnswers";

    private static final List<String> COUNTS = List.of(BEFORE, SAID, LOST, TWICE);

    /** A run that is to be done. */
    record Plan(ListedProgram program, Fault fault, int number, long holdMs) {}

    record Evidence(List<?> examples, String log) {}

    /** @param before how many records it had said to be stored before the fault */
    static ProgramResult of(
            Plan plan,
            long before,
            ReportedVerdict word,
            ProgramHistory.Result history,
            List<String> notes,
            String log) {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(BEFORE, before);
        counts.put(SAID, word.said());
        counts.put(LOST, word.count(ReportedAnomaly.NOT_STORED));
        counts.put(TWICE, word.count(ReportedAnomaly.MORE_OFTEN));
        Evidence evidence = new Evidence(word.outcome().findings().examples(), log);
        return new ProgramResult(plan, counts, history, word.verdict(), notes, evidence);
    }

    ProgramResult withLostAnswers(long answers) {
        Map<String, Long> all = new LinkedHashMap<>(counts);
        all.put(LOST_ANSWERS, answers);
        return new ProgramResult(plan, all, history, verdict, notes, evidence);
    }

    long count(String field) {
        return counts.get(field);
    }

    boolean isComplete() {
        return !verdict.equals("incomplete");
    }

    /** Returns the fields of its event, which are also its line. */
    EventFields fields() {
        EventFields fields = new EventFields()
                .with("name", plan.program.name())
                .with("command", plan.program.command())
                .with("fault", plan.fault.toString())
                .with("run", plan.number)
                .with("holdMs", plan.holdMs);
        counts.forEach(fields::with);
        return fields.with("reordered", history.reordered())
                .with("silenceMs", history.silenceMs())
                .with("back", history.isBack())
                .with("verdict", verdict)
                .with("notes", notes)
                .with("examples", evidence.examples)
                .with("log", evidence.log);
    }

    static ProgramResult parse(Map<String, Object> line) {
        ListedProgram program = new ListedProgram(text(line, "name"), text(line, "command"));
        Fault fault = Fault.valueOf(text(line, "fault").toUpperCase(Locale.ROOT).replace('-', '_'));
        Plan plan = new Plan(program, fault, (int) number(line, "run"), number(line, "holdMs"));
        Map<String, Long> counts = new LinkedHashMap<>();
        for (String field : COUNTS) {
            counts.put(field, number(line, field));
        }
        Long reordered = line.get("reordered") == null ? null : number(line, "reordered");
        List<String> notes =
                ((List<?>) line.get("notes")).stream().map(String::valueOf).toList();
        return new ProgramResult(
                plan,
                counts,
                new ProgramHistory.Result(reordered, number(line, "silenceMs"), (Boolean) line.get("back")),
                text(line, "verdict"),
                notes,
                new Evidence((List<?>) line.get("examples"), text(line, "log")));
    }

    private static String text(Map<String, Object> line, String field) {
        return (String) Objects.requireNonNull(line.get(field), field);
    }

    private static long number(Map<String, Object> line, String field) {
        return ((Number) Objects.requireNonNull(line.get(field), field)).longValue();
    }
}
