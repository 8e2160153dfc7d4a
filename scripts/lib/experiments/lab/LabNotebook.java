package scripts.lib.experiments.lab;

import java.time.*;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.analysis.outage.OutageTable;
import scripts.lib.analysis.outage.SloTable;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.engine.LabIdentity;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.teaching.notebook.NotebookPart;

/** Makes the notebook of a run: each step, its command, what it printed, what it means. */
public final class LabNotebook {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm 'UTC'").withZone(ZoneOffset.UTC);

    /** What was run. @param nodes of the cluster; 0: it did not come up */
    public record Run(String title, String command, boolean clusterRanBefore, int nodes) {}

    /** What stands above the steps. */
    record Head(Run run, String ended, String time, boolean hasFailed) {}

    private final Messages words;
    private final LabIdentity identity;
    private final List<NotebookPart> parts = new ArrayList<>();

    private LabNotebook(LabJournal journal) {
        words = journal.words;
        identity = journal.identity;
    }

    static List<NotebookPart> parts(Head head, LabJournal journal, ReportRun run, Optional<SloTable> objectives) {
        OutageFindings outages = run.outages();
        LabNotebook notebook = new LabNotebook(journal);
        notebook.head(head);
        objectives.ifPresent(table -> notebook.markdown(table.markdown().stripTrailing()));
        notebook.brokerSettings(journal.brokerSettings);
        for (int i = 0; i < journal.steps.size(); i++) notebook.step(i + 1, journal.steps.get(i));
        notebook.outages(outages);
        notebook.charts(new LabCharts(journal.words).of(run));
        String failure = head.hasFailed ? Markdown.sentence(head.ended) + "\n\n" : "";
        notebook.conclusion((failure + new LabConclusion(journal).toMarkdown(outages.outages())).strip());
        notebook.say(journal.text("notebook.page"));
        return notebook.parts;
    }

    private void head(Head head) {
        heading("#", head.run.title);
        String java = System.getProperty("java.version");
        int cores = Runtime.getRuntime().availableProcessors();
        List<String> run = new ArrayList<>();
        run.add(words.text("notebook.run", TIME.format(Instant.now()), head.run.command));
        if (head.run.clusterRanBefore) run.add(words.text("notebook.found"));
        run.add(words.text("notebook.machine", BrokerJars.OWN, java, cores, head.run.nodes));
        String identityKey = identity.student().isEmpty() ? "notebook.identity" : "notebook.identity-student";
        String machine = identity.machine().isEmpty() ? "?" : identity.machine();
        run.add(words.text(identityKey, identity.runId(), machine, identity.student()));
        say(run.toArray(String[]::new));
        markdown("**" + Markdown.sentence(head.ended) + "**");
        say(words.text("ended.took", head.time));
    }

    private void brokerSettings(Map<String, String> settings) {
        if (settings.isEmpty()) {
            return;
        }

        String list =
                settings.entrySet().stream().map(setting -> "`" + setting + "`").collect(Collectors.joining(", "));
        say(words.text("notebook.broker-settings", list));
    }

    private void step(int number, LabJournal.Step step) {
        heading("##", number + ". " + step.title);
        if (!step.question.isEmpty()) markdown("*" + Markdown.sentence(step.question) + "*");
        parts.add(new NotebookPart.Command(step.command, step.lines));
        String took = words.text("notebook.took", LabJournal.seconds(step.took));
        say(step.complete ? (step.meaning + " " + took).strip() : words.text("notebook.not-ended"));
    }

    private void outages(OutageFindings outages) {
        if (outages.outages().isEmpty()) return;
        heading("##", words.text("notebook.outages"));
        parts.add(new NotebookPart.Command("outages events.jsonl", List.of()));
        markdown(new OutageTable(outages, OutageTable.Gaps.LONGEST, words)
                .markdown()
                .stripTrailing());
        markdown(words.text("notebook.gap"));
        if (outages.haveConsumers()) markdown(words.text("notebook.stall"));
    }

    private void charts(List<LabCharts.Explained> charts) {
        if (charts.isEmpty()) return;
        heading("##", words.text("charts.title"));
        for (LabCharts.Explained chart : charts) {
            parts.add(new NotebookPart.Drawing(chart.chart()));
            markdown(chart.meaning());
        }
    }

    private void conclusion(String conclusion) {
        if (conclusion.isEmpty()) return;
        heading("##", words.text("conclusion.title"));
        markdown(conclusion);
    }

    private void heading(String level, String title) {
        markdown(level + " " + Markdown.sentence(title));
    }

    /** Adds a paragraph of these sentences, a line each. */
    private void say(String... sentences) {
        markdown(Stream.of(sentences).map(Markdown::sentence).collect(Collectors.joining("\n")));
    }

    private void markdown(String paragraph) {
        parts.add(new NotebookPart.Prose(paragraph));
    }
}
