//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7

package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;
import static java.util.stream.Collectors.*;
import static scripts.lib.core.cli.ExitCodes.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.file.*;
import java.time.*;
import java.time.format.DateTimeFormatterBuilder;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import java.util.regex.*;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Writes results to stdout, messages to stderr, and events to the places that the options name. */
@Command(
        mixinStandardHelpOptions = true,
        version = "kraft-lab " + Output.VERSION,
        sortOptions = false,
        abbreviateSynopsis = true,
        headerHeading = "Examples:%n",
        synopsisHeading = "%nUsage: ",
        parameterListHeading = "%nArguments:%n",
        optionListHeading = "%nOptions:%n")
public class Output {
    public static final String VERSION = "0.3.0";
    public static final PrintWriter STDOUT = new PrintWriter(System.out, true, UTF_8);
    public static final PrintWriter STDERR = new PrintWriter(System.err, true, UTF_8);

    static final int PIPE = 0010000;
    static final int SOCKET = 0140000;
    private static final int FILE_TYPE_MASK = 0170000;
    private static final Pattern CONTROL_CHARACTER = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");
    private static final String EVENT_FORMAT = "{\"ts\":\"%s\",\"source\":\"%s\",\"type\":\"%s\",%s";

    @Option(names = "--json", description = "Print the results as JSON, one object per line.")
    public boolean json;

    @Option(names = "--events", paramLabel = "FILE", description = "Append the events to this JSON Lines file.")
    public File events;

    @Option(
            names = {"-v", "--verbose"},
            description = "Show stack traces and the Kafka client's log messages.")
    public boolean verbose;

    @CommandLine.Spec(CommandLine.Spec.Target.MIXEE)
    public CommandLine.Model.CommandSpec spec;

    public PrintWriter out;
    public PrintWriter err;

    /** Writes the events. A command that must not wait for a slow disk gives this job to another thread. */
    public Executor writer = Runnable::run;

    /** Prints a line of the result, unless the user asked for JSON. */
    public void print(String line) {
        if (!json) {
            out.println(printable(line));
        }
    }

    public void printRow(String format, Object... cells) {
        print(String.format(Locale.ROOT, format, cells).stripTrailing());
    }

    /** Prints progress, a warning or an error. */
    public void say(String format, Object... values) {
        String message = values.length == 0 ? format : String.format(Locale.ROOT, format, values);
        err.println(Invocation.adaptCommands(printable(message)));
    }

    /** Writes an event, whose fields come from a record or a map. Null values are left out. */
    public synchronized void emit(String type, Object fields) {
        if (json || events != null) {
            String time = timestamp(Instant.now());
            writer.execute(() -> write(time, type, fields));
        }
    }

    private void write(String time, String type, Object fields) {
        try {
            JSON jackson = JSON.std.with(JSON.Feature.WRITE_RECORD_FIELDS_IN_DECLARATION_ORDER);
            String rest = jackson.asString(fields).substring("{".length());
            publish(printable(String.format(Locale.ROOT, EVENT_FORMAT, time, spec.name(), type, rest)));
        } catch (IOException e) {
            throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
        }
    }

    /** Call this before a change that must not go unrecorded. */
    public void requireWritableEvents() {
        try {
            if (events != null) {
                Files.writeString(events.toPath(), "", CREATE, APPEND);
            }
        } catch (IOException e) {
            throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
        }
    }

    public void publish(String event) throws IOException {
        if (json) {
            out.println(event);
        }
        if (events != null) {
            Files.writeString(events.toPath(), event + "\n", CREATE, APPEND);
        }
    }

    public static String timestamp(Instant time) {
        return new DateTimeFormatterBuilder().appendInstant(6).toFormatter().format(time);
    }

    /** Escapes text from a cluster or a file, so that it can't start a new line or control the terminal. */
    public static String printable(Object value) {
        Matcher control = CONTROL_CHARACTER.matcher(String.valueOf(value));
        IntFunction<String> escape = unit -> String.format(Locale.ROOT, "\\\\u%04x", unit);
        return control.replaceAll(c -> c.group().chars().mapToObj(escape).collect(joining()));
    }

    /** Returns the Unix file type of stdout, such as {@link #PIPE}, if the system reports it. */
    static OptionalInt stdoutType() {
        try {
            return OptionalInt.of((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE_MASK);
        } catch (IOException | UnsupportedOperationException e) {
            return OptionalInt.empty();
        }
    }
}
