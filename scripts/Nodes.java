///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS info.picocli:picocli:4.7.7
//SOURCES sources/Nodes.sources.java
//DESCRIPTION Lists the nodes of the cluster and their state

package scripts;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import scripts.lib.cluster.embedded.HiddenFaults;
import scripts.lib.cluster.embedded.LinkEvents;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.cluster.runtime.NodeControl;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.events.NodeEvent;
import scripts.lib.steps.killnode.AccessOptions;
import scripts.lib.steps.killnode.NodeRuntime;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.killnode.Target;

/**
 * Lists the nodes as what runs them sees them, whatever the cluster's metadata says: what kill-node would break.
 *
 * <pre>nodes
 * nodes --runtime docker --json</pre>
 */
@Command(
        name = "nodes",
        header = {"./jbang nodes", "./jbang nodes --runtime docker --json"},
        description = "Lists each node with its address, roles and state. For a local cluster, the state comes from"
                + " the node's process or container, so it is accurate even if Kafka's metadata is out of date.")
public class Nodes implements Callable<Integer> {
    @Mixin
    Cli.Common common = new Cli.Common();

    @Mixin
    AccessOptions accessOptions = new AccessOptions();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Nodes script = new Nodes();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        accessOptions.warnAboutUnused(common::say);
        NodeRuntime runtime = new NodeControl(accessOptions.access().withOtherContainers(), common).runtime();
        if (runtime.kind() != RuntimeKind.EXTERNAL) common.say("Runtime: " + runtime.name());
        boolean isHidden = runtime.kind() == RuntimeKind.EMBEDDED
                && HiddenFaults.areHidden(accessOptions.access().dataDir());
        if (isHidden) common.say(HiddenFaults.NOTICE);
        List<List<String>> rows = new ArrayList<>(List.of(List.of("ID", "NODE", "ADDRESS", "ROLES", "STATE")));
        for (Target node : runtime.nodes()) {
            String state = isHidden ? "unknown" : node.state().toString();
            common.emit(NodeEvent.ofRuntime(
                    node.id(), node.name(), state, node.host(), node.port(), node.roles(), runtime.name()));
            String address = node.port() < 0 ? "unknown" : Utils.formatAddress(node.host(), node.port());
            String roles = node.roles().isEmpty() ? "unknown" : node.roles();
            List<String> row = List.of("" + node.id(), node.name(), address, roles, state);
            rows.add(row.stream().map(Cli::printable).toList());
        }
        if (!common.json) common.out.print(TextTable.of(rows, 5));
        if (runtime.kind() == RuntimeKind.EMBEDDED && !isHidden) {
            LinkRules.read(accessOptions.access().dataDir()).ifPresent(rules -> LinkEvents.report(rules, common));
        }
        return 0;
    }
}
