package scripts.lib.clients.witness;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.connection.Endpoint;
import support.TestCluster;

/** Runs a witness proxy in front of a {@link WireBroker}. */
public final class WireFixture implements AutoCloseable {
    public final WireBroker broker = new WireBroker();
    final List<Map<String, Object>> events = new CopyOnWriteArrayList<>();
    public final WitnessProxy proxy;
    private final WitnessLedger ledger;
    /** The contents of the ledger, which are available after {@link #close}. */
    String ledgerText;

    private final Path ledgerFile = Files.createTempFile("wire-", ".jsonl");

    public WireFixture() throws Exception {
        List<String> arguments = List.of("-b", "localhost:" + broker.port());
        Cli.Common common = Connection.of("witness", TestCluster.quiet(), events::add, arguments);
        ledger = new WitnessLedger(ledgerFile, common, common);

        Upstream upstream = new Upstream(Endpoint.parse(common.options.bootstrapServer), common.client());
        proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), upstream, ledger);
    }

    public WireClient client(String id) throws IOException {
        return new WireClient(id, proxy.port());
    }

    @Override
    public void close() throws Exception {
        proxy.close();
        broker.close();
        ledger.close();

        ledgerText = Files.readString(ledgerFile);
        Files.delete(ledgerFile);
    }
}
