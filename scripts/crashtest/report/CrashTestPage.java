package scripts.crashtest.report;

import java.util.List;
import scripts.lib.analysis.report.Html;
import scripts.lib.core.cli.Invocation;

/** Renders the HTML report of a crash test. The page has no script. */
record CrashTestPage(String runName, CrashResult result, Timeline timeline) {
    private static final int SHOWN_EXAMPLES = 20;

    private static final String HEAD = """
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta http-equiv="Content-Security-Policy"
          content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
        <link rel="icon" href="data:,">
        """;

    private static final List<List<String>> LEGEND = List.of(
            List.of("input", "Input"),
            List.of("output", "Output"),
            List.of("lag", "Lag (neither committed nor in the output)"),
            List.of("running", "Running"),
            List.of("paused", "Paused"),
            List.of("stopped", "Stopped"),
            List.of("died", "Crashed or exited"));

    String html(String style) {
        Html main = Html.of("main")
                .add(Html.of("h1", result.sentence())
                        .with("class", result.verdict().word()));
        result.remarks().findings().forEach(finding -> main.add(FindingTexts.toHtml(finding)));
        result.remarks().warnings().forEach(warning -> main.add(FindingTexts.toHtml(FindingTexts.labelled(warning))));
        result.remarks()
                .log()
                .filter(log -> !log.isEmpty())
                .ifPresent(log ->
                        main.add(Html.of("h2", "The application's output")).add(preformatted(log)));
        result.sections().forEach(section -> main.addAll(section.html()));
        if (!timeline.samples.isEmpty()) {
            main.add(Html.of("h2", "Timeline"))
                    .add(new CrashTestChart(timeline).draw(result.rows()))
                    .add(legend());
        }
        if (!result.rows().isEmpty()) {
            main.add(Html.of("h2", "Faults"))
                    .add(table())
                    .add(Html.of(
                                    "p",
                                    "The guarantee under test is "
                                            + result.rules().guarantee()
                                            + ". Recovery is the longest time that an input record had to wait. In the"
                                            + " timeline, a dotted line marks each fault.")
                            .with("class", "note"));
        }

        ResultTexts.describeOutputs(result).ifPresent(counts -> main.add(Html.of("p", counts)));
        if (!result.remarks().untested().isEmpty()) {
            Html list = Html.of("ul");
            result.remarks().untested().forEach(text -> list.add(Html.of("li", text)));
            main.add(Html.of("h2", "Not tested")).add(list);
        }

        ResultTexts.examples(result, SHOWN_EXAMPLES)
                .forEach((heading, examples) -> main.add(Html.of("h2", heading)).add(preformatted(examples)));
        result.repeatCommand()
                .map(Invocation::adaptCommand)
                .ifPresent(
                        command -> main.add(Html.of("h2", "Repeat the failure")).add(preformatted(List.of(command))));
        result.remarks()
                .notes()
                .forEach(note -> main.add(Html.of("p", Invocation.adapt(note)).with("class", "note")));

        return HEAD + Html.of("title", "kraft-lab: " + runName) + "\n<style>" + style + "</style>\n</head>\n<body>"
                + main + "</body>\n</html>\n";
    }

    private static Html legend() {
        Html legend = Html.of("p").with("class", "legend");
        LEGEND.forEach(entry -> legend.add(Html.of("span", entry.get(1)).with("class", entry.get(0))));
        return legend;
    }

    private Html table() {
        List<List<String>> rows = ResultTexts.table(result);
        Html headings = Html.of("tr").add(Html.of("th", ""));
        rows.get(0).forEach(heading -> headings.add(Html.of("th", heading)));

        Html table = Html.of("table").add(headings);
        for (int number = 0; number < result.rows().size(); number++) {
            Html row = Html.of("tr")
                    .with("class", result.rows().get(number).result())
                    .add(Html.of("td", String.valueOf(number)));
            rows.get(number + 1).forEach(cell -> row.add(Html.of("td", cell)));
            table.add(row);
        }
        return table;
    }

    private static Html preformatted(List<String> lines) {
        return Html.of("pre", ResultTexts.printable(lines));
    }
}
