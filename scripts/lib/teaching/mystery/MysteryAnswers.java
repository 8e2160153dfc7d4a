//RESOURCES mystery-messages*.properties

package scripts.lib.teaching.mystery;

import java.io.InputStream;
import java.io.PrintWriter;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;

/** Asks what happened, and judges the answers when the run can say it. */
public final class MysteryAnswers {
    /**
     * An answer beside what the run says.
     *
     * @param answer empty if there is none
     * @param reason a sentence, or empty
     */
    public record GradedAnswer(String question, String answer, boolean isRight, String solution, String reason) {
        /** Returns the line that the lab prints of it. */
        public String line(Messages words) {
            return (outcome(words) + " " + reason).strip();
        }

        private String outcome(Messages words) {
            if (answer.isEmpty()) {
                return words.text("mystery.open", question, solution);
            }
            return isRight
                    ? words.text("mystery.right", question, answer)
                    : words.text("mystery.wrong", question, answer, solution);
        }

        /** Returns a mystery's question in the given language, and any other question unchanged. */
        public String questionIn(Messages words) {
            for (String language : List.of("en", "ru")) {
                Messages asked = Messages.of(language, "mystery-messages");
                for (Question each : Question.values()) {
                    if (asked.text("ask." + each).equals(question)) {
                        return words.text("ask." + each);
                    }
                }
            }
            return question;
        }

        /** Returns what verdict.json has of it. */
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

    private final Messages words;
    private final Map<Question, String> typed = new EnumMap<>(Question.class);

    public MysteryAnswers(Messages words) {
        this.words = words;
    }

    /** Asks each question, until the input ends. An empty line leaves one open. @param nodes that there are */
    public void ask(InputStream in, PrintWriter out, Collection<Integer> nodes) throws InterruptedException {
        InterruptibleLineReader lines = new InterruptibleLineReader(in);
        for (Question question : Question.values()) {
            out.println();
            List<String> choices = question.choices();
            String hint = choices.isEmpty() ? " " + words.text("hint." + question) : "";
            out.println("   " + words.text("ask." + question) + hint);
            for (int i = 0; i < choices.size(); i++) {
                out.printf(Locale.ROOT, "   %3d  %s%n", i + 1, words.text(choices.get(i)));
            }
            Optional<String> answer = answer(question, lines, out);
            while (question == Question.NODES && !nodes.containsAll(Question.numbers(answer.orElse("")))) {
                out.println("   " + words.text("mystery.again-node", commas(nodes)));
                answer = answer(question, lines, out);
            }
            if (answer.isEmpty()) {
                return;
            }
            if (!answer.get().isEmpty()) {
                typed.put(question, answer.get());
            }
        }
    }

    /** Asks until it understands the answer. Returns an empty one for an empty line, and nothing at the end. */
    private Optional<String> answer(Question question, InterruptibleLineReader lines, PrintWriter out)
            throws InterruptedException {
        while (true) {
            out.print("   > ");
            out.flush();
            Optional<String> answer = lines.next().map(String::strip).map(text -> numbered(question, text));
            boolean isDone = answer.isEmpty() || answer.get().isEmpty() || question.isUnderstood(answer.get());
            if (isDone) {
                return answer;
            }
            int choices = question.choices().size();
            out.println("   "
                    + (choices > 0
                            ? words.text("mystery.again-number", answer.get(), choices)
                            : words.text("mystery.again", answer.get()) + " " + words.text("hint." + question)));
        }
    }

    /** Returns the number of a choice that was typed as its words, or as their beginning: yes, or y. */
    private String numbered(Question question, String typed) {
        List<String> choices = question.choices();
        List<Integer> meant = IntStream.range(0, choices.size())
                .filter(i -> !typed.isEmpty()
                        && words.text(choices.get(i))
                                .toLowerCase(Locale.ROOT)
                                .startsWith(typed.toLowerCase(Locale.ROOT)))
                .boxed()
                .toList();
        return meant.size() == 1 ? "" + (meant.get(0) + 1) : typed;
    }

