package scripts.lib.core.cli;

import java.io.*;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Words advice so that it works from the user's directory. Messages are written for the root of a clone, as in
 * {@code ./jbang cluster up}. Elsewhere, the user types the launcher's path. With JBang's catalog, they type
 * {@code jbang cluster@kraft-lab up}, and with the release JAR {@code java -jar kraft-lab.jar cluster up}.
 */
public final class Invocation {
    /** If the user started the release JAR, this system property holds the path that they typed. */
    public static final String JAR_PROPERTY = "kraft-lab.jar";

    private static final String LAUNCHER = "./jbang";

    /** Matches the launcher and a command name, but not a longer path or a file name. Group 1 is the command. */
    private static final String LAUNCHER_COMMAND = "(?<![\\w./-])\\./jbang ([a-z][a-z0-9-]*)(?![\\w@/-]|\\.\\w)";

    /** Matches the files of the repository that messages refer to. */
    private static final Pattern OWN_FILE = Pattern.compile("(?<![\\w./-])(docs/(guides|reference|results)/[a-z-]+\\.md"
            + "|examples/lab(-ru)?\\.ipynb|compose/compose\\.yaml)");

    private static final String NEEDS_NO_QUOTES = "[A-Za-z0-9_./:,@=+-]+";

    private Invocation() {}

    /** Adapts the commands and paths in a message for the screen. Don't use it for JSON or for stored text. */
    public static String adapt(String message) {
        // Messages must quote the user's own arguments unchanged.
        String javaCommand = System.getProperty("sun.java.command", "");
        String adapted = javaCommand.contains(LAUNCHER) ? message : adaptCommands(message);
        return OWN_FILE.matcher(adapted)
                .replaceAll(file ->
                        javaCommand.contains(file.group()) ? "$0" : Matcher.quoteReplacement(locate(file.group())));
    }

    /** Adapts the result of {@link #command}, but none of its arguments. */
    public static String adaptCommand(String command) {
        int end = (command + " ").indexOf(' ', LAUNCHER.length() + 1);
        return end < 0 ? command : adaptCommands(command.substring(0, end)) + command.substring(end);
    }

    private static String adaptCommands(String message) {
        String jar = System.getProperty(JAR_PROPERTY);
        if (jar != null) {
            return startWith("java -jar " + quote(jar), message);
        }
        if (isFromCatalog(System.getenv(), System.getProperty("sun.java.command", ""))) {
            return forCatalog(message);
        }
        return findLauncher()
                .filter(launcher -> !isInClone())
                .map(launcher -> startWith(quote(launcher.toString()), message))
                .orElse(message);
    }

    private static String locate(String file) {
        if (isInClone()) {
            return file;
        }

        Optional<Path> launcher = findLauncher();
        if (launcher.isPresent()) {
            return quote(launcher.get().resolveSibling(file).toString());
        }
        return file.startsWith("compose/") ? "KRAFT_LAB_CLONE/" + file : file + " in kraft-lab's repository";
    }

    private static Optional<Path> findLauncher() {
        return Optional.ofNullable(System.getenv("KRAFT_LAB_LAUNCHER"))
                .map(Path::of)
                .filter(Path::isAbsolute);
    }

    private static boolean isInClone() {
        return Files.exists(Path.of("scripts/launcher/commands.sh"));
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
        return isPlainJBang && javaCommand.startsWith("scripts.");
    }

    static String forCatalog(String message) {
        return message.replaceAll(LAUNCHER_COMMAND, "jbang $1@kraft-lab");
    }

    static String startWith(String start, String message) {
        return message.replaceAll(LAUNCHER_COMMAND, Matcher.quoteReplacement(start) + " $1");
    }
}
