//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36

package scripts.lib.core.cli;

import static java.nio.file.StandardOpenOption.*;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.file.*;
import java.time.*;
import java.time.format.DateTimeFormatterBuilder;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * What every script understands alike: exit codes, output, connection. The master of the block that the steps carry,
 * from which ./jbang format copies it.
 */
public class Cli {
    /** The exit code of a check that found an anomaly, which no step does. */
    public static final int ANOMALY = 13;

    /** Returns in words what went wrong. */
    public static String reason(Throwable e) {
        return Common.reason(e);
    }

    /** Returns the cluster that $KAFKA_BOOTSTRAP names, or "" without one or if it is the lab. */
    public static String clusterOfEnvironment(CommandLine.Model.CommandSpec spec) {
        String chosen = spec.findOption("-b").defaultValue();
        return Common.isLab(chosen) ? "" : chosen;
    }

    /** Returns the event that a record defines, with the current time. */
    public static Map<String, Object> newEvent(String source, Record event) {
        return newEvent(source, EventRecords.type(event), EventRecords.fields(event));
    }

    // ---- Common to the six steps: exit codes, options, output, the cluster. Edit in scripts/lib/core/cli. ----
    public static final int OK = 0, FAILED = 1, USAGE = 2, UNREACHABLE = 10, NO_CONTROLLER = 11, REFUSED = 12;
    public static final int INCOMPLETE = 14, MISSED = 15, ALL_FAILED = 16, INTERRUPTED = 130;

    public static final String VERSION = "0.2.0";

    /** Ends a script with an exit code and one sentence: what was wrong, and what to do. */
    public static class Exit extends RuntimeException implements CommandLine.IExitCodeGenerator {
        public final int code;

        public Exit(int code, String sentence) {
            super(sentence);
            this.code = code;
        }

        @Override
        public int getExitCode() {
            return code;
        }
    }

    /** The options of every script, what it prints, and how it reaches the cluster. */
    @Command(mixinStandardHelpOptions = true, sortOptions = false, version = "kraft-lab " + VERSION)
    public static class Common {
        public static final String LAB_NODES = "localhost:29192,localhost:29292,localhost:29392";
        /** What cluster up writes for clients. */
        static final Path LAB_CLIENT = Path.of(
                System.getenv().getOrDefault("KRAFT_LAB_HOME", System.getProperty("user.home") + "/.kraft-lab"),
                "cluster/client.properties");

        /** Matches the error for the host names of compose.yaml. Group 1 is the list of addresses. */
        private static final String UNKNOWN_DOCKER_HOSTS =
                "Cannot connect to Kafka at ((?:kafka0\\d:\\d+[, ]*)+?)(?: with .*)?: the host name is unknown\\.";

        private static final int LAB_PROBE_TIMEOUT_MS = 1_000;

        /** Matches a client property with a secret, which must not be copied into a log. Group 1 is its name. */
        private static final String SECRET_PROPERTY = "(?s)((?:password|secret|jaas\\.config|\\.key))=.*";

        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
        @Option(names = "--json", description = "Print the results as JSON, one object per line.")
        public boolean json;

        @Option(
                names = "--events",
                paramLabel = "FILE",
                description = "Append the command's events to this file in JSON Lines format.")
        public File events;

        @Option(
                names = {"-v", "--verbose"},
                description = "Show stack traces and the Kafka client's log messages.")
        public boolean verbose;

        @Option(
                names = {"-b", "--bootstrap-server"},
                paramLabel = "HOST:PORT,...",
                description = "The brokers to connect to (default: $$KAFKA_BOOTSTRAP if it is set, otherwise the "
                        + "lab's cluster).",
                defaultValue = "${KAFKA_BOOTSTRAP:-" + LAB_NODES + "}")
        public String bootstrapServer;

        @Option(
                names = "--command-config",
                paramLabel = "FILE",
                description = "Read client properties, such as TLS and SASL settings, from this file (default: "
                        + "$$KAFKA_COMMAND_CONFIG).",
                defaultValue = "${KAFKA_COMMAND_CONFIG:-" + Option.NULL_VALUE + "}")
        public Path commandConfig;

        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                description = "How long to wait before giving up (default: 30s). Specify a duration such as 500ms"
                        + " or 2m.")
        public Duration timeout = Duration.ofSeconds(30);

        @Spec(Spec.Target.MIXEE)
        public CommandLine.Model.CommandSpec spec;

