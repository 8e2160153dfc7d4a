package scripts.lib.core.cli;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.util.ExitCodes;

/** Gives the library's commands the parts that they share with the standalone scripts. */
public class Cli extends ExitCodes {
    /**
     * The output and the connection of a library command. In addition to what a standalone script has, it
     * passes events to a listener and lets a caller choose the cluster.
     */
    public static class Common extends Output implements Session {
        private static final Consumer<Map<String, Object>> NO_LISTENER = event -> {};

        public static final String LAB_NODES = LabCluster.DEFAULT_ADDRESSES;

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
            new HelpLayout(Invocation::adapt).install(runner.commandLine);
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

        @Override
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
            step.options.homeAddresses = options.homeAddresses;
            step.options.hasDefaults = options.hasDefaults;
            return step;
        }

        @Override
        public Common withTimeout(Duration timeout) {
            options.timeout = timeout;
            return this;
        }

        /** Returns true if the option is on the command line. A step has no command line of its own. */
        public boolean isTyped(String option) {
            return spec != null
                    && spec.commandLine() != null
                    && spec.commandLine().getParseResult().hasMatchedOption(option);
        }

        @Override
        public void connectTo(String bootstrapServer) {
            options.bootstrapServer = bootstrapServer;
            isAddressFromCaller = true;
        }

        @Override
        public void useOnly(String addresses, Path settings) {
            connectTo(addresses);
            options.commandConfig = settings;
            options.hasDefaults = true;
        }

        /** Prints a sentence to stdout, unless --json is set. On a terminal, it is wrapped between words. */
        @Override
        public void print(String sentence) {
            if (!json) {
                out.println(wrapForStdout(secrets.hideInOwnText(sentence)));
            }
        }

        /**
         * A scenario can be shared by several commands and clusters, so a setting that doesn't apply isn't an error.
         */
        public void warnAboutScenarioSetting(String setting, String reason) {
            say("Warning: the scenario's 'set %s' has no effect, because %s.", setting, reason);
        }

        @Override
        public void sayOnce(String warning) {
            if (said.add(warning)) {
                say(warning);
            }
        }

        @Override
        public void emit(String type, Object... pairs) {
            emit(type, ordered(pairs));
        }

        @Override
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

        @Override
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

        @Override
        public Clients clients() {
            return options.resolve();
        }

        /** Returns only the properties in the user's file. Unlike {@link #clients}, this doesn't choose a cluster. */
        public Properties fileProperties() {
            boolean hasFile = options.commandConfig != null && !options.commandConfig.equals(Path.of(""));
            return hasFile ? options.readCommandConfig() : new Properties();
        }

        @Override
        public Duration timeout() {
            return options.timeout;
        }

        @Override
        public String addresses() {
            return options.bootstrapServer;
        }

        @Override
        public Optional<Path> clientFile() {
            return Optional.ofNullable(options.commandConfig);
        }

        @Override
        public String clusterName() {
            return options.clusterName();
        }

        @Override
        public String commandName() {
            return spec.name();
        }

        @Override
        public Consumer<Map<String, Object>> listener() {
            return listener;
        }

        @Override
        public boolean hasChosenTimeout() {
            return isTyped("--timeout");
        }

        @Override
        public boolean hasChosenClientFile() {
            return isTyped("--command-config");
        }

        @Override
        public void useLocalCluster(String addresses, Path clientFile) {
            options.useLocalCluster(addresses, clientFile);
        }

        @Override
        public boolean isJson() {
            return json;
        }

        @Override
        public PrintWriter out() {
            return out;
        }

        @Override
        public PrintWriter err() {
            return err;
        }

        @Override
        public Secrets secrets() {
            return secrets;
        }

        @Override
        public CapturedLogs logs() {
            return logs;
        }

        @Override
        public void redirectResults(PrintWriter stream) {
            out = stream;
        }

        @Override
        public void redirectNotices(PrintWriter stream) {
            err = stream;
        }

        @Override
        public void writeEventsWith(Executor executor) {
            writer = executor;
        }

        @Override
        public void observeEvents(Consumer<Map<String, Object>> observer) {
            listener = observer.andThen(listener);
        }

        @Override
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

    /** Returns the usage error for an option that doesn't apply to the rest of the command line. */
    public static Exit unusedOption(String option, String reason) {
        return new Exit(USAGE, option + " has no effect, because " + reason + ". Remove it.");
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
