///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/ResilientConsumer.sources.java
// Compression is native code, of which newer JVMs warn.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//DESCRIPTION Consumes a topic through failures and logs each record that it processes

package scripts;

import java.io.*;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.*;
import picocli.CommandLine.*;
import scripts.lib.clients.group.GroupSettings;
import scripts.lib.clients.group.ProcessingGroup;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.ReleasablePipe;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.options.clients.GroupOptions;

/**
 * Processes records with the members of a consumer group while the cluster fails and recovers: the counterpart of
 * resilient-producer. Each mode is an application as it is really written; its ledger says what was processed and
 * committed, for check-processing.
 *
 * <pre>resilient-consumer --ledger consumers.jsonl --duration 2m &amp;
 * kill-node coordinator:resilient-consumer; wait; check-processing consumers.jsonl</pre>
 */
@Command(
        name = "resilient-consumer",
        header = {
            "./jbang resilient-consumer --ledger consumers.jsonl --until-caught-up",
            "./jbang resilient-consumer --mode exactly-once --output-topic results"
        },
        description = "Runs a consumer group that keeps processing a topic while nodes fail. The command prints the"
                + " group's progress and reports each rebalance. At the end, it reports the longest stall in"
                + " processing. To find records that were skipped or processed twice, save a ledger with --ledger and"
                + " pass it to check-processing.")
public class ResilientConsumer implements Callable<Integer> {
    @Mixin
    GroupOptions options = new GroupOptions();

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        ReleasablePipe.install();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        ResilientConsumer script = new ResilientConsumer();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        GroupSettings settings = options.toSettings();
        Map<String, String> overrides = ClientHints.parse(settings.commandProperties);
        common.options.connectWith(overrides);

        Properties file = common.fileProperties();
        file.keySet().removeAll(overrides.keySet());
        if (!common.isTyped("--group")) {
            GroupSettings.requireNoGroupIn(file);
        }
        settings.follow(file, common::isTyped);
        settings.protocol.requireHonored(file);
        return new ProcessingGroup(settings, common, common).run();
    }
}
