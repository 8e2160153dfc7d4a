///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36
//SOURCES sources/Guess.sources.java
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1
//DESCRIPTION Notes what you expect of a run, and says afterwards what was right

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
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.EventFields;
import scripts.lib.teaching.grade.Guesses;
import scripts.lib.teaching.mystery.MysteryAnswers;

/**
 * Notes guesses in a run's events before the steps that answer them, and judges them afterwards by the same events. An
 * estimate is right if it is off by less than a third. Of a question that was guessed twice, the last guess counts that
 * was noted in time.
 *
 * <pre>guess controller=3 wait=4s --events events.jsonl
 * guess events.jsonl</pre>
 */
@Command(
        name = "guess",
        description = "Notes guesses about a run before its steps; with the run's events, says what was right.")
public class Guess implements Callable<Integer> {
    @Parameters(
            paramLabel = "QUESTION=GUESS|FILE",
            arity = "1..*",
            description = "Guesses to note in --events: rate, controller, wait, phase or lost, such as wait=4s; or the"
                    + " run's events, or its folder, to judge what was noted.")
    List<String> words;

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(Terminal.OUT, Terminal.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Guess script = new Guess();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() {
        boolean areGuesses = words.stream().allMatch(word -> word.contains("="));
        if (areGuesses) {
            note();
        } else if (words.size() == 1) {
            judge(new File(words.get(0)));
        } else {
            throw new Cli.Exit(Cli.USAGE, "Give either guesses, such as wait=4s, or one file with a run's events.");
        }
        return 0;
    }

    private void note() {
        if (common.events == null && !common.json) {
            throw new Cli.Exit(Cli.USAGE, "Name the run's events with --events FILE: guesses are noted there.");
        }
        List<Map.Entry<Guesses.Question, String>> guesses =
                words.stream().map(Guesses::parse).toList();
        guesses.forEach(
                guess -> common.emit("guess", "question", guess.getKey().toString(), "guess", guess.getValue()));
    }

    private void judge(File run) {
        File events = run.isDirectory() ? new File(run, "events.jsonl") : run;
        List<MysteryAnswers.GradedAnswer> judged;
        try {
            judged = Guesses.judge(events);
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + Cli.printable(events) + ": " + TextFile.reason(e) + ".");
        }
        if (judged.isEmpty()) {
            common.say("No guess is noted in it: 'guess wait=4s --events FILE' notes one.");
        }
        Messages words = Messages.of("en", "mystery-messages");
        for (MysteryAnswers.GradedAnswer guess : judged) {
            boolean isKnown = !guess.solution().isEmpty();
            String line = isKnown ? guess.line(words) : "Not known yet: " + guess.question() + " " + guess.answer();
            if (!common.json) {
                common.out.println(Cli.printable(line));
            }
            EventFields fields =
                    new EventFields().with("question", guess.question()).with("guess", guess.answer());
            if (isKnown) {
                fields.with("right", guess.isRight()).with("solution", guess.solution());
            }
            common.emit("guess", fields.toArray());
        }
    }
}
