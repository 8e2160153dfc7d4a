//RESOURCES mystery-messages*.properties

package scripts.lib.teaching.mystery;

import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;

/** Collects a student's answers to a mystery, and grades them once the checks of the run have finished. */
public final class MysteryAnswers {
    /**
     * A student's answer together with the solution. All texts are already translated.
     *
     * @param answer the student's answer, or an empty string if the student skipped the question
     * @param solution the right answer, or an empty string if it isn't known
     * @param reason a sentence that explains the solution, or an empty string
     */
    public record GradedAnswer(String question, String answer, boolean isRight, String solution, String reason) {
        /** Formats the outcome and the reason as one line. */
        public String describe(Messages messages) {
            return (outcome(messages) + " " + reason).strip();
        }

        /** Returns false if the solution isn't known, so that the answer is neither right nor wrong. */
        public boolean isGraded() {
            return !solution.isEmpty();
        }

        private String outcome(Messages messages) {
            if (!isGraded()) {
                return answer.isEmpty()
                        ? messages.text("mystery.open-ungraded", question)
                        : messages.text("mystery.ungraded", question, answer);
            }
            if (answer.isEmpty()) {
                return messages.text("mystery.open", question, solution);
            }
            return isRight
                    ? messages.text("mystery.right", question, answer)
                    : messages.text("mystery.wrong", question, answer, solution);
        }

        /** Translates a mystery question into the language of {@code messages}. Returns other questions unchanged. */
        public String translateQuestion(Messages messages) {
            for (Question candidate : Question.values()) {
                if (MysteryWording.matches("ask." + candidate, question)) {
                    return messages.text("ask." + candidate);
                }
            }
            return question;
        }

        /** Compares the solutions of two answers, which different releases may have worded differently. */
        public boolean hasSameSolutionAs(GradedAnswer other) {
            return solution.equals(other.solution)
                    || Stream.of(Question.values())
                            .flatMap(candidate -> candidate.choiceKeys().stream())
                            .anyMatch(key -> MysteryWording.matches(key, solution)
                                    && MysteryWording.matches(key, other.solution));
        }

        /** Returns the fields that are stored in {@code verdict.json}. */
        public Map<String, Object> fields() {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("question", question);
            fields.put("answer", answer);
            fields.put("right", isRight);
            fields.put("solution", solution);
            fields.put("reason", reason);
            return fields;
        }
    }

    private final Messages messages;

    /** Skipped questions have no entry. For a multiple-choice question, the value is the number of the choice. */
    private final Map<Question, String> answers = new EnumMap<>(Question.class);

    public MysteryAnswers(Messages messages) {
        this.messages = messages;
    }

    /**
     * Asks each question in turn, and stops early if the input ends. An empty line skips a question.
     *
     * @param nodeIds the IDs of all nodes in the cluster
     */
    public void ask(MysteryConsole console, Collection<Integer> nodeIds) throws InterruptedException {
        MysteryPrompt prompt = new MysteryPrompt(messages, console, nodeIds);
        for (Question question : Question.values()) {
            Optional<String> answer = prompt.ask(question);
            if (answer.isEmpty()) {
                return;
            }
            recordAnswer(question, answer.get());
        }
    }

    /**
     * Grades all questions, including skipped ones.
     *
     * @param lostRecords the number of acknowledged records that the checks didn't find
     */
    public List<GradedAnswer> grade(MysteryFacts facts, long lostRecords) {
        return Arrays.stream(Question.values())
                .map(question -> gradeAnswer(question, facts, lostRecords))
                .toList();
    }

    /** Grades the questions whose solution doesn't depend on lost records, and keeps the other answers ungraded. */
    public List<GradedAnswer> gradeWithoutChecks(MysteryFacts facts) {
        return Arrays.stream(Question.values())
                .map(question ->
                        question.dependsOnChecks() ? ungradedAnswer(question) : gradeAnswer(question, facts, 0))
                .toList();
    }

    /** Returns true if the student hasn't answered any question. */
    public boolean isEmpty() {
        return answers.isEmpty();
    }

