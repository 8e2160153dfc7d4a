package scripts.lib.analysis.report;

import java.util.List;
import java.util.Map;
import scripts.lib.core.events.Event;

/** Renders a table that the lab has written, followed by its explanations. */
final class EvidenceSection {
    /** Maps the types of the events with such a table to the keys of their titles. */
    static final Map<String, String> TITLES = Map.of("evidence", "evidence.title", "slo-table", "evidence.slo-title");

    private static final int MAX_ITEMS = 500;

    private EvidenceSection() {}

    static Html render(Event evidence, ReportTranslator translator) {
        Html table = Html.of("table").add(row("th", evidence.list("columns")));
        evidence.objects("rows").stream()
                .limit(MAX_ITEMS)
                .forEach(row -> table.add(row("td", row.list("cells"))
                        .with("class", Boolean.TRUE.equals(row.value("anomaly")) ? "anomaly" : "")));

        return Html.of("div")
                .with("class", "evidence")
                .add(Html.of("h2", translator.translate(TITLES.get(evidence.type()))))
                .add(Html.of("div").add(table))
                .addAll(elements("p", evidence.list("explanations")));
    }

    private static Html row(String cellTag, List<?> cells) {
        return Html.of("tr").addAll(elements(cellTag, cells));
    }

    private static List<Html> elements(String tag, List<?> texts) {
        return texts.stream()
                .limit(MAX_ITEMS)
                .map(text -> Html.of(tag, String.valueOf(text)))
                .toList();
    }
}
