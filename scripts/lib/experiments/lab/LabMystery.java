package scripts.lib.experiments.lab;

import java.io.InputStream;
import java.io.PrintWriter;
import java.util.List;
import scripts.lib.cluster.embedded.HiddenFaults;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.teaching.mystery.MysteryAnswers;
import scripts.lib.teaching.mystery.MysteryFacts;
import scripts.lib.teaching.mystery.MysteryFault;
import scripts.lib.teaching.mystery.MysteryRates;

/** A scenario that nobody names: what it does is kept back until the questions about it are answered. */
public final class LabMystery {
    /** What may be asked while it is on. */
    private static final String TOOLS =
            "./jbang find-controller, watch-isr, watch-leaders, health, probe, cluster logs 1 --explain";

    private final LabJournal journal;
    private final Cli.Common common;
    private final MysteryFacts facts;
    private final MysteryAnswers answers;

    public LabMystery(MysteryFault riddle, LabJournal journal, Cli.Common common) {
        this.journal = journal;
        this.common = common;
        facts = new MysteryFacts(riddle);
        answers = new MysteryAnswers(journal.words);
    }

    /** Returns the scenario that the lab carries out. Throws an Exit where the riddles do not fit the cluster. */
    public static LabScenario scenario(MysteryFault.Drawn drawn, Messages words, ClusterRoles roles) {
        if (!roles.isCombined()
                || roles.nodes().size() != ClusterRoles.CLASSIC.nodes().size()) {
            throw new Cli.Exit(Cli.REFUSED, words.text("mystery.shape"));
        }
        LabScenario scenario = LabScenario.parse("mystery", drawn.scenario(), words, roles);
        scenario.title = words.text("mystery.title");
        return scenario;
    }

    /** Breaks the cluster, shows what it looks like from outside, asks, and restores it. @param in has the answers */
    public void play(ScenarioRun run, ExperimentCluster cluster, InputStream in) throws Exception {
        PrintWriter out = common.json ? common.err : common.out; // stdout is for the events then
        say(out, "mystery.begins");
        say(out, "mystery.tools", TOOLS, cluster.common.bootstrapServer);
        out.println();
        cluster.silence();
        journal.hide();
        journal.listen(facts::accept);
        try (HiddenFaults hidden = cluster.dataDir().isEmpty()
                ? null
                : new HiddenFaults(cluster.dataDir().get())) {
            try (MysteryRates rates = new MysteryRates(out, journal.words)) {
                journal.listen(rates::accept);
                rates.start();
                run.carryOut();
                rates.end();
            }
            out.println();
            say(out, "mystery.questions");
            answers.ask(in, out, cluster.roles().nodes());
        } finally {
            journal.reveal();
        }
        run.restore();
    }

    private void say(PrintWriter out, String key, Object... args) {
        out.println("   " + journal.text(key, args));
    }

    /** The step that judges the answers. */
    public void judge(LabVerdict verdict, String command) {
        journal.begin(journal.text("mystery.answers"), command);
        journal.ask("mystery.question");
        List<MysteryAnswers.GradedAnswer> judged = answers.judge(facts, verdict.totalLost());
        for (MysteryAnswers.GradedAnswer answer : judged) {
            journal.line(answer.line(journal.words));
        }
        verdict.answers = judged;
        long right =
                judged.stream().filter(MysteryAnswers.GradedAnswer::isRight).count();
        journal.end(journal.text("mystery.means", right, judged.size()));
    }
}
