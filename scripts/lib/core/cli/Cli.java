package scripts.lib.core.cli;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.util.ExitCodes;

/** Gives the library's commands the parts that they share with the standalone scripts. */
public class Cli extends ExitCodes {
    /**
     * The output and the connection of a library command. In addition to what a standalone script has, it
     * passes events to a listener and lets a caller choose the cluster.
     */
    public static class Common extends Output {
        private static final Consumer<Map<String, Object>> NO_LISTENER = event -> {};

        public static final String LAB_NODES = LabCluster.DEFAULT_ADDRESSES;

        private static final String DEFAULT_REQUEST_TIMEOUT_MS = "30000";

        /** A pipe, such as one from a shell's process substitution, can be read only once. */
        private static final Map<Path, Properties> PIPE_CONTENTS = new ConcurrentHashMap<>();

        @Mixin
        public ConnectionOptions options = new CallerConnection();

        public Consumer<Map<String, Object>> listener = NO_LISTENER;

        /** How long Ctrl-C waits for the command to clean up. */
        public Duration patience = Runner.CLEANUP_TIMEOUT;

        public CapturedLogs logs = new CapturedLogs(this);

        private boolean isAddressFromCaller;
        private final Set<String> said = ConcurrentHashMap.newKeySet();

        private final class CallerConnection extends ConnectionOptions {
            @Override
            public boolean hasExplicitAddress() {
                return isAddressFromCaller || isTyped("-b");
            }

            @Override
            Properties readCommandConfig() {
                if (Files.isRegularFile(commandConfig)) {
                    return super.readCommandConfig();
                }
                Properties content = PIPE_CONTENTS.computeIfAbsent(commandConfig, pipe -> super.readCommandConfig());
                return (Properties) content.clone();
            }
        }

        public int run(Callable<Integer> script, PrintWriter out, PrintWriter err, String... args) {
            return runner(script, out, err).run(out, err, args);
        }

        /**
         * Parses a command line without running the command. Events go to the listener, stdout is discarded, and
         * $KAFKA_COMMAND_CONFIG is ignored.
         */
        public <T> T configure(T script, PrintWriter err, Consumer<Map<String, Object>> listener, List<String> args) {
            System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "off");
            this.listener = listener;
            Runner runner = runner(script, new PrintWriter(Writer.nullWriter()), err);
            CommandLine.ParseResult parsed = runner.commandLine
                    .setDefaultValueProvider(o -> o == spec.findOption("--command-config") ? Option.NULL_VALUE : null)
                    .parseArgs(args.toArray(String[]::new));
            runner.collectSecrets(parsed);
            return script;
        }

        protected Runner runner(Object script, PrintWriter out, PrintWriter err) {
            useStreams(out, err);

            Runner runner = new Runner(script, this, options);
            runner.limitCleanupTo(() -> patience);
            Numbers.registerConverters(runner.commandLine);
            new LibraryHelp().install(runner.commandLine);
            adaptAdvice = message -> Invocation.adaptFiles(runner.adaptAdviceWithRuntime(message));

            CommandLine.Model.CommandSpec command = runner.commandLine.getCommandSpec();
            if (command.positionalParameters().stream().anyMatch(ProgramSecrets::isProgram)) {
                runner.expander = ArgumentExpander.upToProgram();
            }
            if (command.args().stream().anyMatch(ProgramSecrets::isProgram)) {
                runner.secretFinder = new ProgramSecrets(secrets)::collectTyped;
            }

            return runner;
        }

        /**
         * Derives the connection of one of this command's steps. It has the same cluster, client properties,
         * timeout and secrets. The step has no stdout, and its events go only to the listener.
         *
         * @param source the command that the step's events name
         */
        public Common forStep(String source, PrintWriter stepErr, Consumer<Map<String, Object>> stepListener) {
            Common step = new Common();
            step.spec = CommandLine.Model.CommandSpec.create().name(source);
            step.useStreams(new PrintWriter(Writer.nullWriter()), stepErr);
            step.listener = stepListener;
            step.secrets = secrets;
            step.logs = logs;
            step.adaptAdvice = adaptAdvice;

            step.options.bootstrapServer = options.bootstrapServer;
            step.options.commandConfig = options.commandConfig;
            step.options.timeout = options.timeout;
            step.options.secrets = secrets;
            step.isAddressFromCaller = options.hasExplicitAddress();
            step.options.hasDefaults = options.hasDefaults;
            return step;
        }

        /** Raises a shorter timeout of this connection, and returns the connection. */
        public Common withTimeoutOfAtLeast(Duration minimum) {
            options.timeout = Collections.max(List.of(options.timeout, minimum));
            return this;
        }

        /** Returns true if the option is on the command line. A step has no command line of its own. */
        public boolean isTyped(String option) {
            return spec != null
                    && spec.commandLine() != null
                    && spec.commandLine().getParseResult().hasMatchedOption(option);
        }

