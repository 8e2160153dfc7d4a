package scripts.lib.clients.perf;

import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import scripts.PerfTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ClientHints;

/** Runs perf's engine repeatedly with the same records. It prints only warnings, and emits no events. */
public final class LoadSeries {
    private final PerfTest.LoadOptions options;
    private final Cli.Common common;

    /** The first run prepares the contents for all runs, because the payload file may be a pipe. */
    private PerfTest.Contents contents;

    public LoadSeries(PerfTest.LoadOptions options, Cli.Common common) {
        this.options = options;
        this.common = common;
    }

    /** One run. Its topic and its producer properties override the options. */
    public record Load(PerfTest.Pace pace, Optional<String> topic, Map<String, String> properties) {}

    public PerfTest.Result run(PerfTest.Connector connector, Load load, Consumer<PerfTest.Progress> observer)
            throws Exception {
        PerfTest.checkRateAndTimeout(load.pace.recordsPerSecond(), common.options.timeout);
        if (contents == null) {
            contents = options.toContents(Long.MAX_VALUE, common::sayOnce, line -> {});
        }
        var settings =
                new PerfTest.Settings(options.toWorkload(load.topic, contents), load.pace, PerfTest.Recording.DEFAULT);

        PerfTest.Clients clients = connect(load.properties);
        var listener = new PerfTest.Warnings(clients, common.options.commandConfig, common::say) {
            @Override
            public void onProgress(PerfTest.Progress progress) {
                observer.accept(progress);
            }
        };

        PerfTest.Result result = new PerfTest.LoadTest(connector, clients, settings, listener).measure();
        if (result.summary().interrupted()) {
            throw new InterruptedException();
        }
        return result;
    }

    private PerfTest.Clients connect(Map<String, String> overrides) {
        options.configFile().ifPresent(file -> common.options.commandConfig = file);
        Properties properties = common.client();
        options.addProducerProperties(properties);
        String sharedAddresses = properties.getProperty("bootstrap.servers");
        properties.putAll(overrides);
        ClientHints.checkSpelling(properties, warning -> common.sayOnce(warning));

        common.nameCluster(properties);
        String clusterName = common.options.clientsFor(properties).clusterName();
        // If this run overrides the addresses, the next run must not inherit them.
        common.options.bootstrapServer = sharedAddresses;
        return new PerfTest.Clients(properties, common.options.timeout, clusterName);
    }
}
