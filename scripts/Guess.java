///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/Guess.sources.java
//DESCRIPTION Saves your prediction for a run, so that you can compare it with the result

package scripts;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.cli.WithoutConnection;
import scripts.lib.core.events.EventFields;
import scripts.lib.teaching.grade.Guesses;
import scripts.lib.teaching.mystery.MysteryAnswers;

/**
 * Records a student's guesses in the event file of a run, and later grades them against the other events in that file.
 * An estimate is correct if it is off by at most 30 percent. If a question has several guesses, the last guess
 * recorded before the corresponding step counts.
 *
 * <pre>guess controller=3 wait=4s --events events.jsonl
 * guess events.jsonl</pre>
 */
@Command(
        name = "guess",
        modelTransformer = WithoutConnection.class,
        header = {"./jbang guess controller=3 wait=4s --events events.jsonl", "./jbang guess events.jsonl"},
        description = {
            "Saves your predictions about an upcoming run to the --events file. To compare your predictions with the"
                    + " results afterwards, pass that file or the run directory as the only argument.",
            "",
            "Questions:",
            "  rate        How many records per second will the load test reach?",
            "  controller  Which node will be the active controller after the first fault?",
            "  wait        How long will writes stall after the first fault?",
            "  phase       Which phase of that stall will be the longest: quorum, election,",
            "              leaders or ack?",
            "  lost        How many acknowledged records will be lost?"
        })
public class Guess implements Callable<Integer> {
    @Parameters(
            paramLabel = "QUESTION=GUESS|FILE",
            arity = "1..*",
            description = "One or more predictions, such as wait=4s. To evaluate your predictions, pass the event file"
                    + " or the run directory instead.")
    List<String> arguments;

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script in the current JVM and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Guess script = new Guess();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() {
        boolean areGuesses = arguments.stream().allMatch(argument -> argument.contains("="));
        if (areGuesses) {
            recordGuesses();
        } else if (arguments.size() == 1) {
            gradeGuesses(new File(arguments.get(0)));
        } else {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "To save guesses, pass them as NAME=VALUE, such as wait=4s. To grade them, pass one event file or"
                            + " run directory instead.");
        }
        return Cli.OK;
    }

    private void recordGuesses() {
        if (common.events == null && !common.json) {
            throw new Cli.Exit(Cli.USAGE, "Guesses are saved in the run's event file. Specify it with --events FILE.");
        }

        // Parse all guesses first, so that none is recorded if one is invalid.
        List<Map.Entry<Guesses.Question, String>> guesses =
                arguments.stream().map(Guesses::parse).toList();
        for (Map.Entry<Guesses.Question, String> guess : guesses) {
            common.emit("guess", "question", guess.getKey().toString(), "guess", guess.getValue());
            if (!common.json && (Terminal.on(common.err).isOn() || StandardStream.isNotebookCell())) {
                common.say("%s", Guesses.confirmation(guess.getKey(), guess.getValue()));
            }
        }
    }

    private void gradeGuesses(File fileOrDirectory) {
        File eventFile = fileOrDirectory.isDirectory() ? new File(fileOrDirectory, "events.jsonl") : fileOrDirectory;
        List<MysteryAnswers.GradedAnswer> guesses;
        try {
            guesses = Guesses.gradeAll(eventFile);
        } catch (IOException e) {
            throw new Cli.Exit(
                    Cli.USAGE, "Cannot read " + Cli.printable(eventFile) + ": " + TextFile.describeError(e) + ".");
        }

        if (guesses.isEmpty()) {
            common.say("The event file contains no guesses. To add one, run './jbang guess wait=4s --events FILE'.");
        }

        Messages messages = Messages.of("en", "mystery-messages");
        for (MysteryAnswers.GradedAnswer guess : guesses) {
            report(guess, messages);
        }
    }

    private void report(MysteryAnswers.GradedAnswer guess, Messages messages) {
        boolean hasSolution = !guess.solution().isEmpty();
        String line = hasSolution
                ? guess.describe(messages)
                : "Not known yet: " + guess.question() + " You guessed " + guess.answer()
                        + ", but the events contain no evidence.";
        if (!common.json) {
            common.out.println(TerminalWidth.wrap(Cli.printable(line), TerminalWidth.of(common.out)));
        }

        EventFields fields =
                new EventFields().with("question", guess.question()).with("guess", guess.answer());
        if (hasSolution) {
            fields.with("right", guess.isRight()).with("solution", guess.solution());
        }
        common.emit("guess", fields.toArray());
    }
}
