package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.CrashTestOutcome;
import support.SampleApp;

/** Runs crash-test as a newcomer would, with missing or wrong options. */
@Tag("apps")
class CrashTestFirstRunTest {
    @TempDir
    Path directory;

    private CrashTestOutcome run(String options, String... traits) throws Exception {
        List<String> all = new ArrayList<>(options.isEmpty() ? List.of() : List.of(options.split(" ")));
        all.add("--");
        all.addAll(ChildArchive.java());
        all.addAll(List.of(SampleApp.class.getName(), "{state}"));
        all.addAll(List.of(traits));
        return CrashTestOutcome.run(directory.resolve("run"), all);
    }

    private String onOneNode(String steps) throws IOException {
        return "--rate 20 --scenario " + Files.writeString(directory.resolve("steps.txt"), "set nodes 1\n" + steps);
    }

    @Test
    void withoutOptionsItFindsTheTopics() throws Exception {
        CrashTestOutcome run = run("", "announces-start", "retries-all");

        assertEquals(Cli.OK, run.code(), run.text());
        List<String> lines = Files.readAllLines(run.out().resolve("crash-test.args"));
        assertEquals(
                List.of("--input in", "--output out", "--create-topic later", "--create-topic status"),
                lines.subList(0, 4));
        assertTrue(
                run.text().contains("--input in\n--output out\n") && !run.text().contains("PASS"), run.text());
    }

    @Test
    @Tag("nightly")
    void aSubscriptionToAnotherTopicIsNamed() throws Exception {
        CrashTestOutcome run =
                run("--input orders --output out " + onOneNode("crash app")).exits(Cli.INCOMPLETE);

        assertTrue(run.lastLine().contains("asks for another topic than orders"), run.text());
        assertTrue(run.text().contains("pass --input in."), run.text());
    }

    @Test
    @Tag("nightly")
    void failFastSkipsTheLaterFaults() throws Exception {
        Path junit = directory.resolve("results.xml");
        String options = "--input in --output out --fail-fast --junit " + junit + " "
                + onOneNode("inject crash at each call\npause app");

        CrashTestOutcome run = run(options, "commits-first").exits(Cli.ANOMALY);

        assertEquals(2, run.verdict().objects("faults").size(), run.text());
        assertEquals(1, run.verdict().whole("lost"), run.text());
        assertEquals(
                run.verdict().whole("input") - 1,
                run.verdict().object("outputs").orElseThrow().whole("out"));
        assertTrue(run.text().contains("--fail-fast skipped the faults"), run.text());
        assertTrue(Files.readString(junit).contains("failures=\"1\" errors=\"0\""), Files.readString(junit));
    }

    @Test
    @Tag("nightly")
    void aMissingTopicEndsTheRunEarly() throws Exception {
        CrashTestOutcome run = run("--input in --output out " + onOneNode("crash app"), "needs-topic")
                .exits(Cli.INCOMPLETE);

        assertTrue(run.lastLine().contains("neither wrote nor committed any record within 10 s"), run.text());
        assertTrue(run.text().contains("--create-topic prices"), run.text());
    }

    @Test
    @Tag("nightly")
    void anErrorForEveryRecordEndsTheRunEarly() throws Exception {
        CrashTestOutcome run = run("--input in --output out " + onOneNode("crash app"), "rejects-all")
                .exits(Cli.INCOMPLETE);

        assertTrue(run.lastLine().contains("If it rejects the records"), run.text());
        assertTrue(run.text().contains("has no amount."), run.text());
    }

    @Test
    @Tag("nightly")
    void aFailedStartIsNoticedEvenIfTheProcessLivesOn() throws Exception {
        String options = "--input in --output out --startup-timeout 20s " + onOneNode("crash app");

        CrashTestOutcome run = run(options, "survives-failed-start").exits(Cli.INCOMPLETE);

        assertTrue(run.lastLine().contains("logged that it failed to start, but it didn't exit"), run.text());
    }

    @Test
    @Tag("nightly")
    void aRecordThatAnApplicationWithoutCommitsSkipsIsLost() throws Exception {
        String options = "--input in --output out --create-topic status " + onOneNode("inject crash at call 1");

        CrashTestOutcome run = run(options, "announces-start", "never-commits").exits(Cli.ANOMALY);

        assertEquals(1, run.verdict().whole("lost"), run.text());
        assertTrue(run.text().contains("After a restart, the application didn't fetch the record"), run.text());
    }
}