        /** Has the same effect as --bootstrap-server. */
        public void connectTo(String bootstrapServer) {
            options.bootstrapServer = bootstrapServer;
            isAddressFromCaller = true;
        }

        /**
         * Makes all clients connect to this cluster. Otherwise, the default ports would lead to the cluster in
         * the user's home, which may have other ports.
         *
         * @param settings the file with the client properties, or null
         */
        public void useOnly(String addresses, Path settings) {
            connectTo(addresses);
            options.commandConfig = settings;
            options.hasDefaults = true;
        }

        /** Returns the exit code and the message for an exception. */
        public Exit exit(Throwable e) {
            return Failures.toExit(e, options.clusterName());
        }

        /** Prints a sentence to stdout, unless --json is set. On a terminal, it is wrapped between words. */
        @Override
        public void print(String sentence) {
            if (!json) {
                out.println(wrapForStdout(secrets.hideInOwnText(sentence)));
            }
        }

        /** A released command line must keep working, so an option that can't mislead is only reported. */
        public void warnAboutUnused(String setting, String reason) {
            say("Warning: %s has no effect, because %s.", setting, reason);
        }

        public void sayOnce(String warning) {
            if (said.add(warning)) {
                say(warning);
            }
        }

        public void emit(String type, Object... pairs) {
            emit(type, ordered(pairs));
        }

        /** Emits an event whose type follows from the record's name. See {@link EventRecords}. */
        public void emit(Record event) {
            emit(EventRecords.type(event), event);
        }

        @Override
        public synchronized void emit(String type, Object fields) {
            // The witness emits an event for each batch, so an event that has no reader must cost nothing.
            if (json || events != null || !listener.equals(NO_LISTENER)) {
                Map<String, Object> event = newEvent(spec.name(), type, EventRecords.fields(fields));
                writer.execute(() -> write(event));
            }
        }

        /** Emits an event on behalf of another command, whose engine this command has called. */
        public synchronized void emitAs(String source, Record fields) {
            Map<String, Object> event = newEvent(source, fields);
            writer.execute(() -> write(event));
        }

        private void write(Map<String, Object> event) {
            listener.accept(event);
            try {
                if (json || events != null) {
                    publish(jsonLine(event));
                }
            } catch (IOException e) {
                throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
            }
        }

        /** Reads the settings again, because an experiment may have started its cluster since the last call. */
        public Clients clients() {
            return options.resolve(this::sayOnce);
        }

        public Admin admin() {
            return ConnectedAdmin.open(adminClients()).admin();
        }

        /** Returns a client that can outlive the failure of all brokers. */
        public Admin lastingAdmin() {
            return ConnectedAdmin.openLasting(adminClients()).admin();
        }

        /** An experiment may pause the client's broker later, so a request moves on after Kafka's usual timeout. */
        private Clients adminClients() {
            Clients clients = clients();
            clients.properties().putIfAbsent("request.timeout.ms", DEFAULT_REQUEST_TIMEOUT_MS);
            return clients;
        }

        /** Ends the command with the reason unless a broker responds. */
        public void requireReachable() {
            Contact.withBroker(clients()).close();
        }

        public Properties client(Object... pairs) {
            return clients().propertiesWith(ordered(pairs));
        }

        public String protocol() {
            return clients().protocol();
        }

        public Exit unreachable(String problem) {
            return Failures.unreachable(options.clusterName(), problem);
        }

        /** Names the cluster that is about to be changed, unless the user typed its address. */
        public void nameCluster(Properties client) {
            options.clientsFor(client);
            options.announceCluster(this::sayOnce);
        }
    }

    /** Ends the command with a usage error unless the condition holds. */
    public static void require(boolean condition, String usageError) {
        if (!condition) {
            throw new Exit(USAGE, usageError);
        }
    }

    public static Throwable rootCause(Throwable e) {
        return Failures.rootCause(e);
    }

    public static String reason(Throwable e) {
        return Failures.reason(e);
    }

    public static String printable(Object value) {
        return Output.printable(value);
    }

    public static String timestamp() {
        return Output.timestamp(Instant.now());
    }

    /** Returns the secrets of a library command, for one of its other mixins. */
    public static Secrets secretsOf(CommandLine.Model.CommandSpec command) {
        return command.mixins().values().stream()
                .map(CommandLine.Model.CommandSpec::userObject)
                .filter(Common.class::isInstance)
                .map(common -> ((Common) common).secrets)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the event that a record defines, with the current time. */
    public static Map<String, Object> newEvent(String source, Record event) {
        return newEvent(source, EventRecords.type(event), EventRecords.fields(event));
    }

    /** Returns an event with the current time. The source is the name of the command that observed it. */
    public static Map<String, Object> newEvent(String source, String type, Map<String, ?> fields) {
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("ts", timestamp());
        event.put("source", source);
        event.put("type", type);
        event.putAll(fields);
        return event;
    }

    public static String jsonLine(Map<String, Object> event) throws IOException {
        return printable(JSON.std.asString(event));
    }
}