        public PrintWriter out, err;
        public Consumer<Map<String, Object>> listener = event -> {};
        public Executor writer = Runnable::run; // of events: a thread of its own where a disk may be slow
        public Duration patience = Duration.ofSeconds(10); // of Ctrl-C with a script that cleans up
        // A script may replace out and err with writers that draw a progress bar.
        private PrintWriter originalOut, originalErr;
        private volatile int errorColumns;
        private boolean isClusterFixed;
        private boolean isAddressFromCaller;
        private final Set<String> said = ConcurrentHashMap.newKeySet();

        /** Runs a script. Ctrl-C interrupts it, so that it can clean up before the JVM exits with 130. */
        public int run(Callable<Integer> script, PrintWriter out, PrintWriter err, String... args) {
            Thread worker = Thread.currentThread();
            CompletableFuture<Void> end = new CompletableFuture<>();
            Thread hook = new Thread(() -> {
                worker.interrupt();
                end.completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            });
            Runtime.getRuntime().addShutdownHook(hook);
            try {
                int code = commandLine(script, out, err).execute(args);
                // ./jbang replaces the CDS archive of a run that ended before it used most classes.
                String archive = System.getProperty("kl_archive");
                if (archive != null && (code == USAGE || code == UNREACHABLE)) new File(archive + ".few").mkdir();
                out.flush(); // of a Printer, checkError() does not
                boolean isLost = out.checkError() && StandardStream.isStdoutOnDisk();
                String lost = "The output couldn't be written. Check whether the disk is full.";
                // After Ctrl-C, another nonzero code would race with the JVM's own exit code.
                if (code != OK && hook.getState() != Thread.State.NEW) {
                    return INTERRUPTED;
                }
                return isLost && code == OK ? explain(new Exit(FAILED, lost)) : code;
            } catch (OutOfMemoryError e) {
                String advice = "Increase the heap size, for example with JAVA_TOOL_OPTIONS=-Xmx8g.";
                return explain(new Exit(FAILED, "The command ran out of memory. " + advice));
            } finally {
                err.flush();
                if (hook.getState() == Thread.State.NEW) Runtime.getRuntime().removeShutdownHook(hook);
                end.complete(null);
            }
        }

        /**
         * Prepares a script to be called from Java, with the default value of each option. Set its fields afterwards.
         * Events go to the listener, stdout is discarded, and $KAFKA_COMMAND_CONFIG is ignored.
         */
        public void embed(Object script, PrintWriter err, Consumer<Map<String, Object>> listener) {
            CommandLine line = embeddedCommandLine(script, err, listener);
            // The caller sets the required options later, so their absence isn't an error.
            line.getCommandSpec().parser().collectErrors(true);
            line.parseArgs();
        }

        /** Like {@link #embed}, but takes the options from a command line. */
        public <T> T configure(T script, PrintWriter err, Consumer<Map<String, Object>> listener, List<String> args) {
            embeddedCommandLine(script, err, listener).parseArgs(args.toArray(String[]::new));
            return script;
        }

        private CommandLine embeddedCommandLine(
                Object script, PrintWriter err, Consumer<Map<String, Object>> listener) {
            this.listener = listener;
            return commandLine(script, new PrintWriter(Writer.nullWriter()), err)
                    .setDefaultValueProvider(o -> o == spec.findOption("--command-config") ? Option.NULL_VALUE : null);
        }

        /** Has the same effect as --bootstrap-server and --command-config. Pass null to leave one of them out. */
        public void connectTo(String bootstrapServer, Path commandConfig) {
            this.commandConfig = commandConfig;
            if (bootstrapServer != null) {
                this.bootstrapServer = bootstrapServer;
                isAddressFromCaller = true;
            }
        }

        /** Returns true if the user or the caller chose the brokers. That choice overrides files and variables. */
        public boolean hasExplicitAddress() {
            return isAddressFromCaller || spec.commandLine().getParseResult().hasMatchedOption("-b");
        }

