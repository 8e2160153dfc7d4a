package scripts.crashtest.app.live;

import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsResult;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import picocli.CommandLine;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.input.schema.RecordCodec;
import scripts.crashtest.options.CrashTestOptions;
import scripts.crashtest.output.OutputRecorder;
import scripts.crashtest.run.Families;
import scripts.lib.clients.witness.Client;
import scripts.lib.clients.witness.ResponseHandler;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.faults.wire.WireFaults;
import support.TestCluster;

/** The parts of a session that work without a cluster. A test supplies the application's requests and its log. */
final class OfflineSession {
    /** These loopback addresses stand in for other machines. */
    static final List<String> FAR_HOSTS = List.of("127.0.0.2", "0:0:0:0:0:0:0:1");

    final AppSetup setup;
    final AppTraffic traffic = new AppTraffic();
    final TopicRequests topics = new TopicRequests(adminWithoutTopics());
    final List<Call> calls = new ArrayList<>();
    final AppServices services;
    final AppInstance instance;
    final OutputRecorder output;
    final ServerPolicy policy;
    final ConnectionGuard guard;
    private final Cli.Common connection = Connection.of("crash-test", TestCluster.quiet(), event -> {});
    private final AppDirectories directories;
    private final HistoryFile history;

    private static final class Command {
        @CommandLine.Mixin
        CrashTestOptions options = new CrashTestOptions();
    }

    OfflineSession(Path directory, String... options) throws Exception {
        this(directory, List.of("true"), options);
    }

    OfflineSession(Path directory, List<String> program, String... options) throws Exception {
        connection.options.bootstrapServer = "127.0.0.1:1"; // No test connects to this address.
        List<String> words = new ArrayList<>(List.of(options));
        words.add("--");
        words.addAll(program);
        new ProgramSecrets(connection.secrets).collect(words, Map.of());
        setup = parse(program, options).toSetup(Timeouts.DEFAULT, false, connection);
        directories = new AppDirectories(directory, directory.resolve("cluster"));
        history = new HistoryFile(directory, Families.CODEC, new Secrets());
        services = new AppServices(setup, connection, directories);
        var rules = new OutputRecorder.Rules(RecordCodec.NONE, setup.header(), setup.ignoredFields(), setup.secrets());
        output = new OutputRecorder(setup.ids(), rules, history);

        WireFaults faults = new WireFaults(connection);
        AppOffsets offsets = new AppOffsets(null, traffic, setup.plan().topicNames());
        KafkaGate gate = new KafkaGate(this::forward, faults);
        InstanceTraffic observer = new InstanceTraffic(
                1, new TrafficContext(setup, traffic, topics, faults, offsets, output, history, gate));
        Upstream upstream = new Upstream(Endpoint.parse(connection.options.bootstrapServer), connection.client());
        WitnessProxy proxy = new WitnessProxy(setup.launcher().access(), 0, upstream, observer, faults);
        AppEnvironment environment = new AppEnvironment(setup.launcher().command);
        List<AppInstance> instances = new CopyOnWriteArrayList<>();
        policy = newPolicy(host -> !FAR_HOSTS.contains(host.getHostAddress()));
        guard = new ConnectionGuard(setup, policy, instances, services.companions);
        var context = new AppInstance.Context(
                setup, directories, environment, services, () -> false, guard, null, history::accept);
        instance = new AppInstance(1, context, observer, proxy);
        instances.add(instance);
    }

    private static CrashTestOptions parse(List<String> program, String... arguments) throws Exception {
        Command command = new Command();
        String[] options = TestCluster.with(arguments, "--input", "in", "--output", "out", "--");
        new CommandLine(command).parseArgs(TestCluster.with(options, program.toArray(String[]::new)));
        command.options.validate();
        return command.options;
    }

    /** The constructor of the result isn't public. */
    private static Admin adminWithoutTopics() throws ReflectiveOperationException {
        var constructor = ListTopicsResult.class.getDeclaredConstructor(KafkaFuture.class);
        constructor.setAccessible(true);
        ListTopicsResult none = constructor.newInstance(KafkaFuture.completedFuture(Map.of()));
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (admin, method, arguments) -> none);
    }

    private Treatment forward(Call call) {
        calls.add(call);
        return Treatment.Plain.FORWARD;
    }

    /** Shows a request to the instance's observer. Its oldest version has topic names instead of IDs. */
    ResponseHandler request(ApiMessage request) {
        short version = request.lowestSupportedVersion();
        return instance.traffic.dispatch(
                new Client("app", "test"),
                ApiKeys.forId(request.apiKey()),
                version,
                MessageUtil.toByteBufferAccessor(request, version));
    }

    void fetch(String topic, long offset) {
        var partition = new FetchRequestData.FetchPartition().setFetchOffset(offset);
        var fetched = new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(partition));
        request(new FetchRequestData().setTopics(List.of(fetched)));
    }

    SinkCommand newSink() {
        return new SinkCommand(services, newPolicy(OwnNetworks::contain), output);
    }

    ServerPolicy newPolicy(Predicate<InetAddress> isOnThisMachine) {
        return new ServerPolicy(setup, connection.options.bootstrapServer, isOnThisMachine);
    }

    void close() throws Exception {
        instance.close();
        services.close();
        connection.logs.close();
        history.close();
    }
}
