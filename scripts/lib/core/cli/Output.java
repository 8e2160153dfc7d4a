//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1

package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;
import static scripts.lib.core.util.ExitCodes.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.file.*;
import java.time.*;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import scripts.lib.core.connection.Failures;

/** Writes results to stdout, messages to stderr, and events to the places that the options name. */
@Command(mixinStandardHelpOptions = true, version = "kraft-lab " + Output.VERSION, abbreviateSynopsis = true)
public class Output {
    public static final String VERSION = "0.10.0";

    static final int PIPE = 0010000;
    static final int SOCKET = 0140000;
    private static final int FILE_TYPE_MASK = 0170000;
    private static final DateTimeFormatter TIMESTAMP =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

    /**
     * No terminal is too narrow for a line of this length, so such a line doesn't have to wait for a measurement.
     */
    private static final int ALWAYS_FITTING_COLUMNS = 39;

    @HelpLayout.Group(HelpLayout.COMMON_GROUP)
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

    /** The streams and the events are masked with these, so a message needn't mask what it quotes. */
    public Secrets secrets = new Secrets();

    public PrintWriter out;
    public PrintWriter err;

    /** Writes the events. A command that must not wait for a slow disk gives this job to another thread. */
    public Executor writer = Runnable::run;

    /** Makes the commands that a message suggests work for this user, and reach the same cluster. */
    public UnaryOperator<String> adaptAdvice = Invocation::adaptCommands;

    // A command may replace out and err with writers that draw a progress bar.
    PrintWriter originalOut;
    PrintWriter originalErr;
    private volatile int errorColumns;

    private final EventFile eventFile = new EventFile();

    /** This is created for the first event, and then keeps what it has learned about each type of record. */
    private JSON jackson;

    /** With --json, stdout carries events, which {@link #publish} has masked without breaking their structure. */
    void useStreams(PrintWriter stdout, PrintWriter stderr) {
        out = new MaskedStream(stdout, text -> json ? text : secrets.hideInData(text));
        err = new MaskedStream(stderr, text -> secrets.hideInOwnText(text));
        originalOut = stdout;
        originalErr = stderr;
    }

    /** Prints a line of the result, unless the user asked for JSON. */
    public void print(String line) {
        if (!json) {
            out.println(printable(line));
        }
    }

    /** Prints prose as a part of the result. On a terminal, it is wrapped between words. */
    public void printSentence(String sentence) {
        if (!json) {
            out.println(wrapForStdout(printable(secrets.hideInData(sentence))));
        }
    }

    String wrapForStdout(String text) {
        return text.length() <= ALWAYS_FITTING_COLUMNS ? text : TerminalWidth.wrap(text, TerminalWidth.of(originalOut));
    }

    public void printRow(String format, Object... cells) {
        print(String.format(Locale.ROOT, format, cells).stripTrailing());
    }

    /** Prints progress, a warning or an error. On a terminal, it is wrapped between words. */
    public void say(String format, Object... values) {
        String message = values.length == 0 ? format : String.format(Locale.ROOT, format, values);

        // Wrapping could separate a secret from the name that marks it, so the stream would mask it too late.
        String text = printable(secrets.hideInOwnText(adaptAdvice.apply(message)));
        err.println(text.length() <= ALWAYS_FITTING_COLUMNS ? text : TerminalWidth.wrap(text, errorWidth()));
    }

    /** The width is measured only once, because that starts a process and a client's callback may be waiting. */
    private int errorWidth() {
        if (errorColumns == 0) {
            errorColumns = TerminalWidth.of(originalErr);
        }
        return errorColumns;
    }

    /** Writes an event, whose fields come from a record or a map. Null values are left out. */
    public synchronized void emit(String type, Object fields) {
        if (json || events != null) {
            Instant time = Instant.now();
            writer.execute(() -> write(time, type, fields));
        }
    }

    private void write(Instant time, String type, Object fields) {
        try {
            if (jackson == null) {
                jackson = JSON.std.with(JSON.Feature.WRITE_RECORD_FIELDS_IN_DECLARATION_ORDER);
            }

            String start = "{\"ts\":\"" + timestamp(time) + "\",\"source\":\"" + spec.name() + "\",\"type\":\"" + type;
            publish(printable(start + "\"," + jackson.asString(fields).substring("{".length())));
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
        String masked = secrets.hideInJson(event);
        if (json) {
            out.println(masked);
        }
        if (events != null) {
            eventFile.append(events, masked);
        }
    }

    void closeEvents() {
        try {
            eventFile.release();
        } catch (IOException e) {
            throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
        }
    }

    public static String timestamp(Instant time) {
        return TIMESTAMP.format(time);
    }

    /** Escapes text from a cluster or a file, so that it can't start a new line or control the terminal. */
    public static String printable(Object value) {
        return ControlCharacters.escape(String.valueOf(value));
    }

    /** Returns the Unix file type of stdout, such as {@link #PIPE}, if the system reports it. */
    static OptionalInt stdoutType() {
        try {
            return OptionalInt.of((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE_MASK);
        } catch (IOException | UnsupportedOperationException e) {
            return OptionalInt.empty();
        }
    }

    /** Returns the fields of an event or a JSON line, in the given order. */
    public static Map<String, Object> ordered(Object... namesAndValues) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return fields;
    }
}
