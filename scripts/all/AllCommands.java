//JAVA 25+
//SOURCES ../*.java Alias.java ReleaseCatalog.java

package scripts.all;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.TerminalWidth;

/**
 * The entry point of the release JAR, which runs any command: {@code java -jar kraft-lab.jar COMMAND [OPTION...]}.
 */
public final class AllCommands {
    private static final List<String> HELP_WORDS = List.of("help", "--help", "-h");

    private static final int HELP_COLUMNS = 80;

    private AllCommands() {}

    public static void main(String... args) throws Throwable {
        System.setProperty(Invocation.JAR_PROPERTY, System.getProperty("java.class.path"));
        List<Alias> aliases = Alias.readAll();

        boolean asksForHelp = args.length == 0 || HELP_WORDS.contains(args[0]);
        if (asksForHelp && args.length < 2) {
            listCommands(aliases);
            return;
        }

        // All commands print the same version.
        if (args[0].equals("--version") || args[0].equals("-V")) {
            run(aliases.get(0), Stream.of("--version"));
            return;
        }

        String[] words = asksForHelp ? new String[] {args[1], "--help"} : args;
        Optional<Alias> alias =
                aliases.stream().filter(each -> each.name().equals(words[0])).findFirst();
        if (alias.isEmpty()) {
            System.err.println("Unknown command '" + nameIn(words[0]) + "'. "
                    + Invocation.adapt("Run './jbang help' to list them."));
            System.exit(Cli.USAGE);
        }

        run(alias.orElseThrow(), Arrays.stream(words).skip(1));
    }

    /** Leaves out the value of a misplaced option or setting, and the credentials of an address. */
    private static String nameIn(String argument) {
        return InputParser.optionName(argument).replaceFirst("(?s)[=:].*", "");
    }

    private static void listCommands(List<Alias> aliases) {
        System.out.println("Usage: java -jar " + Invocation.quote(System.getProperty(Invocation.JAR_PROPERTY))
                + " COMMAND [OPTION...]");

        String group = "";
        for (Alias alias : aliases) {
            if (!alias.group().equals(group)) {
                group = alias.group();
                System.out.printf(Locale.ROOT, "%n%s%n", group);
            }
            String row = String.format(Locale.ROOT, "  %-18s  %s", alias.name(), alias.description());
            System.out.println(TerminalWidth.wrap(row, HELP_COLUMNS));
        }
    }

    private static void run(Alias alias, Stream<String> userArguments) throws Throwable {
        String[] arguments =
                Stream.concat(alias.arguments().stream(), userArguments).toArray(String[]::new);

        // An entry script's class needn't be public.
        Class<?> script = Class.forName(alias.mainClass());
        MethodHandles.privateLookupIn(script, MethodHandles.lookup())
                .findStatic(script, "main", MethodType.methodType(void.class, String[].class))
                .invokeExact(arguments);
    }
}
