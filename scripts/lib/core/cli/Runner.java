package scripts.lib.core.cli;

import static scripts.lib.core.util.ExitCodes.*;

import java.io.*;
import java.lang.management.ManagementFactory;
import java.net.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import java.util.regex.*;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.util.Daemons;

/** Runs a command, and turns its failures and Ctrl-C into a message and an exit code. */
public final class Runner {
    public static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

    private static final int MAX_SUGGESTIONS = 3;

    public final CommandLine commandLine;
    private final Output output;
    private final ConnectionOptions connection;
    private Supplier<Duration> cleanupTimeout = () -> CLEANUP_TIMEOUT;
    private List<String> expanded = List.of();

    public ArgumentExpander expander = new ArgumentExpander();

    /** Finds the secrets in the arguments. A command that runs the user's programs needs a more thorough finder. */
    public BiConsumer<List<String>, List<CommandLine.Model.ArgSpec>> secretFinder;

    public Runner(Object command, Output output, ConnectionOptions connection) {
        this.output = output;
        this.connection = connection;

        // No option needs picocli's converters for these types, which it would load by reflection.
        System.setProperty("picocli.converters.excludes", "java\\.sql\\..*");
        commandLine = new CommandLine(command)
                .registerConverter(Duration.class, InputParser::parseDuration)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                .setExecutionStrategy(this::execute)
                .setParameterExceptionHandler(this::explainUsage)
                .setExecutionExceptionHandler((e, line, parsed) -> explain(e));
        new HelpLayout(Invocation::adaptCommands).install(commandLine);

        // Picocli's warning about an unbalanced quote repeats the argument, and bypasses the masking.
        CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF);
        connection.secrets = output.secrets;
        secretFinder = new KafkaSecrets(output.secrets)::addTyped;
        output.adaptAdvice = message ->
                Invocation.adaptCommands(message, name -> connection.optionsFor(name, commandLine.getParseResult()));
    }

    /** Kafka's clients register with JMX, which is slow to start. This starts it while the arguments are parsed. */
    public static void startJmxEarly() {
        Daemons.start("jmx", ManagementFactory::getPlatformMBeanServer);
    }

    /** Like the default for the advice, but keeps --runtime and --data-dir too. */
    public String adaptAdviceWithRuntime(String message) {
        return Invocation.adaptCommands(
                message, name -> connection.optionsWithRuntimeFor(name, commandLine.getParseResult()));
    }

    /** Sets how long Ctrl-C waits for the command. The limit may depend on options that aren't parsed yet. */
    public void limitCleanupTo(Supplier<Duration> timeout) {
        cleanupTimeout = timeout;
    }

    /** Ctrl-C interrupts the command, so that it can clean up before the JVM exits with 130. */
    public int run(PrintWriter out, PrintWriter err, String... args) {
        output.useStreams(out, err);
        commandLine.setOut(output.out).setErr(output.err);

        Thread worker = Thread.currentThread();
        CompletableFuture<Void> finished = new CompletableFuture<>();
        Thread onCtrlC = new Thread(() -> {
            worker.interrupt();
            long timeoutMs = cleanupTimeout.get().toMillis();
            finished.completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS).join();
        });

        // A command may run others, but only the outermost one has loaded all classes.
        String cache = System.clearProperty("kraft-lab.cache");
        boolean isTypical = false;
        Runtime.getRuntime().addShutdownHook(onCtrlC);
        try {
            List<String> typed = InputParser.unprotect(args);
            expanded = commandLine.isExpandAtFiles() ? expander.expand(typed) : typed;
            int code = commandLine.setExpandAtFiles(false).execute(expanded.toArray(String[]::new));
            output.closeEvents();
            boolean isHelp = commandLine.isUsageHelpRequested() || commandLine.isVersionHelpRequested();
            isTypical = !isHelp && code != USAGE && code != UNREACHABLE;
            if (isLost(out) && code == OK) {
                throw new Exit(FAILED, "The output couldn't be written. Check whether the disk is full.");
            }
            // After Ctrl-C, another nonzero code would race with the JVM's own exit code.
            return code == OK || onCtrlC.getState() == Thread.State.NEW ? code : INTERRUPTED;
        } catch (Exit e) {
            return explain(e);
        } catch (OutOfMemoryError e) {
            String advice = "Increase the heap size, for example with JAVA_TOOL_OPTIONS=-Xmx8g.";
            return explain(new Exit(FAILED, "The command ran out of memory. " + advice));
        } finally {
            err.flush();
            if (cache != null) {
                StartCache.update(cache, isTypical);
            }
            if (onCtrlC.getState() == Thread.State.NEW) {
                Runtime.getRuntime().removeShutdownHook(onCtrlC);
            }
            finished.complete(null);
        }
    }

    private int execute(CommandLine.ParseResult parsed) {
        String logLevel = output.verbose ? "info" : "off";
        System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", logLevel);
        collectSecrets(parsed);

        PrintStream log = System.err;
        if (output.verbose) {
            System.setErr(MaskedStream.forLogging(log, output.secrets::hide));
        }
        try {
            return new CommandLine.RunLast().execute(parsed);
        } finally {
            if (output.verbose) {
                System.setErr(log);
            }
        }
    }

    void collectSecrets(CommandLine.ParseResult parsed) {
        new KafkaSecrets(output.secrets).addSetting(connection.bootstrapServer);
        secretFinder.accept(
                parsed.originalArgs(), parsed.matchedArgs().stream().distinct().toList());
    }

    /** A failed write to a pipe or a socket only means that its reader has finished. */
    private static boolean isLost(PrintWriter out) {
        out.flush();
        return out.checkError()
                && Output.stdoutType().stream().anyMatch(type -> type != Output.PIPE && type != Output.SOCKET);
    }

    /** Any of picocli's errors could quote the value of an unknown option, which may contain a password. */
    private int explainUsage(CommandLine.ParameterException e, String[] arguments) {
        secretFinder.accept(List.of(arguments), List.of());
        List<String> unknown = new ArrayList<>(commandLine.getUnmatchedArguments());
        unknown.removeIf(word -> !word.matches("(?s)\\p{Pd}+\\p{L}.*"));

        // A value can look like another option.
        for (int i = arguments.length - 1; i > 0; i--) {
            if (unknown.contains(arguments[i - 1]) && !arguments[i - 1].contains("=")) {
                unknown.subList(1, unknown.size()).remove(arguments[i]);
            }
        }

        List<String> similar = similarOptions(new CommandLine.UnmatchedArgumentException(commandLine, unknown));
        unknown.replaceAll(InputParser::optionName);
        Exception safe = unknown.isEmpty() ? e : new CommandLine.UnmatchedArgumentException(commandLine, unknown);
        String message = output.secrets.hide(withTypedChoices(safe.getMessage())) + " (see --help)";
        message += similar.isEmpty() ? "" : ". Did you mean " + String.join(" or ", similar) + "?";
        return explain(new Exit(USAGE, message));
    }

    /** Picocli suggests every option with the same first two letters. This keeps those that match for longest. */
    private List<String> similarOptions(CommandLine.UnmatchedArgumentException e) {
        List<String> names = new ArrayList<>(e.getSuggestions());
        names.removeIf(name -> commandLine.getCommandSpec().findOption(name).hidden());
        ToIntFunction<String> sharedLength = name -> {
            String typed = e.getUnmatched().get(0).replaceFirst("^-+", "--");
            return typed.equals(name) ? Integer.MAX_VALUE : Arrays.mismatch(typed.toCharArray(), name.toCharArray());
        };

        int longest = names.stream().mapToInt(sharedLength).max().orElse(0);
        names.removeIf(name -> sharedLength.applyAsInt(name) < longest);
        return names.stream().limit(MAX_SUGGESTIONS).toList();
    }

    /** Picocli lists the Java names of an enum's constants, and also the names that users type if those differ. */
    private static String withTypedChoices(String message) {
        Matcher list = Pattern.compile("(?<=expected one of \\[)[^]]*").matcher(message);
        return list.replaceAll(choices -> {
            String withoutJavaNames = choices.group().replaceAll("\\b[A-Z_]+, (?=[a-z])", "");
            return Matcher.quoteReplacement(withoutJavaNames.toLowerCase(Locale.ROOT));
        });
    }

    private int explain(Exception problem) {
        if (output.verbose) {
            output.secrets
                    .hide(Utils.stackTrace(problem))
                    .lines()
                    .map(Output::printable)
                    .forEach(output.err::println);
        }

        Exit exit = Failures.toExit(problem, connection.clusterName());
        boolean isClosed = exit.code == UNREACHABLE && exit.getMessage().contains(Endpoint.CLOSED.text());
        String message = exit.code == USAGE ? withoutOptionValues(exit.getMessage()) : exit.getMessage();
        output.say("%s", message + (isClosed ? connection.adviceForClosedPorts() : ""));
        if (exit.code == UNREACHABLE
                && exit.getMessage().contains(connection.bootstrapServer)
                && connection.bootstrapServer.equals(System.getenv("KAFKA_BOOTSTRAP"))
                && !LabCluster.isAt(connection.bootstrapServer)
                && LabCluster.isRunning()) {
            output.say("That address comes from KAFKA_BOOTSTRAP. To use the local cluster, unset the variable.");
        }
        if (exit.code == UNREACHABLE && connection.bootstrapServer.matches("(kafka0\\d:\\d+[, ]*)+")) {
            suggestLabAddresses(connection.bootstrapServer);
        }
        return exit.code;
    }

    /** An option that lacks its value takes the next argument instead, even if that is an unknown option. */
    private String withoutOptionValues(String message) {
        for (String argument : expanded) {
            if (argument.matches("(?s)--\\p{L}[\\w.-]*=.+")) {
                message = message.replace("'" + argument + "'", "'" + InputParser.optionName(argument) + "'");
            }
        }
        return message;
    }

    /** Prints the user's command again, with addresses that work on this machine. */
    private void suggestLabAddresses(String dockerAddresses) {
        String host = dockerAddresses.substring(0, dockerAddresses.indexOf(':'));
        if (!new InetSocketAddress(host, 0).isUnresolved() || !LabCluster.isRunning()) {
            return;
        }

        List<String> typed = commandLine.getParseResult().originalArgs();
        List<String> corrected = new ArrayList<>(typed);
        corrected.replaceAll(argument -> argument.replace(dockerAddresses, LabCluster.addresses()));
        if (corrected.equals(typed)) {
            // The addresses came from a file or a variable. The option overrides both.
            corrected.addAll(0, List.of("--bootstrap-server", LabCluster.addresses()));
        }

        output.say("These host names work only inside Docker. To reach the lab's cluster, run:");
        output.say("  %s", Invocation.command(commandLine.getCommandName(), corrected));
    }
}
