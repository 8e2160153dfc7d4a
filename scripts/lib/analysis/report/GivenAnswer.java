package scripts.lib.analysis.report;

import java.util.List;
import scripts.lib.core.events.Event;

/**
 * A student's answer to a mystery question, as stored in {@code verdict.json}.
 *
 * @param answer empty if the student didn't answer the question
 * @param solution empty if the answer couldn't be graded, because the checks didn't finish
 */
record GivenAnswer(String question, String answer, boolean isCorrect, String solution, String reason) {
    static GivenAnswer fromJson(Event json) {
        return new GivenAnswer(
                json.text("question"),
                json.text("answer", ""),
                Boolean.TRUE.equals(json.value("right")),
                json.text("solution", ""),
                json.text("reason", ""));
    }

    /** Renders the section of the report that lists a run's answers. */
    static Html renderSection(List<GivenAnswer> answers, ReportTranslator translator) {
        Html list = Html.of("ul").with("class", "answers");
        for (GivenAnswer answer : answers) {
            list.add(answer.renderItem(translator));
        }
        return Html.of("section")
                .add(Html.of("h2", translator.translate("answer.title")))
                .add(list);
    }

    private Html renderItem(ReportTranslator translator) {
        String correction = isCorrect || solution.isEmpty() ? "" : translator.translate("answer.correct", solution);
        String explanation = ReportTranslator.paragraph(List.of(correction, reason));

        return Html.of("li")
                .with("class", cssClass())
                .add(Html.of("b", question))
                .text(answer.isEmpty() ? " " : " " + answer + ": ")
                .add(Html.of("em", describeOutcome(translator)))
                .add(Html.of("p", explanation).with("class", "of"));
    }

    private String cssClass() {
        if (isCorrect) {
            return "right";
        }
        return solution.isEmpty() ? "ungraded" : "wrong";
    }

    private String describeOutcome(ReportTranslator translator) {
        if (answer.isEmpty()) {
            return translator.translate("answer.missing");
        }
        if (isCorrect) {
            return translator.translate("answer.right");
        }
        return solution.isEmpty() ? translator.translate("pending.not-graded") : translator.translate("answer.wrong");
    }
}