    /**
     * Grades the stored answers of a finished run again, using the fault events of that run as the truth.
     *
     * @param lostRecords the number of acknowledged records that the checks didn't find
     * @return empty if the stored texts or the events don't match the current questions and choices
     */
    public Optional<List<GradedAnswer>> regrade(
            List<GradedAnswer> stored, List<Map<String, Object>> faultEvents, long lostRecords) {
        Question[] questions = Question.values();
        if (stored.size() != questions.length || faultEvents.isEmpty()) {
            return Optional.empty();
        }

        Optional<MysteryFault> fault = identifyFault(stored.get(0).solution, faultEvents.get(0));
        if (fault.isEmpty()) {
            return Optional.empty();
        }
        MysteryFacts facts = new MysteryFacts(fault.get());
        faultEvents.forEach(facts::accept);

        for (int i = 0; i < questions.length; i++) {
            Optional<String> answer = toInput(questions[i], stored.get(i).answer);
            if (answer.isEmpty()) {
                return Optional.empty();
            }
            recordAnswer(questions[i], answer.get());
        }

        boolean wasChecked = stored.get(Question.LOST.ordinal()).isGraded();
        return Optional.of(wasChecked ? grade(facts, lostRecords) : gradeWithoutChecks(facts));
    }

    private void recordAnswer(Question question, String answer) {
        if (!answer.isEmpty()) {
            answers.put(question, answer);
        }
    }

    /**
     * Returns the fault that the stored solution describes, if it matches the first fault event. Otherwise, returns
     * another fault that matches the event. Returns empty if the solution doesn't describe any known fault.
     */
    private Optional<MysteryFault> identifyFault(String solution, Map<String, Object> firstEvent) {
        if (Stream.of(MysteryFault.values()).noneMatch(fault -> hasDescription(fault, solution))) {
            return Optional.empty();
        }

        String keyword = String.valueOf(firstEvent.getOrDefault("mode", firstEvent.get("state")));
        List<MysteryFault> candidates = Stream.of(MysteryFault.values())
                .filter(fault -> fault.startsWith(keyword))
                .toList();
        return candidates.stream()
                .filter(fault -> hasDescription(fault, solution))
                .findFirst()
                .or(() -> candidates.stream().findFirst());
    }

    private static boolean hasDescription(MysteryFault fault, String description) {
        return MysteryWording.matches("riddle." + fault, description);
    }

    /** Converts the stored text of a choice back to its number, or returns empty if no choice has that text. */
    private Optional<String> toInput(Question question, String storedAnswer) {
        List<String> choiceKeys = question.choiceKeys();
        if (storedAnswer.isEmpty() || choiceKeys.isEmpty()) {
            return Optional.of(storedAnswer);
        }

        return IntStream.range(0, choiceKeys.size())
                .filter(i -> MysteryWording.matches(choiceKeys.get(i), storedAnswer))
                .mapToObj(i -> String.valueOf(i + 1))
                .findFirst();
    }

    private GradedAnswer gradeAnswer(Question question, MysteryFacts facts, long lostRecords) {
        String answer = answers.getOrDefault(question, "");
        boolean isRight = !answer.isEmpty() && question.isRight(answer, facts, lostRecords);

        return new GradedAnswer(
                messages.text("ask." + question),
                answerText(question),
                isRight,
                solution(question, facts, lostRecords),
                reason(question, facts, lostRecords));
    }

    private GradedAnswer ungradedAnswer(Question question) {
        String reason = messages.text("why.unchecked");
        return new GradedAnswer(messages.text("ask." + question), answerText(question), false, "", reason);
    }

    private String answerText(Question question) {
        String answer = answers.getOrDefault(question, "");
        boolean isChoice = !answer.isEmpty() && !question.choiceKeys().isEmpty();
        return Cli.printable(isChoice ? messages.text(question.choiceKey(answer)) : answer);
    }

    private String solution(Question question, MysteryFacts facts, long lostRecords) {
        return switch (question) {
            case NODES -> Question.formatNodeIds(facts.affectedNodes());
            case TIME -> facts.startTime().truncatedTo(ChronoUnit.SECONDS).toString();
            default -> messages.text(question.solutionKey(facts, lostRecords));
        };
    }

    private String reason(Question question, MysteryFacts facts, long lostRecords) {
        return switch (question) {
            case WHAT -> messages.text("why." + facts.fault());
            case NODES ->
                facts.oneWayLink()
                        .map(link -> messages.text("why.one-way-nodes", link.get(0), link.get(1)))
                        .orElse("");
            case TIME -> "";
            case LOST -> messages.text(lostRecords > 0 ? "why.lost" : "why.none-lost", lostRecords);
            case REMEDY -> {
                // The built-in producer uses acks=1 only if the leader is isolated.
                boolean isUnexpectedLoss = lostRecords > 0 && facts.fault() != MysteryFault.CUT_OFF;
                yield messages.text(isUnexpectedLoss ? "why.unexpected-loss" : "why." + facts.remedy(lostRecords));
            }
        };
    }
}
