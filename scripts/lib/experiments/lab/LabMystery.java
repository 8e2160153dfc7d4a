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

/** Runs a mystery, which is a scenario whose fault stays hidden until the student has answered questions about it. */
public final class LabMystery {
    /** The student may investigate the cluster with these commands during the mystery. */
    private static final String SUGGESTED_COMMANDS =
            "./jbang find-controller, watch-isr, watch-leaders, health, probe, cluster logs 1 --explain";

    private final LabJournal journal;
    private final Cli.Common common;
    private final MysteryFacts facts;
    private final MysteryAnswers answers;

    public LabMystery(MysteryFault fault, LabJournal journal, Cli.Common common) {
        this.journal = journal;
        this.common = common;
        facts = new MysteryFacts(fault);
        answers = new MysteryAnswers(journal.words);
    }

    /** Builds the scenario for a drawn fault. Throws {@link Cli.Exit} unless the cluster has three combined nodes. */
    public static LabScenario scenario(MysteryFault.Drawn drawn, Messages messages, ClusterRoles roles) {
        int requiredNodes = ClusterRoles.CLASSIC.nodes().size();
        if (!roles.isCombined() || roles.nodes().size() != requiredNodes) {
            throw new Cli.Exit(Cli.REFUSED, messages.text("mystery.shape"));
        }

        LabScenario scenario = LabScenario.parse("mystery", drawn.scenario(), messages, roles);
        scenario.title = messages.text("mystery.title");
        return scenario;
    }

    /** Injects the fault, shows its effect on the clients, reads the student's answers, and restores the cluster. */
    public void play(ScenarioRun run, ExperimentCluster cluster, InputStream answerInput) throws Exception {
        // With --json, stdout is reserved for events.
        PrintWriter out = common.json ? common.err : common.out;
        printIndented(out, journal.text("mystery.begins"));
        printIndented(out, journal.text("mystery.tools", SUGGESTED_COMMANDS, cluster.common.bootstrapServer));
        out.println();

        cluster.silence();
        journal.hide();
        journal.listen(facts::accept);
        try (HiddenFaults hidden = hideFaults(cluster)) {
            runWhileShowingRates(run, out);

            out.println();
            printIndented(out, journal.text("mystery.questions"));
            answers.ask(answerInput, out, cluster.roles().nodes());
        } finally {
            journal.reveal();
        }

        run.restore();
    }

    /** Hides the fault from the status commands. Returns null if the cluster has no local data directory. */
    private static HiddenFaults hideFaults(ExperimentCluster cluster) throws Exception {
        return cluster.dataDir().isEmpty()
                ? null
                : new HiddenFaults(cluster.dataDir().get());
    }

    private void runWhileShowingRates(ScenarioRun run, PrintWriter out) throws Exception {
        try (MysteryRates rates = new MysteryRates(out, journal.words)) {
            journal.listen(rates::accept);
            rates.start();
            run.carryOut();
            rates.stopAndSummarize();
        }
    }

    private static void printIndented(PrintWriter out, String text) {
        out.println("   " + text);
    }

    /** Runs the lab step that grades the answers, and stores the graded answers in the verdict. */
    public void gradeAnswers(LabVerdict verdict, String command) {
        journal.begin(journal.text("mystery.answers"), command);
        journal.ask("mystery.question");

        List<MysteryAnswers.GradedAnswer> graded = answers.grade(facts, verdict.totalLost());
        for (MysteryAnswers.GradedAnswer answer : graded) {
            journal.line(answer.describe(journal.words));
        }
        verdict.answers = graded;

        long correct =
                graded.stream().filter(MysteryAnswers.GradedAnswer::isRight).count();
        journal.end(journal.text("mystery.means", correct, graded.size()));
    }
}
