package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The top of the page: of each run its main thing in a sentence, what explains it or what the faults cost, a place for
 * the chart that the page's script draws, what was checked, and how long each fault kept clients waiting, and why; of
 * several runs, first how they differ.
 */
final class ReportHeader {
    private static final String SEPARATOR = " \u00b7 ";

    private final List<RunSummary> runs;
    private final ReportTranslator words;
    /** Whether the page's script says how things are now, as long as nothing was checked. */
    private final boolean isLive;

    ReportHeader(List<RunSummary> runs, boolean isLive, ReportTranslator words) {
        this.runs = runs;
        this.words = words;
        this.isLive = isLive;
    }

    String html() {
        List<Html> heads = new ArrayList<>();
        for (int i = 0; i < runs.size(); i++) {
            heads.add(head(i));
        }
        if (runs.size() == 1) {
            return heads.get(0).toString();
        }
        Comparison comparison = new Comparison(runs, words);
        Html verdict = Html.of("div").with("class", "verdict").add(Html.of("h1", comparison.ofSettings()));
        comparison.ofResults().forEach(sentence -> verdict.add(Html.of("p", sentence)));
        Html columns = Html.of("div").with("class", "columns").with("style", "--columns: " + runs.size());
        return verdict + columns.addAll(heads).toString();
    }

    private Html head(int number) {
        RunSummary run = runs.get(number);
        Html head = Html.of("section").with("class", "head");
        if (runs.size() > 1) {
            head.add(Html.of("h2", run.name()));
        }
        head.add(headline(run, number));
        head.add(Html.of("div").with("class", "story"));
        head.add(Html.of("ul")
                .with("class", "checks")
                .addAll(run.headline().checks().stream()
                        .map(ReportHeader::check)
                        .toList()));
        head.add(Html.of("p", line(run)).with("class", "of"));
        if (!run.origin().isEmpty()) {
            head.add(Html.of("p", run.origin()).with("class", "of"));
        }
        if (!run.answers().isEmpty()) {
            head.add(GivenAnswer.section(run.answers(), words));
        }
        return run.hasWaits() ? head.add(incidents(run)) : head;
    }

    /** Returns what the run was done with, and when. */
    private String line(RunSummary run) {
        List<String> parts = new ArrayList<>(run.settings().stream()
                .map(Setting::words)
                .filter(words -> !words.isEmpty())
                .toList());
        if (parts.isEmpty() && runs.size() == 1) {
            parts.add(run.name());
        }
        if (!run.time().isEmpty()) {
            parts.add(run.time());
        }
        return String.join(SEPARATOR, parts);
    }

    private Html headline(RunSummary run, int number) {
        Headline said = run.headline();
        boolean isOfNow = isLive && !said.isFinal();
        String level = runs.size() == 1 ? "h1" : "h3";
        Html headline = Html.of("div").with("class", "verdict " + (isOfNow ? "none" : said.tone()));
        if (isOfNow) {
            return headline.with("data-now", number).add(Html.of(level, "")).add(Html.of("p", ""));
        }
        return headline.add(Html.of(level, said.sentence())).add(Html.of("p", ReportTranslator.paragraph(said.lead())));
    }

    /** Returns a check as an item of a list, in which a sentence has no full stop. */
    private static Html check(StatusLine check) {
        return Html.of("li", check.words().replaceFirst("\\.$", "")).with("class", check.tone());
    }

    // ---- Where the time went ----

    private Html incidents(RunSummary run) {
        List<Incident> shown = Incident.worst(run.incidents());
        double longest = runs.stream()
                .flatMap(other -> other.incidents().stream())
                .mapToDouble(Incident::seconds)
                .max()
                .orElse(0);
        Html list = Html.of("ol").with("class", "incidents");
        for (Incident incident : shown) {
            list.add(incident(incident, longest));
        }
        Html section = Html.of("section");
        Html title = Html.of(runs.size() == 1 ? "h2" : "h4", words.say("Where the time went") + " ");
        if (longest > 0) {
            title.add(Html.of("small", words.say("of the partition that waited longest")));
        }
        section.add(title).add(list);
        section.add(key(shown));
        String rest = rest(run.incidents(), shown);
        if (!rest.isEmpty()) {
            section.add(Html.of("p", rest).with("class", "of"));
        }
        return section;
    }

    /** Says what the colours mean, for the parts that are too short for words. */
    private Html key(List<Incident> shown) {
        Set<String> kinds = shown.stream()
                .flatMap(incident -> incident.phases().stream())
                .map(Incident.Phase::kind)
                .collect(Collectors.toSet());
        Html key = Html.of("p").with("class", "meanings of").with("aria-hidden", "true");
        if (kinds.size() < 2) {
            return key;
        }
        Incident.KINDS.stream()
                .filter(kinds::contains)
                .map(kind -> Html.of("span", Incident.nameOf(kind, words)).with("class", kind))
                .forEach(name -> key.add(name).text(" "));
        return key;
    }

    private String rest(List<Incident> all, List<Incident> shown) {
        if (all.size() == shown.size()) {
            return "";
        }
        double longest = all.stream()
                .filter(incident -> !shown.contains(incident))
                .mapToDouble(Incident::seconds)
                .max()
                .orElse(0);
        String these = words.say(
                "These are the {0} of {1} faults that kept clients waiting for longest.",
                shown.stream().filter(Incident::isFault).count(),
                all.stream().filter(Incident::isFault).count());
        String others = longest == 0
                ? words.say("No other did.")
                : words.say("Each of the others took {0} at most.", words.duration(longest));
        return these + " " + others;
    }

    private Html incident(Incident incident, double longest) {
        Html what = Html.of("a", incident.what())
                .with("href", "#timeline")
                .with("data-at", incident.at())
                .with("data-seconds", incident.seconds());
        Html title = Html.of("p")
                .add(Html.of("b", incident.isFault() ? "" + incident.number() : "?"))
                .text(" ")
                .add(what)
                .text(" ");
        Html item = Html.of("li");
        if (incident.phases().isEmpty()) {
            return item.add(title).add(Html.of("p", incident.remark()).with("class", "of"));
        }
        String seconds = words.duration(incident.seconds());
        String sum = incident.isOver() ? seconds : words.say("{0} and more", seconds);
        Html bar = Html.of("ul").with("class", "bar").with("style", "--length: " + share(incident.seconds(), longest));
        incident.phases().forEach(phase -> bar.add(phase(phase, incident.seconds())));
        return item.add(title.add(Html.of("span", sum).with("class", "of"))).add(bar);
    }

    private Html phase(Incident.Phase phase, double all) {
        String seconds = words.duration(phase.seconds());
        return Html.of("li")
                .with("class", phase.kind())
                .with("style", "--share: " + share(phase.seconds(), all))
                .with("title", seconds + " " + phase.words())
                .add(Html.of("b", seconds))
                .text(" ")
                .add(Html.of("span", phase.words()));
    }

    private static String share(double part, double all) {
        return String.format(Locale.ROOT, "%.4f", all == 0 ? 0 : part / all);
    }
}
