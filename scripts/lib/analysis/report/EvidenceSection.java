package scripts.lib.analysis.report;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.events.Event;

/** Renders a table that the lab has written, followed by its explanations. */
final class EvidenceSection {
    static final Set<String> EVENT_TYPES = Set.of("evidence", "slo-table");

    private static final int MAX_ITEMS = 500;

    private EvidenceSection() {}

    static Html render(Event evidence, ReportTranslator translator) {
        String title = evidence.type().equals("evidence")
                ? translator.translate("evidence.title")
                : translator.translate("evidence.slo-title");
        Html table = Html.of("table").add(row("th", evidence.list("columns")));
        evidence.objects("rows").stream()
                .limit(MAX_ITEMS)
                .forEach(row -> table.add(row("td", row.list("cells"))
                        .with("class", Boolean.TRUE.equals(row.value("anomaly")) ? "anomaly" : "")));

        return Html.of("div")
                .with("class", "evidence")
                .with("data-type", evidence.type())
                .add(Html.of("h2", title))
                .add(Html.of("div").add(table))
                .addAll(elements("p", evidence.list("explanations")));
    }

    /** Returns the number and the title of each fault that hasn't met its SLOs. */
    static Stream<String> missedFaults(Event table) {
        return table.objects("rows").stream()
                .filter(row -> table.type().equals("slo-table") && Boolean.TRUE.equals(row.value("anomaly")))
                .limit(MAX_ITEMS)
                .map(row -> row.list("cells").stream()
                        .limit(2)
                        .map(String::valueOf)
                        .collect(Collectors.joining(" "))
                        .strip());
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
