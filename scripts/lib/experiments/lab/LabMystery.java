package scripts.lib.experiments.lab;

import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import scripts.lib.cluster.embedded.HiddenFaults;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.ScenarioRun;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.steps.resilientproducer.Sender;
import scripts.lib.teaching.mystery.MysteryAnswers;
import scripts.lib.teaching.mystery.MysteryAnswers.GradedAnswer;
import scripts.lib.teaching.mystery.MysteryConsole;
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
    private boolean hasAskedQuestions;

    public LabMystery(MysteryFault fault, LabJournal journal, Cli.Common common) {
        this.journal = journal;
        this.common = common;
        facts = new MysteryFacts(fault);
        answers = new MysteryAnswers(journal.words);
        journal.listen(facts::accept);
    }

    /** Builds the scenario for a drawn fault. Throws {@link Cli.Exit} unless the cluster has three combined nodes. */
    public static LabScenario scenario(MysteryFault.Drawn drawn, Messages messages, ClusterRoles roles) {
        int requiredNodes = ClusterRoles.CLASSIC.nodes().size();
        if (!roles.isCombined() || roles.nodes().size() != requiredNodes) {
            throw new Cli.Exit(Cli.REFUSED, messages.text("mystery.shape"));
        }

        String heading = messages.text("mystery.hidden-fault", messages.text("riddle." + drawn.fault()));
        LabScenario scenario = LabScenario.parse("mystery", drawn.scenario(heading), messages, roles);
        scenario.title = messages.text("mystery.title");
        return scenario;
    }

    /** Injects the fault, shows its effect on the clients, reads the student's answers, and restores the cluster. */
    public void play(
            ScenarioRun run, ExperimentCluster cluster, Supplier<Sender.Backlog> backlog, InputStream answerInput)
            throws Exception {
        printIndented(journal.text("mystery.begins"));
        printIndented(journal.text("mystery.tools", SUGGESTED_COMMANDS, cluster.session.addresses()));
        out().println();

        cluster.silence();
        journal.hide();
        try (HiddenFaults hidden = hideFaults(cluster)) {
            runWhileShowingRates(run, backlog);
            askQuestions(answerInput, cluster.roles().nodes());
            out().println();
            printIndented(journal.text("mystery.revealed"));
        } finally {
            journal.reveal();
        }

        printResultSoFar();
        run.restore();
    }

    /** With --json, stdout is reserved for events. */
    private PrintWriter out() {
        return common.json ? common.err : common.out;
    }

    void askQuestions(InputStream answerInput, Collection<Integer> nodeIds) throws InterruptedException {
        out().println();
        printIndented(journal.text("mystery.questions"));

        // On a terminal, the lab's writers hold text back until its line ends, so the prompt uses the original stream.
        CommandLine commandLine = common.spec.commandLine();
        PrintWriter prompts = common.json ? commandLine.getErr() : commandLine.getOut();
        answers.ask(new MysteryConsole(answerInput, out(), prompts), nodeIds);
        hasAskedQuestions = true;
    }

    void printResultSoFar() {
        List<GradedAnswer> graded = answers.gradeWithoutChecks(facts).stream()
                .filter(GradedAnswer::isGraded)
                .toList();
        long rightAnswers = graded.stream().filter(GradedAnswer::isRight).count();
        out().println();
        printIndented(journal.text("mystery.so-far", rightAnswers, graded.size()));
    }

    /** Hides the fault from the status commands. Returns null if the cluster has no local data directory. */
    private static HiddenFaults hideFaults(ExperimentCluster cluster) throws Exception {
        return cluster.dataDir().isEmpty()
                ? null
                : new HiddenFaults(cluster.dataDir().get());
    }

    private void runWhileShowingRates(ScenarioRun run, Supplier<Sender.Backlog> backlog) throws Exception {
        try (MysteryRates rates = new MysteryRates(out(), journal.words, backlog)) {
            journal.follow(rates::accept);
            rates.start();
            run.carryOut();
            rates.stopAndSummarize();
        }
    }

    private void printIndented(String text) {
        out().println("   " + Invocation.adapt(text));
    }

    /** Runs the lab step that grades the answers, and stores the graded answers in the verdict. */
    public void gradeAnswers(LabVerdict verdict, String command) {
        // If a step failed before the questions, the fault may never have been injected, so there is no solution.
        if (!hasAskedQuestions) {
            keepAnswers(verdict);
            return;
        }

        journal.begin(journal.text("mystery.answers"), command);
        journal.ask("mystery.question");

        storeAnswers(verdict);
        journal.end(journal.text("mystery.means", verdict.rightAnswers(), verdict.gradedAnswers()));
    }

    /** Stores the answers of a run that was interrupted or aborted before the grading step. */
    public void keepAnswers(LabVerdict verdict) {
        if (answers.isEmpty() || !verdict.answers.isEmpty()) {
            return;
        }

        journal.say("mystery.kept");
        storeAnswers(verdict);
    }

    private void storeAnswers(LabVerdict verdict) {
        verdict.answers =
                isLossKnown(verdict) ? answers.grade(facts, verdict.totalLost()) : answers.gradeWithoutChecks(facts);
        for (GradedAnswer answer : verdict.answers) {
            journal.line(answer.describe(journal.words));
        }
    }

    /** One lost record proves a loss, but only complete checks of both topics prove that nothing is lost. */
    private static boolean isLossKnown(LabVerdict verdict) {
        if (verdict.totalLost() > 0) {
            return true;
        }
        if (verdict.delivery == null || verdict.load == null) {
            return false;
        }
        return verdict.load.exitCode() != Cli.INCOMPLETE
                && verdict.delivery.verdicts().stream().noneMatch(topic -> topic.exitCode() == Cli.INCOMPLETE);
    }
}
