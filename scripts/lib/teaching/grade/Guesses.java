package scripts.lib.teaching.grade;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.*;
import java.util.stream.Stream;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.OutageStream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.cli.NodeName;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;
import scripts.lib.teaching.mystery.MysteryAnswers;

/** What a student expected before each step, and how it came in the same run. */
public final class Guesses {
    /** What can be guessed, in the order of the lab. */
    public enum Question {
        RATE("How many records a second does this machine take?"),
        CONTROLLER("Which node is the active controller after the first fault?"),
        WAIT("How many seconds do writes wait after the first fault?"),
        PHASE("Which phase of that wait is the longest (quorum, election, leaders or ack)?"),
        LOST("How many acknowledged records are lost?");

        private final String text;

        Question(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What a phase is called, and how that begins. */
    private static final Map<Gap.Phase, String> PHASES = Map.of(
            Gap.Phase.QUORUM, "quorum", Gap.Phase.ELECT, "election", Gap.Phase.LEAD, "leaders", Gap.Phase.ACK, "ack");

    /** By how much an estimate may be wrong: what is measured differs from run to run. */
    private static final double TOLERANCE = 0.3;

    private static final double TOLERANCE_SECONDS = 1;

    private record Guess(String text, long time) {}

    /** What was right, and since when that could be seen. */
    private record Solution(String text, double number, long seen) {}

    private final Map<Question, List<Guess>> guesses = new EnumMap<>(Question.class);
    private final Map<Question, Solution> solutions = new EnumMap<>(Question.class);
    /** Who was seen as the active controller, by the time. */
    private final NavigableMap<Long, Integer> controllers = new TreeMap<>();

    private Guesses() {}

    // ---- To note them ----

    /** Returns the question and the guess of "wait=4s". Throws an Exit where that is none. */
    public static Map.Entry<Question, String> parse(String typed) {
        String name = typed.substring(0, typed.indexOf('=')).strip();
        String guess = typed.substring(typed.indexOf('=') + 1).strip();
        Question question = Arrays.stream(Question.values())
                .filter(each -> each.toString().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new Cli.Exit(
                        Cli.USAGE, "'" + name + "' is not a question: " + Arrays.toString(Question.values()) + "."));
        if (!isUnderstood(question, guess)) {
            throw new Cli.Exit(Cli.USAGE, "'" + guess + "' does not answer '" + question.text + "'");
        }
        return Map.entry(question, guess);
    }

    private static boolean isUnderstood(Question question, String guess) {
        try {
            return question == Question.PHASE ? PHASES.containsValue(phase(guess)) : number(question, guess) >= 0;
        } catch (TypeConversionException | NumberFormatException e) {
            return false;
        }
    }

    private static String phase(String guess) {
        String typed = guess.toLowerCase(Locale.ROOT);
        return PHASES.values().stream()
                .filter(name -> !typed.isEmpty() && name.startsWith(typed))
                .findFirst()
                .orElse("");
    }

    private static double number(Question question, String guess) {
        return switch (question) {
            case WAIT -> InputParser.duration(guess).toMillis() / 1e3;
            case CONTROLLER -> Integer.parseInt(NodeName.id(guess));
            default -> Double.parseDouble(guess.replaceAll("(?<=\\d)[, _](?=\\d{3})", ""));
        };
    }

    // ---- To judge them ----

    /** Judges the guesses in a run's events, as far as the run has come. */
    public static List<MysteryAnswers.GradedAnswer> judge(File events) throws IOException {
        Guesses all = new Guesses();
        OutageStream stream = new OutageStream();
        try (InputStream in = TextFile.open(events)) {
            new EventReader(
                            event -> {
                                all.accept(event);
                                stream.add(event);
                            },
                            damage -> {})
                    .readAll(in);
        }
        if (all.guesses.isEmpty()) {
            return List.of();
        }
        List<Outage> outages = OutageAnalysis.of(stream).outages();
        if (!outages.isEmpty()) {
            all.solve(outages.get(0));
            long next = outages.size() > 1 ? Event.micros(outages.get(1).fault().applied()) : Long.MAX_VALUE;
            all.solveController(outages.get(0).fault(), next);
        }
        return all.guesses.keySet().stream().map(all::judged).toList();
    }

    private void accept(Event event) {
        if (event.isOfLedger()) {
            return;
        }
        switch (event.type()) {
            case "guess" -> noted(event);
            case "perf-summary" -> solve(Question.RATE, event.number("recordsPerSec"), event.time());
            case "controller" -> controllers.put(event.time(), event.id("controller"));
            case "verdict" -> solve(Question.LOST, event.whole("lost", 0), event.time());
            default -> {}
        }
    }

    private void noted(Event event) {
        for (Question question : Question.values()) {
            if (question.toString().equals(event.text("question")) && !event.has("solution")) {
                guesses.computeIfAbsent(question, q -> new ArrayList<>())
                        .add(new Guess(event.text("guess"), event.time()));
            }
        }
    }

    /** The first answer counts: somebody may measure or check again. */
    private void solve(Question question, double number, long seen) {
        solutions.putIfAbsent(question, new Solution(String.format(Locale.ROOT, "%,.0f", number), number, seen));
    }

    /** @param next when the next fault was */
    private void solveController(Outage.Fault first, long next) {
        long at = Event.micros(first.applied());
        // Watchers say who the controller is when that changes: one that lives on was seen before the fault.
        Stream<Integer> before = Optional.ofNullable(controllers.floorEntry(at)).map(Map.Entry::getValue).stream();
        // A watcher that began late has not seen the election, but who came out of it.
        Stream<Integer> later = controllers.tailMap(next).values().stream();
        Stream.of(controllers.subMap(at, next).values().stream(), before, later)
                .flatMap(seen -> seen)
                .filter(controller -> controller >= 0 && !first.nodes().contains(controller))
                .findFirst()
                .ifPresent(controller -> solve(Question.CONTROLLER, controller, at));
    }

    private void solve(Outage first) {
        long at = Event.micros(first.fault().applied());
        Gap worst = first.worst();
        if (worst == null || !worst.ended()) {
            return;
        }
        double seconds = worst.ms() / 1e3;
        solutions.put(Question.WAIT, new Solution(String.format(Locale.ROOT, "%.1f s", seconds), seconds, at));
        worst.phases().ms().entrySet().stream()
                .filter(phase -> PHASES.containsKey(phase.getKey()))
                .max(Map.Entry.comparingByValue())
                .ifPresent(phase ->
                        solutions.put(Question.PHASE, new Solution(PHASES.get(phase.getKey()), 0, Long.MAX_VALUE)));
    }

    private MysteryAnswers.GradedAnswer judged(Question question) {
        Solution solution = solutions.get(question);
        List<Guess> all = guesses.get(question);
        Guess last = all.get(all.size() - 1);
        if (solution == null) {
            return new MysteryAnswers.GradedAnswer(question.text, last.text, false, "", "");
        }
        Guess counted = all.stream()
                .filter(guess -> guess.time < solution.seen)
                .reduce((one, next) -> next)
                .orElse(last);
        boolean isLate = counted.time >= solution.seen;
        boolean isRight = !isLate && isRight(question, counted.text, solution);
        String reason = isLate ? "The guess was noted when that could be seen." : "";
        return new MysteryAnswers.GradedAnswer(question.text, counted.text, isRight, solution.text, reason);
    }

    private static boolean isRight(Question question, String guess, Solution solution) {
        if (!isUnderstood(question, guess)) {
            return false;
        }
        if (question == Question.PHASE) {
            return phase(guess).equals(solution.text);
        }
        double apart = Math.abs(number(question, guess) - solution.number);
        return switch (question) {
            case WAIT -> apart <= Math.max(TOLERANCE_SECONDS, TOLERANCE * solution.number);
            case RATE -> apart <= TOLERANCE * solution.number;
            default -> apart == 0;
        };
    }
}
