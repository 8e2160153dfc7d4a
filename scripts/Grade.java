///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36
//SOURCES sources/Grade.sources.java
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1
//DESCRIPTION Compares the runs that a class has handed in, and names what does not agree

package scripts;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.teaching.grade.GradePage;
import scripts.lib.teaching.grade.GradeTable;
import scripts.lib.teaching.grade.Grades;

/**
 * Checks the runs that students submitted, as directories or as zip files from a course system. The Kafka logs no
 * longer exist, so the command compares facts that a run recorded in several files. It also detects copied runs, and
 * generates an HTML report that explains why the outages differ.
 *
 * <pre>grade submissions.zip
 * grade runs/ann runs/ben.zip --out class.html</pre>
 */
@Command(
        name = "grade",
        description = "Compares the runs that a class has handed in: names files that do not agree, copies and wrong"
                + " answers, and makes a page on which outages are side by side.")
public class Grade implements Callable<Integer> {
    @Parameters(
            paramLabel = "FOLDER",
            arity = "1..*",
            description = "Folders or zip files with runs; also one that has those of all students.")
    List<Path> submissions;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            defaultValue = "grades.html",
            description = "The page (default: ${DEFAULT-VALUE}).")
    Path reportFile;

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(Terminal.OUT, Terminal.ERR, args));
    }

    /** Runs the command in the current JVM and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Grade script = new Grade();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws IOException {
        GradePage.requireOverwritable(reportFile);

        Grades grades = Grades.read(submissions);
        Messages messages = Grades.messages(grades.language());
        if (!common.json) {
            common.out.print(new GradeTable(grades, messages).format(TerminalWidth.of(common.out)));
        }
        grades.emitTo(fields -> common.emit("graded", fields.toArray()));

        try {
            new GradePage(grades, messages).write(reportFile);
        } catch (IOException e) {
            throw new Cli.Exit(
                    Cli.FAILED,
                    "Cannot write the page " + reportFile + ": " + OwnFiles.reason(e) + "; name another with --out.");
        }
        if (!common.json) {
            common.out.println(reportFile);
        }
        return grades.exitCode();
    }
}
