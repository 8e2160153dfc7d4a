package scripts.lib.teaching.grade;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.text.NumberFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.analysis.events.GroupEvents;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.cli.NodeName;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;
import scripts.lib.teaching.mystery.MysteryAnswers.GradedAnswer;

/** Parses the predictions that a student makes before each step, and grades them against the same run's events. */
public final class Guesses {
    /** The questions, in the order of the lab's steps. The lowercase names appear in arguments and in events. */
    public enum Question {
        RATE("How many records per second will the load test reach?", "a number"),
        CONTROLLER("Which node will be the active controller after the first fault?", "a node ID"),
        WAIT("How long will writes stall after the first fault?", "a duration"),
        PHASE(
                "Which phase of that stall will be the longest (quorum, election, leaders or ack)?",
                "quorum, election, leaders or ack"),
        LOST("How many acknowledged records will be lost?", "a number");

        private final String text;
        private final String expectedGuess;

        Question(String text, String expectedGuess) {
            this.text = text;
            this.expectedGuess = expectedGuess;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The names that students use for the phases of a stall. Any prefix of a name is accepted. */
    private static final Map<Gap.Phase, String> PHASE_NAMES = Map.of(
            Gap.Phase.QUORUM, "quorum", Gap.Phase.ELECT, "election", Gap.Phase.LEAD, "leaders", Gap.Phase.ACK, "ack");

    /** Measurements vary between runs, so a guessed rate or duration may be off by this fraction. */
    private static final double RELATIVE_TOLERANCE = 0.3;

    private static final double MIN_TOLERANCE_SECONDS = 1;
    private static final double MS_PER_SECOND = 1e3;
    private static final long NEVER = Long.MAX_VALUE;
    private static final String THOUSANDS_SEPARATOR = "(?<=\\d)[, _](?=\\d{3})";

    private record Guess(String text, long timeMicros) {}

    /**
     * The correct answer to a question.
     *
     * @param revealedMicros when the student could first observe the answer; only earlier guesses can be correct
     */
    private record Solution(String text, double value, long revealedMicros) {}

    private final Map<Question, List<Guess>> guesses = new EnumMap<>(Question.class);
    private final Map<Question, Solution> solutions = new EnumMap<>(Question.class);
    private final NavigableMap<Long, Integer> controllerByTimeMicros = new TreeMap<>();
    private final RunEvidence evidence = new RunEvidence(GroupEvents.Detail.NONE);

    private Guesses() {}

    /**
     * Splits an argument such as {@code wait=4s} into the question and the guess.
     *
     * @throws Cli.Exit if the question is unknown or the guess is invalid
     */
    public static Map.Entry<Question, String> parse(String argument) {
        int separator = argument.indexOf('=');
        String name = argument.substring(0, separator).strip();
        String guess = argument.substring(separator + 1).strip();

        Question question = Arrays.stream(Question.values())
                .filter(candidate -> candidate.toString().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new Cli.Exit(
                        Cli.USAGE,
                        "'" + name + "' isn't a known question. Use rate, controller, wait, phase or lost."));
        Cli.require(
                isValid(question, guess),
                "'" + guess + "' isn't a valid guess for '" + question + "'. Specify " + question.expectedGuess + ".");
        return Map.entry(question, guess);
    }

    /** Returns a sentence that repeats a valid guess, so that the student can see how it was understood. */
    public static String confirmation(Question question, String guess) {
        String prediction = switch (question) {
            case RATE -> "the load test will reach " + formatNumber(question, guess) + " records/s";
            case CONTROLLER -> "node " + NodeName.toId(guess) + " will be the active controller";
            case WAIT -> "writes will stall for " + formatNumber(question, guess) + " s";
            case PHASE -> "the " + expandPhaseName(guess) + " phase will be the longest";
            case LOST ->
                parseNumber(question, guess) == 1
                        ? "1 acknowledged record will be lost"
                        : formatNumber(question, guess) + " acknowledged records will be lost";
        };
        return "Noted: " + prediction + ".";
    }

    private static String formatNumber(Question question, String guess) {
        return NumberFormat.getNumberInstance(Locale.ROOT).format(parseNumber(question, guess));
    }

    private static boolean isValid(Question question, String guess) {
        if (question == Question.PHASE) {
            return PHASE_NAMES.containsValue(expandPhaseName(guess));
        }
        try {
            return parseNumber(question, guess) >= 0;
        } catch (TypeConversionException | NumberFormatException e) {
            return false;
        }
    }

    /** Returns the phase name that starts with the guess, or an empty string if none does. */
    private static String expandPhaseName(String guess) {
        String prefix = guess.toLowerCase(Locale.ROOT);
        return PHASE_NAMES.values().stream()
                .filter(name -> !prefix.isEmpty() && name.startsWith(prefix))
                .findFirst()
                .orElse("");
    }

    private static double parseNumber(Question question, String guess) {
        return switch (question) {
            case WAIT -> InputParser.parseDuration(guess).toMillis() / MS_PER_SECOND;
            case CONTROLLER -> Integer.parseInt(NodeName.toId(guess));
            default -> Double.parseDouble(guess.replaceAll(THOUSANDS_SEPARATOR, ""));
        };
    }

    /** Grades the guesses in an event file. A guess has an empty solution if the run hasn't revealed it yet. */
    public static List<GradedAnswer> gradeAll(File eventsFile) throws IOException {
        Guesses grader = new Guesses();
        try (InputStream in = TextFile.open(eventsFile)) {
            new EventReader(grader::onEvent, damage -> {}).readAll(in);
        }
        if (grader.guesses.isEmpty()) {
            return List.of();
        }

        List<Outage> outages = new OutageAnalysis(grader.evidence).findings.outages();
        if (!outages.isEmpty()) {
            grader.solveWaitAndPhase(outages.get(0));
            long secondFaultMicros =
                    outages.size() > 1 ? Event.micros(outages.get(1).fault().applied()) : NEVER;
            grader.solveController(outages.get(0).fault(), secondFaultMicros);
        }
        return grader.guesses.keySet().stream().map(grader::gradeQuestion).toList();
    }

    private void onEvent(Event event) {
        if (event.isOfLedger()) {
            return;
        }
        switch (event.type()) {
            case "guess" -> recordGuess(event);
            case "perf-summary" -> recordSolution(Question.RATE, event.number("recordsPerSec"), event.time());
            case "controller" -> controllerByTimeMicros.put(event.time(), event.id("controller"));
            case "verdict" -> recordSolution(Question.LOST, event.whole("lost", 0), event.time());
            default -> {}
        }
        evidence.add(this, event);
    }

    /** Skips events that include a solution, because they are the output of an earlier grading. */
    private void recordGuess(Event event) {
        for (Question question : Question.values()) {
            if (question.toString().equals(event.text("question")) && !event.has("solution")) {
                guesses.computeIfAbsent(question, key -> new ArrayList<>())
                        .add(new Guess(event.text("guess"), event.time()));
            }
        }
    }

    /** Keeps the first solution, because the student may repeat a measurement or a check. */
    private void recordSolution(Question question, double value, long revealedMicros) {
        String text = String.format(Locale.ROOT, "%,.0f", value);
        solutions.putIfAbsent(question, new Solution(text, value, revealedMicros));
    }

    private void solveController(Outage.Fault firstFault, long secondFaultMicros) {
        long faultMicros = Event.micros(firstFault.applied());

        // After the second fault, the controller may be another one, so later events prove nothing.
        Collection<Integer> betweenFaults =
                controllerByTimeMicros.subMap(faultMicros, secondFaultMicros).values();
        List<Integer> candidates = new ArrayList<>(betweenFaults);

        // Watchers report only changes, so a controller that survived the fault was last reported before it.
        Map.Entry<Long, Integer> beforeFault = controllerByTimeMicros.floorEntry(faultMicros);
        if (beforeFault != null) {
            candidates.add(beforeFault.getValue());
        }

        candidates.stream()
                .filter(controller -> controller >= 0 && !firstFault.nodes().contains(controller))
                .findFirst()
                .ifPresent(controller -> recordSolution(Question.CONTROLLER, controller, faultMicros));
    }

    private void solveWaitAndPhase(Outage firstOutage) {
        long faultMicros = Event.micros(firstOutage.fault().applied());
        Gap stall = firstOutage.worst();
        if (stall == null || !stall.ended()) {
            return;
        }

        double seconds = stall.ms() / MS_PER_SECOND;
        solutions.put(Question.WAIT, new Solution(String.format(Locale.ROOT, "%.1f s", seconds), seconds, faultMicros));

        stall.phases().ms().entrySet().stream()
                .filter(phase -> PHASE_NAMES.containsKey(phase.getKey()))
                .max(Map.Entry.comparingByValue())
                .map(longest -> PHASE_NAMES.get(longest.getKey()))
                .ifPresent(name -> solutions.put(Question.PHASE, new Solution(name, 0, NEVER)));
    }

    /** Grades the last guess that was made before the solution was revealed. */
    private GradedAnswer gradeQuestion(Question question) {
        Solution solution = solutions.get(question);
        List<Guess> attempts = guesses.get(question);
        Guess lastAttempt = attempts.getLast();
        if (solution == null) {
            return new GradedAnswer(question.text, lastAttempt.text, false, "", "");
        }

        Guess guess = attempts.stream()
                .filter(attempt -> attempt.timeMicros < solution.revealedMicros)
                .reduce((earlier, later) -> later)
                .orElse(lastAttempt);
        boolean isLate = guess.timeMicros >= solution.revealedMicros;
        boolean isCorrect = !isLate && matches(question, guess.text, solution);
        String reason = isLate ? "The guess doesn't count, because it was made too late." : "";
        return new GradedAnswer(question.text, guess.text, isCorrect, solution.text, reason);
    }

    private static boolean matches(Question question, String guess, Solution solution) {
        if (!isValid(question, guess)) {
            return false;
        }
        if (question == Question.PHASE) {
            return expandPhaseName(guess).equals(solution.text);
        }

        double error = Math.abs(parseNumber(question, guess) - solution.value);
        return switch (question) {
            case WAIT -> error <= Math.max(MIN_TOLERANCE_SECONDS, RELATIVE_TOLERANCE * solution.value);
            case RATE -> error <= RELATIVE_TOLERANCE * solution.value;
            default -> error == 0;
        };
    }
}
