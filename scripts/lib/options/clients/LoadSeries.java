package scripts.lib.options.clients;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.connection.Clients;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.LoadListener;
import scripts.lib.steps.perftest.LoadOptions;
import scripts.lib.steps.perftest.LoadResult;
import scripts.lib.steps.perftest.LoadSettings;
import scripts.lib.steps.perftest.LoadTest;
import scripts.lib.steps.perftest.LoadWarnings;

/** Runs perf's engine repeatedly with the same records. It prints only warnings, and emits no events. */
public final class LoadSeries {
    private final LoadOptions options;
    private final Cli.Common common;

    /** The first run prepares the contents for all runs, because the payload file may be a pipe. */
    private LoadSettings.Contents contents;

    private Optional<Path> usersFile = Optional.empty();

    public LoadSeries(LoadOptions options, Cli.Common common) {
        this.options = options;
        this.common = common;
    }

    /** One run. Its topic and its producer properties override the options. */
    public record Load(LoadSettings.Pace pace, Optional<String> topic, Map<String, String> properties) {}

    public LoadResult run(Connector connector, Load load, Consumer<LoadListener.Progress> observer) throws Exception {
        LoadOptions.checkRateAndTimeout(load.pace.recordsPerSecond(), common.options.timeout);
        if (contents == null) {
            contents = options.toContents(line -> {});
            usersFile = options.configFile().or(() -> Optional.ofNullable(common.options.commandConfig));
        }
        var settings =
                new LoadSettings(options.toWorkload(load.topic, contents), load.pace, LoadSettings.Recording.DEFAULT);

        Clients clients = connect(load.properties);
        var listener = new LoadWarnings(clients, common.options.commandConfig, common::say) {
            @Override
            public void onProgress(LoadListener.Progress progress) {
                observer.accept(progress);
            }
        };

        LoadResult result = new LoadTest(connector, clients, settings, listener).measure();
        if (result.summary().interrupted()) {
            throw new InterruptedException();
        }
        return result;
    }

    private Clients connect(Map<String, String> overrides) {
        // A run that has its own addresses must not inherit the lab's credentials from an earlier one.
        common.options.commandConfig = usersFile.orElse(null);
        String sharedAddresses = common.options.bootstrapServer;
        Map<String, String> commandProperties = new HashMap<>(options.commandProperties());
        commandProperties.putAll(overrides);
        common.options.connectWith(commandProperties);

        Properties properties = common.client();
        options.addProducerProperties(properties);
        properties.putAll(overrides);
        ClientHints.checkSpelling(properties, warning -> common.sayOnce(warning));

        common.nameCluster(properties);
        Clients clients = common.options.clientsFor(properties);
        if (overrides.containsKey("bootstrap.servers")) {
            // The next run must not inherit this run's addresses.
            common.options.bootstrapServer = sharedAddresses;
        }
        return clients;
    }
}
