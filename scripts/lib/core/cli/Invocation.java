package scripts.lib.core.cli;

import java.io.*;
import java.io.File;
import java.util.*;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.*;
import java.util.regex.Matcher;

/**
 * Words advice so that the user can type it. Messages use the launcher, as in {@code ./jbang cluster up}.
 * A user of JBang's catalog has no launcher, and types {@code jbang cluster@kraft-lab up} instead.
 * A user of the release JAR types {@code java -jar kraft-lab.jar cluster up}.
 */
public final class Invocation {
    /** If the user started the release JAR, this system property holds the path that they typed. */
    public static final String JAR_PROPERTY = "kraft-lab.jar";

    private static final String LAUNCHER = "./jbang";

    /** Matches the launcher and a command name, but not a longer path or a file name. Group 1 is the command. */
    private static final String LAUNCHER_COMMAND = "(?<![\\w./-])\\./jbang ([a-z][a-z0-9-]*)(?![\\w@/-]|\\.\\w)";

    private static final String NEEDS_NO_QUOTES = "[A-Za-z0-9_./:,@=+-]+";

    private Invocation() {}

    /** Adapts the commands in a message for the screen. Don't use it for JSON or for stored text. */
    public static String adapt(String message) {
        String javaCommand = System.getProperty("sun.java.command", "");
        if (!message.contains(LAUNCHER)) {
            return message;
        }

        String jar = System.getProperty(JAR_PROPERTY);
        if (jar != null && !javaCommand.contains(LAUNCHER)) {
            return forJar(message, jar);
        }
        return isFromCatalog(System.getenv(), javaCommand) ? forCatalog(message) : message;
    }

    /** Returns the launcher's command line for a script, with the arguments quoted for a shell. */
    public static String command(String name, List<String> arguments) {
        StringJoiner command = new StringJoiner(" ").add(LAUNCHER).add(name);
        for (String argument : arguments) {
            command.add(quote(argument));
        }
        return command.toString();
    }

    /** Quotes an argument for this system's shell, if necessary. */
    public static String quote(String argument) {
        return quote(argument, File.separatorChar == '\\');
    }

    /** The Command Prompt of Windows understands only double quotes. */
    static String quote(String argument, boolean isWindows) {
        if (argument.matches(NEEDS_NO_QUOTES)) {
            return argument;
        }
        return isWindows ? '"' + argument.replace("\"", "\\\"") + '"' : "'" + argument.replace("'", "'\\''") + "'";
    }

    /**
     * JBang's start scripts set JBANG_RUNTIME_SHELL, and only the launcher sets KRAFT_LAB_LAUNCHER.
     *
     * @param javaCommand the main class of this JVM, followed by its arguments
     */
    static boolean isFromCatalog(Map<String, String> environment, String javaCommand) {
        boolean isPlainJBang =
                environment.containsKey("JBANG_RUNTIME_SHELL") && !environment.containsKey("KRAFT_LAB_LAUNCHER");
        // A user who mentions the launcher in an argument has one, and messages must quote that argument unchanged.
        return isPlainJBang && javaCommand.startsWith("scripts.") && !javaCommand.contains(LAUNCHER);
    }

    static String forCatalog(String message) {
        return message.replaceAll(LAUNCHER_COMMAND, "jbang $1@kraft-lab");
    }

    static String forJar(String message, String jar) {
        String start = "java -jar " + quote(jar);
        return message.replaceAll(LAUNCHER_COMMAND, Matcher.quoteReplacement(start) + " $1");
    }
}
