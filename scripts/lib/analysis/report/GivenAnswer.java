package scripts.lib.analysis.report;

import java.util.List;
import scripts.lib.core.events.Event;

/** An answer about a mystery, as {@code verdict.json} has it; an empty one was not given. */
record GivenAnswer(String question, String answer, boolean isRight, String solution, String reason) {
    static GivenAnswer of(Event json) {
        return new GivenAnswer(
                json.text("question"),
                json.text("answer", ""),
                Boolean.TRUE.equals(json.value("right")),
                json.text("solution", ""),
                json.text("reason", ""));
    }

    /** Returns the part of the page that has a run's answers. */
    static Html section(List<GivenAnswer> answers, ReportTranslator words) {
        Html list = Html.of("ul").with("class", "answers");
        answers.forEach(answer -> list.add(answer.item(words)));
        return Html.of("section").add(Html.of("h2", words.say("The mystery"))).add(list);
    }

    private Html item(ReportTranslator words) {
        Html item = Html.of("li").with("class", isRight ? "right" : "wrong").add(Html.of("b", question));
        if (!answer.isEmpty()) {
            item.text(" " + answer + ": ");
        }
        item.text(answer.isEmpty() ? " " : "").add(Html.of("em", outcome(words)));
        String solved = isRight ? "" : words.say("It is: {0}.", solution);
        return item.add(Html.of("p", ReportTranslator.paragraph(List.of(solved, reason)))
                .with("class", "of"));
    }

    private String outcome(ReportTranslator words) {
        if (answer.isEmpty()) {
            return words.say("not answered");
        }
        return isRight ? words.say("right") : words.say("wrong");
    }
}
