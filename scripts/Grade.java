///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/Grade.sources.java
//DESCRIPTION Checks the students' submissions and writes a file for the gradebook

package scripts;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.WithoutConnection;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.teaching.grade.Assignment;
import scripts.lib.teaching.grade.CanvasImport;
import scripts.lib.teaching.grade.EarlierReport;
import scripts.lib.teaching.grade.GradeFiles;
import scripts.lib.teaching.grade.GradePage;
import scripts.lib.teaching.grade.GradeTable;
import scripts.lib.teaching.grade.Gradebook;
import scripts.lib.teaching.grade.Grades;
import scripts.lib.teaching.grade.StudentResults;

/**
 * Checks the runs that students submitted, as directories or as archives from a course system. The Kafka logs no
 * longer exist, so the command compares facts that a run recorded in several files. It also detects copied runs, and
 * generates an HTML report that explains why the outages differ, and a CSV file for the gradebook.
 *
 * <pre>grade submissions.zip
 * grade student-a/ student-b.tar.gz --out class.html</pre>
 */
@Command(
        name = "grade",
        modelTransformer = WithoutConnection.class,
        header = {"./jbang grade submissions.zip", "./jbang grade student-a/ student-b.tar.gz --out class.html"},
        description = {
            "Checks the lab runs that students submitted. It finds inconsistent files, copied runs and wrong answers."
                    + " It writes an HTML report that compares the students' outages, and a CSV file for the"
                    + " gradebook.",
            "",
            "The exit code is 13 if the files of a run contradict each other, or if several students submitted the same"
                    + " run. The exit code is 14 if a run was aborted, lacks a file, or doesn't match --scenario or"
                    + " --seed."
        })
public class Grade implements Callable<Integer> {
    @Parameters(
            paramLabel = "SUBMISSION",
            arity = "1..*",
            description = "Read the runs in these directories, zip files or tar archives. You can pass an archive"
                    + " downloaded from Canvas, Moodle or ILIAS without unpacking it.")
    List<Path> submissions;

    @Option(
            names = "--scenario",
            paramLabel = "NAME|FILE",
            description =
                    "Report every run that didn't use this scenario. Specify 'mystery' to require a mystery. For a"
                            + " scenario file, only the file name is compared.")
    String scenario;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Report every run that isn't a mystery with this seed, or that didn't record its seed.")
    Long seed;

    @Option(
            names = "--level",
            paramLabel = "1|2|3",
            description =
                    "Report every run that isn't a mystery with this level. With --seed, the default is no level.")
    Integer level;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            defaultValue = "grades.html",
            description = "Write the HTML report to this file (default: ${DEFAULT-VALUE}).")
    Path reportFile;

    @Option(
            names = "--csv",
            paramLabel = "FILE",
            description = "Write the CSV for the gradebook to this file (default: the name of the HTML report, with the"
                    + " extension .csv). The command doesn't overwrite a CSV file that you have edited. For Canvas, it"
                    + " copies your marks from that file to a second one, which you can import.")
    Path csvFile;

    @Option(
            names = "--force",
            description = "On a terminal, replace an existing HTML report without asking. Without a terminal, the"
                    + " command never asks and always keeps the old report under another name.")
    boolean force;

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the command in the current JVM and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Grade script = new Grade();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws IOException {
        GradeFiles.requireOverwritablePage(reportFile);
        if (csvFile != null
                && csvFile.toAbsolutePath()
                        .normalize()
                        .equals(reportFile.toAbsolutePath().normalize())) {
            throw new Cli.Exit(Cli.USAGE, "--csv and --out must specify different files.");
        }

        Grades grades = Grades.read(
                submissions,
                new Assignment(Optional.ofNullable(scenario), Optional.ofNullable(seed), Optional.ofNullable(level)));
        Messages messages = Grades.messages(grades.language());
        Gradebook marks = new Gradebook(grades, messages);
        String csv = marks.csv();
        Optional<Path> csvPath = Optional.ofNullable(csvFile).or(() -> GradeFiles.defaultCsv(reportFile));
        Optional<CanvasImport> canvas =
                marks.isForCanvas() && csvPath.isPresent() ? CanvasImport.of(grades, csvPath.get()) : Optional.empty();
        Optional<Path> gradebook = csvPath.filter(file -> canvas.isEmpty() && mayWriteGradebook(file, csv));

        String html = GradeFiles.header(csv) + new GradePage(grades, messages).html();
        Optional<Path> keptReport = GradeFiles.containsOtherReport(reportFile, html)
                ? EarlierReport.protect(reportFile, askToReplace(messages.text("grade.replace", reportFile)), messages)
                : Optional.empty();

        int width = TerminalWidth.of(common.out);
        boolean isTerminal = width != TerminalWidth.NO_LIMIT;
        if (!common.json) {
            common.out.print(
                    isTerminal
                            ? new StudentResults(grades, messages).format(width)
                            : new GradeTable(grades, messages).format());
            common.out.flush();
        }
        grades.emitTo(fields -> common.emit("graded", fields.toArray()));

        keptReport.ifPresent(file -> common.say("%s", messages.text("grade.kept", file)));
        write(reportFile, html, "the HTML report " + reportFile, "--out");
        gradebook.ifPresent(file -> write(file, csv, file.toString(), "--csv"));

        if (!common.json && isTerminal) {
            String gradebookHint = gradebook
                    .map(file -> "    " + messages.text("grade.gradebook", file))
                    .orElse("");
            common.out.println("\n" + messages.text("grade.page", reportFile) + gradebookHint);
        } else if (!common.json) {
            common.out.println(reportFile);
            gradebook.ifPresent(file -> common.say("%s", messages.text("grade.gradebook", file)));
        }
        if (gradebook.isPresent()) {
            marks.importAdvice().ifPresent(advice -> common.say("%s", advice));
        }
        if (canvas.isPresent()) {
            writeForCanvas(canvas.get(), grades, messages);
        }
        return grades.exitCode();
    }

    private void writeForCanvas(CanvasImport canvas, Grades grades, Messages messages) throws IOException {
        if (!canvas.isWritten()) {
            EarlierResult.keep(canvas.file()).ifPresent(earlier -> common.say("%s", earlier.describe()));
            write(canvas.file(), canvas.csv(), canvas.file().toString(), "--csv");
        }
        common.say("%s", messages.text("grade.canvas", canvas.file(), canvas.students(), grades.countStudents()));
    }

    private Optional<String> askToReplace(String question) throws IOException {
        if (common.json || !StandardStream.isTerminal(common.out) || System.console() == null) {
            return Optional.empty();
        }
        if (force) {
            return Optional.of("yes");
        }

        common.out.print(question + " ");
        common.out.flush();
        return Optional.ofNullable(
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine());
    }

    /** An existing file at the default path only causes a warning, so that a class can be graded again. */
    private boolean mayWriteGradebook(Path file, String csv) {
        if (GradeFiles.canWriteCsv(file, csv, reportFile)) {
            return true;
        }

        String problem = file + " wasn't replaced, because it was edited or doesn't belong to " + reportFile
                + ". Choose another file with --csv.";
        if (csvFile != null) {
            throw new Cli.Exit(Cli.USAGE, problem);
        }
        common.say("%s", problem);
        return false;
    }

    private static void write(Path file, String text, String name, String option) {
        try {
            GradeFiles.write(file, text);
        } catch (IOException e) {
            throw new Cli.Exit(
                    Cli.FAILED,
                    "Cannot write " + name + ": " + OwnFiles.reason(e) + ". Choose another file with " + option + ".");
        }
    }
}
