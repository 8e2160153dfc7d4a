package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import support.Repository;
import support.TestCluster;

/** Tests the layout of {@code --help}. */
class HelpLayoutTest {
    @Command(
            name = "demo",
            abbreviateSynopsis = true,
            header = {"./jbang demo a.txt", "./jbang demo a.txt --topic orders"},
            description = "Reads 100%% of a file.",
            footer = "The end.")
    static class Demo {
        @Parameters(paramLabel = "FILE", description = "The file.")
        String file;

        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                description = "Show the help.")
        boolean help;

        @Option(names = "--topic", required = true, paramLabel = "TOPIC", description = "Default: ${DEFAULT-VALUE}.")
        String topic = "orders";

        @HelpLayout.Group("Output")
        @Option(
                names = "--note",
                paramLabel = "TEXT",
                description = {
                    "The description wraps before a word such as under-replicated.",
                    "short  A table row wraps too, and it stays in its own column."
                })
        String note;

        @Option(names = "--secret", hidden = true, description = "Hidden.")
        boolean secret;

        @Mixin
        NodeOptions nodes = new NodeOptions();

        @Mixin
        Foreign foreign = new Foreign();

        @Option(names = "--an-option-with-a-long-name", description = "Continues the group.")
        boolean continues;
    }

    static class NodeOptions {
        @HelpLayout.Group("Nodes")
        @Option(names = "--node", paramLabel = "ID", description = "The node.")
        int node;
    }

    static class Foreign {

        @HelpLayout.Group("Output")
        @Option(names = "--quiet", description = "Print less.")
        boolean quiet;
    }

    @Test
    void laysOutExamplesAndGroupsOfOptions() {
        CommandLine line = new CommandLine(new Demo());
        new HelpLayout(Invocation::adapt).install(line);

        assertEquals("""
            Examples:
              ./jbang demo a.txt
              ./jbang demo a.txt --topic orders

            Reads 100% of a file.

            Usage: demo [OPTIONS] FILE
                  FILE            The file.

            Options:
                  --topic=TOPIC   Default: orders.

            Output:
                  --note=TEXT     The description wraps before a word such as
                                  under-replicated.
                                  short  A table row wraps too, and it stays in its
                                         own column.
                  --quiet         Print less.
                  --an-option-with-a-long-name
                                  Continues the group.

            Nodes:
                  --node=ID       The node.

            Common options:
              -h, --help          Show the help.

            The end.
            """, line.getUsageMessage());
    }

    @Test
    void standaloneScriptsStartWithExamplesAndFitIn80Columns() throws Exception {
        List<TestCluster.Script> scripts = List.of(
                CreateTopic::run,
                FindController::run,
                KillNode::run,
                PerfTest::run,
                ResilientProducer::run,
                WatchIsr::run);
        StringBuilder sources = new StringBuilder();
        for (String name :
                List.of("CreateTopic", "FindController", "KillNode", "PerfTest", "ResilientProducer", "WatchIsr")) {
            sources.append(Files.readString(Repository.ROOT.resolve("scripts/" + name + ".java")));
        }
        String source = sources.toString();

        for (TestCluster.Script script : scripts) {
            String help = TestCluster.run(script, "--help").exits(Cli.OK).out();

            assertTrue(help.startsWith("Examples:\n  ./jbang "), help);
            assertTrue(help.contains("\nCommon options:\n") && help.contains(" $KAFKA_BOOTSTRAP"), help);
            // A line must not break inside a name such as min.insync.replicas.
            Matcher splitName = Pattern.compile("\\S*\\w[.:,=/]\\n +[\\w.]+").matcher(help);
            assertEquals(
                    List.of(),
                    splitName
                            .results()
                            .map(MatchResult::group)
                            .filter(text -> source.contains(text.replaceAll("\\s", "")))
                            .toList());
            assertTrue(help.lines().allMatch(line -> line.length() <= 80), help);
        }
    }

    @Test
    void theListsOfKillNodeAreAligned() {
        String help = TestCluster.run(KillNode::run, "--help").out().replace("\n" + " ".repeat(27), "\n");

        assertTrue(help.contains("\ncontroller  the active controller\nrandom      a random"), help);
        assertTrue(help.contains("\nstop        Shut the node down cleanly, and wait\n            until it has"), help);
    }
}