        protected CommandLine commandLine(Object script, PrintWriter out, PrintWriter err) {
            System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "off");
            this.out = out;
            this.err = err;
            originalOut = out;
            originalErr = err;
            CommandLine line = new CommandLine(script).registerConverter(Duration.class, InputParser::parseDuration);
            Numbers.registerConverters(line);
            HelpLayout.install(line);
            return line.setOut(out)
                    .setErr(err)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setParameterExceptionHandler((e, a) -> explain(usageError(e.getMessage())))
                    .setExecutionExceptionHandler((e, cli, parsed) -> explain(e));
        }

        /** picocli lists an enum constant twice if its Java name differs from the name that users type. */
        private static Exit usageError(String message) {
            return new Exit(
                    USAGE, message.replaceAll("\\b[A-Z_]+, (?=[a-z-]+[,\\]].*insensitive)", "") + " (see --help)");
        }

        private int explain(Exception problem) {
            if (verbose) Utils.stackTrace(problem).lines().forEach(line -> err.println(printable(line)));
            Exit exit = exit(problem);
            say("%s", exit.getMessage());

            var dockerHosts = Pattern.compile(UNKNOWN_DOCKER_HOSTS).matcher("" + exit.getMessage());
            if (dockerHosts.matches() && isLabRunning()) {
                suggestLabAddresses(dockerHosts.group(1));
            }
            return exit.code;
        }

        /** Nodes in Docker have no node.json, so their ports are probed unless the user has chosen a home. */
        private static boolean isLabRunning() {
            if (hasRunningNode()) {
                return true;
            }
            return System.getenv("KRAFT_LAB_HOME") == null
                    && Endpoint.obstacles(nodes(LAB_NODES), LAB_PROBE_TIMEOUT_MS, Endpoint.ANY)
                            .containsKey("");
        }

        /** Prints the user's command again, with the addresses at which this machine reaches the lab's cluster. */
        private void suggestLabAddresses(String dockerAddresses) {
            String labAddresses = labAddresses();
            List<String> typed = spec.commandLine().getParseResult().originalArgs();
            List<String> corrected = new ArrayList<>(typed);
            corrected.replaceAll(argument -> argument.replace(dockerAddresses, labAddresses));
            if (corrected.equals(typed)) {
                // The addresses came from a file or a variable. The option overrides both.
                corrected.addAll(0, List.of("--bootstrap-server", labAddresses));
            }
            corrected.replaceAll(argument -> argument.replaceFirst(SECRET_PROPERTY, "$1=..."));

            say("These host names work only inside Docker. The lab's cluster is running on this");
            say("machine. To connect to it, run:");
            say("  %s", Invocation.command(spec.name(), corrected));
        }

        private static String labAddresses() {
            try {
                return InputParser.readProperties(LAB_CLIENT).getProperty("bootstrap.servers", LAB_NODES);
            } catch (IOException e) {
                // A cluster with the default ports doesn't need this file.
                return LAB_NODES;
            }
        }

        /** Returns how a script ends that an exception has ended. */
        public Exit exit(Throwable e) {
            if (e instanceof CommandLine.IExitCodeGenerator exit) return new Exit(exit.getExitCode(), e.getMessage());
            if (e instanceof InterruptedException) return new Exit(INTERRUPTED, "Interrupted.");
            if (e instanceof AuthenticationException) {
                return unreachable(reason(e));
            }
            if (e instanceof AuthorizationException) {
                return new Exit(FAILED, "The cluster denied the request: " + e.getMessage());
            }
            if (e instanceof org.apache.kafka.common.errors.TimeoutException) return unreachable(Endpoint.MUTE);
            if (e instanceof ConfigException) return refused(e);
            if (e.getCause() != null) return exit(e.getCause());
            String problem = e.getClass().getSimpleName() + ": " + e.getMessage();
            return new Exit(FAILED, problem + " (use -v to see the stack trace)");
        }

        /** Returns in words what went wrong. The first cause knows most, but of some only the class says it. */
        public static String reason(Throwable e) {
            if (e.getCause() != null) return reason(e.getCause());
            String why = e instanceof FileSystemException file ? file.getReason() : e.getMessage();
            if (why != null) return why;
            String kind = e.getClass().getSimpleName().replaceFirst("(Exception|Error)$", "");
            return kind.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
        }

        public static String notWritten(String file, IOException e) {
            return "Cannot write " + file + ": " + reason(e) + ". Choose another file.";
        }

        /** Prints a sentence to stdout, unless --json is set. On a terminal, it is wrapped between words. */
        public void print(String sentence) {
            if (!json) {
                out.println(TerminalWidth.wrap(sentence, TerminalWidth.of(originalOut)));
            }
        }

        /** Prints a line of progress or a warning to stderr. */
        public void say(String format, Object... args) {
            String message = args.length == 0 ? format : String.format(Locale.ROOT, format, args);
            err.println(TerminalWidth.wrap(Invocation.adapt(printable(message)), errorWidth()));
        }

        /** The width is measured only once, because that starts a process and a client's callback may be waiting. */
        int errorWidth() {
            if (errorColumns == 0) {
                errorColumns = TerminalWidth.of(originalErr);
            }
            return errorColumns;
        }

        void sayOnce(String warning) {
            if (said.add(warning)) say("%s", warning);
        }

        public void emit(String type, Object... pairs) {
            Map<String, Object> fields = new LinkedHashMap<>();
            for (int i = 0; i < pairs.length; i += 2) fields.put((String) pairs[i], pairs[i + 1]);
            emit(type, fields);
        }

        /** Emits an event that is defined by a record. See {@link EventRecords}. */
        public void emit(Record event) {
            emit(EventRecords.type(event), EventRecords.fields(event));
        }

        /** Writes an event to --events, to the listener, and with --json to stdout. */
        public synchronized void emit(String type, Map<String, ?> fields) {
            Map<String, Object> event = newEvent(spec.name(), type, fields);
            writer.execute(() -> write(event));
        }

        private void write(Map<String, Object> event) {
            listener.accept(event);
            try {
                if (json || events != null) {
                    publish(jsonLine(event));
                }
            } catch (IOException e) {
                throw new Exit(FAILED, notWritten("--events " + events, e));
            }
        }

        /** Prints the JSON line of an event if --json is set, and appends it to the --events file if there is one. */
        public void publish(String line) throws IOException {
            if (json) {
                out.println(line);
            }
            if (events != null) {
                Files.writeString(events.toPath(), line + "\n", CREATE, APPEND);
            }
        }

        /** Returns an Admin of the addresses that answer, else of those that may: it stays with a paused broker. */
        public Admin admin(Object... pairs) {
            Properties properties = client(pairs);
            properties.put("bootstrap.servers", usable(properties, Endpoint.MUTE));
            int ms = new AdminClientConfig(properties).getInt("request.timeout.ms"); // may be above --timeout
            properties.put("request.timeout.ms", "" + Math.min(ms, timeout.toMillis()));
            properties.putIfAbsent("default.api.timeout.ms", "" + timeout.toMillis());
            return create(Admin::create, properties);
        }

        /**
         * Makes all clients connect to this cluster. Otherwise, the default ports would lead to the cluster in
         * the user's home, which may have other ports.
         *
         * @param settings the file with the client properties, or null
         */
        public void useOnly(String addresses, Path settings) {
            bootstrapServer = addresses;
            commandConfig = settings;
            isClusterFixed = true;
        }

        /** Returns client properties: --command-config (else what cluster up wrote), --bootstrap-server, the pairs. */
        public Properties client(Object... pairs) {
            if (verbose) System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "info");
            boolean isTyped = hasExplicitAddress();
            if (bootstrapServer.isEmpty() && !isTyped) bootstrapServer = LAB_NODES; // KAFKA_BOOTSTRAP= ./jbang ...
            if (("" + commandConfig).isEmpty()) commandConfig = null;
            boolean isLab = bootstrapServer.equals(LAB_NODES);
            if (commandConfig == null && isLab && !isClusterFixed && Files.exists(LAB_CLIENT)) {
                commandConfig = LAB_CLIENT;
            }
            if (isLab && !isTyped && !isClusterFixed && isHomeDown()) {
                sayOnce("The cluster in KRAFT_LAB_HOME isn't running, so the default ports may belong to another"
                        + " cluster. Run './jbang cluster status' to find out.");
            }
            Properties properties = new Properties();
            try { // AbstractConfig replaces ${env:NAME} and the like
                properties.putAll(new AbstractConfig(new ConfigDef(), InputParser.readProperties(commandConfig), false)
                        .originals());
            } catch (IOException | IllegalArgumentException e) {
                throw new Exit(USAGE, "Cannot read " + commandConfig + ": " + reason(e) + ".");
            }
            if (!isTyped) bootstrapServer = properties.getProperty("bootstrap.servers", bootstrapServer);
            bootstrapServer = bootstrapServer.replaceAll("\\h", " "); // a web page has other blanks as well
            properties.put("bootstrap.servers", bootstrapServer);
            for (int i = 0; i < pairs.length; i += 2) properties.put("" + pairs[i], "" + pairs[i + 1]);
            return properties;
        }

        /** Returns the clients' security.protocol. */
        public String protocol() {
            return client().getProperty("security.protocol", "PLAINTEXT");
        }

        /** Returns whether somebody has chosen a home of which no node runs: another one may have its ports. */
        private static boolean isHomeDown() {
            return System.getenv("KRAFT_LAB_HOME") != null && !hasRunningNode();
        }

        private static boolean hasRunningNode() {
            File[] nodes = LAB_CLIENT.getParent().toFile().listFiles();
            return nodes != null && Arrays.stream(nodes).anyMatch(Common::runs);
        }

        private static boolean runs(File node) {
            try {
                Object pid = JSON.std.mapFrom(new File(node, "node.json")).get("pid");
                return ProcessHandle.of(((Number) pid).longValue()).isPresent();
            } catch (IOException | RuntimeException e) {
                return false; // it is no node, or has never run
            }
        }

        /** Returns the bootstrap addresses without an obstacle, else those with a tolerated one, or ends with 10. */
        public String usable(Properties properties, String... tolerated) {
            String protocol = properties.getProperty("security.protocol", "PLAINTEXT");
            Map<String, String> found = Endpoint.obstacles(nodes(bootstrapServer), 1_500, protocol);
            if (found.containsKey("")) return found.get("");
            for (String obstacle : tolerated) if (found.containsKey(obstacle)) return found.get(obstacle);
            throw unreachable(String.join(". At another address, ", found.keySet()));
        }

        public Exit unreachable(String why) {
            String settings = commandConfig == null ? "" : " with the settings in " + commandConfig;
            String problem = why.replace("NotAfter:", "the certificate expired on");
            String target = bootstrapServer + settings;
            return new Exit(UNREACHABLE, "Cannot connect to Kafka at " + target + ": " + problem + ".");
        }

        /** Parses HOST:PORT,... into nodes with the ids -1, -2, ... */
        public static List<Node> nodes(String addresses) {
            List<Node> nodes = new ArrayList<>();
            for (String address : addresses.strip().split("\\s*,\\s*")) {
                Integer port = Utils.getPort(address);
                String wrong = "'" + address + "' is not a broker address. Use HOST:PORT, as in localhost:9092.";
                if (port == null || port > 65_535) throw new Exit(USAGE, wrong);
                nodes.add(new Node(-1 - nodes.size(), Utils.getHost(address), port));
            }
            return nodes;
        }

        /** Makes a client, or ends with 2 and what it has against its properties. */
        public static <T> T create(Function<Properties, T> constructor, Properties properties) {
            try {
                return constructor.apply(properties);
            } catch (KafkaException e) {
                boolean isSasl = properties.getProperty("security.protocol", "").startsWith("SASL");
                if (!isSasl || properties.containsKey("sasl.jaas.config")) throw refused(e);
                throw new Exit(USAGE, "SASL requires sasl.jaas.config. Add it to the --command-config file.");
            }
        }

        private static Exit refused(Throwable e) {
            if (e.getCause() != null) return refused(e.getCause());
            String why = e.getClass().getSimpleName() + ": " + e.getMessage();
            return new Exit(USAGE, "The Kafka client rejected its properties: " + why + ".");
        }

        /** Names the cluster that is about to be changed, unless it was typed: a variable may be forgotten. */
        public void nameCluster(Properties client) {
            String at = client.getProperty("bootstrap.servers");
            if (!hasExplicitAddress() && !isLab(at)) {
                sayOnce("Using the cluster at " + at + ".");
            }
        }

        /** Whether addresses are those of the lab's own nodes. */
        static boolean isLab(String addresses) {
            String node = "(localhost|127\\.0\\.0\\.1|\\[::1]|\\Q" + System.getenv("LAB_HOST") + "\\E):29\\d92";
            return addresses.matches(node + "(\\s*,\\s*" + node + ")*");
        }
    }

    /** Returns a text from a cluster, record or file with everything escaped that could forge a line or a colour. */
    public static String printable(Object value) {
        var control = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]").matcher("" + value);
        IntFunction<String> escape = half -> String.format(Locale.ROOT, "\\\\u%04x", half);
        return control.replaceAll(c -> c.group().chars().mapToObj(escape).collect(joining()));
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

    public static String timestamp() {
        return new DateTimeFormatterBuilder().appendInstant(6).toFormatter().format(Instant.now());
    }
    // ---- End of what is common. ----
}
