package scripts.lib.teaching.mystery;

import java.io.PrintWriter;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import scripts.lib.core.cli.Messages;

/** Prints the questions of a mystery and reads the student's answers. It prompts again after invalid input. */
final class MysteryPrompt {
    private static final String INDENT = "   ";

    private final Messages messages;
    private final InterruptibleLineReader reader;
    private final PrintWriter out;
    private final PrintWriter prompts;
    private final Collection<Integer> nodeIds;

    MysteryPrompt(Messages messages, MysteryConsole console, Collection<Integer> nodeIds) {
        this.messages = messages;
        this.reader = new InterruptibleLineReader(console.in());
        this.out = console.lines();
        this.prompts = console.prompts();
        this.nodeIds = nodeIds;
    }

    /**
     * Asks one question. The answer to a multiple-choice question is the number of the choice.
     *
     * @return the answer, an empty string if the student skipped the question, or an empty optional if the input ended
     */
    Optional<String> ask(Question question) throws InterruptedException {
        printQuestion(question);

        Optional<String> answer = readAnswer(question);
        while (question == Question.NODES && !nodeIds.containsAll(Question.parseNodeIds(answer.orElse("")))) {
            out.println(INDENT + messages.text("mystery.again-node", Question.formatNodeIds(nodeIds)));
            answer = readAnswer(question);
        }
        return answer;
    }

    private void printQuestion(Question question) {
        List<String> choiceKeys = question.choiceKeys();
        String hint = choiceKeys.isEmpty() ? " " + messages.text("hint." + question) : "";

        out.println();
        out.println(INDENT + messages.text("ask." + question) + hint);
        for (int i = 0; i < choiceKeys.size(); i++) {
            out.printf(Locale.ROOT, INDENT + "%3d  %s%n", i + 1, messages.text(choiceKeys.get(i)));
        }
    }

    private Optional<String> readAnswer(Question question) throws InterruptedException {
        while (true) {
            out.flush();
            prompts.print(INDENT + "> ");
            prompts.flush();

            Optional<String> line = reader.readLine().map(String::strip);
            if (line.isEmpty() || line.get().isEmpty()) {
                return line;
            }

            String answer = resolveChoice(question, line.get());
            if (question.isValid(answer)) {
                return Optional.of(answer);
            }
            out.println(INDENT + describeInvalid(question, answer));
        }
    }

    /** Converts a unique prefix of a choice, such as "y" for "Yes", to its number. Returns other input unchanged. */
    private String resolveChoice(Question question, String input) {
        List<String> choiceKeys = question.choiceKeys();
        String prefix = input.toLowerCase(Locale.ROOT);
        int[] matches = IntStream.range(0, choiceKeys.size())
                .filter(i -> messages.text(choiceKeys.get(i))
                        .toLowerCase(Locale.ROOT)
                        .startsWith(prefix))
                .toArray();
        return matches.length == 1 ? String.valueOf(matches[0] + 1) : input;
    }

    private String describeInvalid(Question question, String answer) {
        int choiceCount = question.choiceKeys().size();
        if (choiceCount > 0) {
            return messages.text("mystery.again-number", answer, choiceCount);
        }
        return messages.text("mystery.again", answer) + " " + messages.text("hint." + question);
    }
}