    /** Judges each answer. @param lost acknowledged records that the checks did not find */
    public List<GradedAnswer> judge(MysteryFacts facts, long lost) {
        return Arrays.stream(Question.values())
                .map(question -> judge(question, facts, lost))
                .toList();
    }

    /**
     * Judges the answers that a run's files have again, by the faults in its events.
     *
     * @param lost acknowledged records that the checks did not find
     * @return nothing where the questions or the choices had other words
     */
    public Optional<List<GradedAnswer>> judgeAgain(
            List<GradedAnswer> stored, List<Map<String, Object>> faults, long lost) {
        Question[] questions = Question.values();
        if (stored.size() != questions.length || faults.isEmpty()) {
            return Optional.empty();
        }
        Optional<MysteryFault> riddle = riddle(stored.get(0).solution, faults.get(0));
        if (riddle.isEmpty()) {
            return Optional.empty();
        }
        MysteryFacts facts = new MysteryFacts(riddle.get());
        faults.forEach(facts::accept);
        for (int i = 0; i < questions.length; i++) {
            Optional<String> answer = typed(questions[i], stored.get(i).answer);
            if (answer.isEmpty()) {
                return Optional.empty();
            }
            if (!answer.get().isEmpty()) {
                typed.put(questions[i], answer.get());
            }
        }
        return Optional.of(judge(facts, lost));
    }

    /** Returns the riddle with that solution if the fault is of it, else another that has such a fault. */
    private Optional<MysteryFault> riddle(String solution, Map<String, Object> fault) {
        boolean isKnown = Stream.of(MysteryFault.values()).anyMatch(each -> isCalled(each, solution));
        return Stream.of(MysteryFault.values())
                .filter(each -> isKnown && each.begins("" + fault.getOrDefault("mode", fault.get("state"))))
                .min(Comparator.comparing(each -> !isCalled(each, solution)));
    }

    private boolean isCalled(MysteryFault riddle, String solution) {
        return words.text("riddle." + riddle).equals(solution);
    }

    /** Returns what was typed for an answer: of a choice its number. */
    private Optional<String> typed(Question question, String answer) {
        List<String> choices = question.choices();
        if (answer.isEmpty() || choices.isEmpty()) {
            return Optional.of(answer);
        }
        return IntStream.range(0, choices.size())
                .filter(i -> words.text(choices.get(i)).equals(answer))
                .mapToObj(i -> "" + (i + 1))
                .findFirst();
    }

    private GradedAnswer judge(Question question, MysteryFacts facts, long lost) {
        String answer = typed.getOrDefault(question, "");
        boolean isRight = !answer.isEmpty() && question.isRight(answer, facts, lost);
        boolean isChosen = !answer.isEmpty() && !question.choices().isEmpty();
        String said = isChosen ? words.text(question.choices().get(Integer.parseInt(answer) - 1)) : answer;
        String asked = words.text("ask." + question);
        return new GradedAnswer(
                asked, Cli.printable(said), isRight, solution(question, facts, lost), reason(question, facts, lost));
    }

    private String solution(Question question, MysteryFacts facts, long lost) {
        return switch (question) {
            case NODES -> commas(facts.nodes());
            case TIME -> facts.began().truncatedTo(ChronoUnit.SECONDS).toString();
            default -> words.text(question.solution(facts, lost));
        };
    }

    private static String commas(Collection<Integer> nodes) {
        return nodes.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private String reason(Question question, MysteryFacts facts, long lost) {
        return switch (question) {
            case WHAT -> words.text("why." + facts.riddle());
            case NODES, TIME -> "";
            case LOST -> words.text(lost > 0 ? "why.lost" : "why.none-lost", lost);
            case REMEDY -> words.text("why." + facts.remedy(lost));
        };
    }
}
