package scripts.lib.core.cli;

import java.io.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.function.*;
import java.util.regex.*;
import java.util.stream.Stream;

/** Rewrites a suggested command, such as {@code ./jbang cluster up}, for the way that the user started this one. */
public final class Invocation {
    /** If the user started the release JAR, this system property holds the path that they typed. */
    public static final String JAR_PROPERTY = "kraft-lab.jar";

    private static final String LAUNCHER = "./jbang";

    /** Matches the launcher and a command name, but not a longer path or a file name. Group 1 is the command. */
    private static final Pattern LAUNCHER_COMMAND =
            Pattern.compile("(?<![\\w./-])\\./jbang ([a-z][a-z0-9-]*)(?![\\w@/-]|\\.\\w)");

    private static final Pattern CHOICE_OF_CLUSTER = Pattern.compile(
            "( -b| --bootstrap-server|bootstrap\\.servers| --command-config| --data-dir| --runtime)[ =]\\S");

    /** Matches the files of the repository that messages refer to. */
    private static final Pattern OWN_FILE = Pattern.compile("(?<![\\w./-])(docs/(guides|reference|results)/[a-z-]+\\.md"
            + "|examples/lab(-ru)?\\.ipynb|compose/compose\\.yaml)");

    /** Zsh expands a word that starts with an equals sign. */
    private static final String NEEDS_NO_QUOTES = "(?!=)[A-Za-z0-9_./:,@=+-]+";

    private static final Map<String, String> STANDALONE_FILES = Map.of(
            "create-topic", "CreateTopic.java",
            "perf", "PerfTest.java",
            "find-controller", "FindController.java",
            "kill-node", "KillNode.java",
            "start-node", "KillNode.java --restore",
            "watch-isr", "WatchIsr.java",
            "resilient-producer", "ResilientProducer.java");

    /** Adapts the commands and paths in a message for the screen. Don't use it for JSON or for stored text. */
    public static String adapt(String message) {
        return adaptFiles(adaptCommands(message));
    }

    static String adaptFiles(String message) {
        return OWN_FILE.matcher(message)
                .replaceAll(file -> isTyped(file.group()) ? "$0" : Matcher.quoteReplacement(locate(file.group())));
    }

    static String adaptCommands(String message) {
        return adaptCommands(message, name -> List.of());
    }

    /** Each suggested command also gets the given options, unless it chooses its own cluster. */
    static String adaptCommands(String message, Function<String, List<String>> optionsOfCommand) {
        if (isTyped(LAUNCHER)) {
            return message;
        }

        return LAUNCHER_COMMAND.matcher(message).replaceAll(suggestion -> {
            String name = suggestion.group(1);
            StringJoiner command = new StringJoiner(" ").add(howToStart(name));
            if (!CHOICE_OF_CLUSTER.matcher(message).find(suggestion.end())) {
                optionsOfCommand.apply(name).forEach(option -> command.add(quote(option)));
            }
            return Matcher.quoteReplacement(command.toString());
        });
    }

    /** Adapts the result of {@link #command}, but none of its arguments. */
    public static String adaptCommand(String command) {
        Matcher start = LAUNCHER_COMMAND.matcher(command);
        return start.lookingAt() ? howToStart(start.group(1)) + command.substring(start.end()) : command;
    }

    /** A message may quote the user's own arguments, and those must stay as they are. */
    private static boolean isTyped(String text) {
        return System.getProperty("sun.java.command", "").contains(text);
    }

    /** JBang's start scripts set JBANG_RUNTIME_SHELL, and only the launcher sets KRAFT_LAB_LAUNCHER. */
    private static String howToStart(String name) {
        String launcher = System.getenv("KRAFT_LAB_LAUNCHER");
        if (System.getProperty(JAR_PROPERTY) != null) {
            return "java -jar " + quote(System.getProperty(JAR_PROPERTY)) + " " + name;
        } else if (launcher != null || System.getenv("JBANG_RUNTIME_SHELL") == null) {
            return (launcher == null || isInClone() ? LAUNCHER : quote(launcher)) + " " + name;
        } else if (isCatalogRegistered() && !isCopy(name)) {
            return "jbang " + name + "@kraft-lab";
        } else if (isInClone()) {
            return "jbang " + name;
        }
        String file = STANDALONE_FILES.get(name);
        return file == null ? "KRAFT_LAB_CLONE/jbang " + name : "jbang " + file;
    }

    /** JBang looks for catalogs in the working directory, in its parents, and in JBang's own directory. */
    private static boolean isCatalogRegistered() {
        String own = System.getenv().getOrDefault("JBANG_DIR", System.getProperty("user.home") + "/.jbang");
        Stream<Path> nearby = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent);
        return Stream.concat(nearby, Stream.of(Path.of(own))).anyMatch(directory -> {
            try {
                return Files.readString(directory.resolve("jbang-catalog.json")).contains("\"kraft-lab\"");
            } catch (IOException noCatalog) {
                return false;
            }
        });
    }

    /** Returns the path at which the user finds a file of the repository. */
    public static String locate(String file) {
        if (isInClone()) {
            return file;
        }

        Path launcher = Path.of(System.getenv().getOrDefault("KRAFT_LAB_LAUNCHER", ""));
        if (launcher.isAbsolute()) {
            return quote(launcher.resolveSibling(file).toString());
        }
        return file.startsWith("compose/") ? "KRAFT_LAB_CLONE/" + file : file + " in kraft-lab's repository";
    }

    /** Each alias of the six scripts sets the property, so a script without it was started by the name of its file. */
    private static boolean isCopy(String name) {
        String file = STANDALONE_FILES.getOrDefault(name, "?.java").split("\\.")[0];
        return System.getProperty("kraft-lab-name") == null && isTyped("scripts." + file);
    }

    private static boolean isInClone() {
        return Files.exists(Path.of("scripts/launcher/commands.sh"));
    }

    /** Returns the launcher's command line for a script, with the arguments quoted for a shell. */
    public static String command(String name, List<String> arguments) {
        StringJoiner command = new StringJoiner(" ").add(LAUNCHER).add(name);
        arguments.forEach(argument -> command.add(quote(argument)));
        return command.toString();
    }

    /** Quotes an argument for this system's shell, if necessary. */
    public static String quote(String argument) {
        return quote(argument, File.separatorChar == '\\');
    }

    /** A notebook runs its commands in Bash on every system. */
    public static String quoteForNotebook(String argument) {
        return quote(argument, false);
    }

    /** The Command Prompt of Windows understands only double quotes. */
    static String quote(String argument, boolean isWindows) {
        if (argument.matches(NEEDS_NO_QUOTES)) {
            return argument;
        }
        return isWindows ? '"' + argument.replace("\"", "\\\"") + '"' : "'" + argument.replace("'", "'\\''") + "'";
    }
}
