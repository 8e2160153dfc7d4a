//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import static java.util.stream.Collectors.*;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.util.*;
import java.util.regex.Pattern;
import picocli.CommandLine;

/**
 * Lays out {@code --help} in 80 columns: the examples, the description, the usage and the groups of options. The
 * examples are the {@code header} of the {@code @Command}. Picocli's own layout would split names such as
 * min.insync.replicas at their dots.
 */
public class HelpLayout implements CommandLine.IHelpSectionRenderer {
    /**
     * Starts a group of options. It continues until the next group in the same class. Equal titles are merged. An
     * {@code @ArgGroup} would also print a heading, but it forgets the group's earlier options if the user repeats one.
     */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Group {
        String value();
    }

    static final String COMMON_GROUP = "Common options";

    private static final String DEFAULT_GROUP = "Options";
    private static final int WIDTH = 80;
    private static final int DESCRIPTION_COLUMN = 26;
    private static final String USAGE_PREFIX = "Usage: ";
    private static final String CONTINUATION = " \\";

    /** Matches the indentation of a paragraph, and its first cell if it is a table row. */
    private static final String HANGING_INDENT = " *(\\S+( \\S+)? {2,}(?=\\S))?";

    /** Matches as much of a command as possible, up to an option that is outside quotes and comments. */
    private static final String BEFORE_LAST_OPTION = " *\\S(?:[^'\"#]|'[^']*'|\"[^\"]*\")*(?= -)";

    void install(CommandLine line) {
        line.setHelpSectionKeys(List.of("all")).setHelpSectionMap(Map.of("all", this));
    }

    @Override
    public String render(CommandLine.Help help) {
        CommandLine.Model.CommandSpec command = help.commandSpec();
        CommandLine.Model.UsageMessageSpec texts = command.usageMessage();

        StringBuilder page = new StringBuilder();
        if (texts.header().length > 0) {
            page.append("Examples:\n");
            expand(String.join("\n", texts.header())).lines().forEach(line -> page.append(fold("  " + line)));
            page.append('\n');
        }

        page.append(wrap(0, texts.description())).append('\n').append(usage(help));
        rowsByGroup(command).forEach((title, rows) -> page.append('\n' + title + ":\n" + rows));
        if (texts.footer().length > 0) {
            page.append('\n').append(wrap(0, texts.footer()));
        }
        return page.toString().replace("\n", System.lineSeparator());
    }

    /** An example can outgrow the line when it is adapted to the catalog. Its last options then move down. */
    private static String fold(String example) {
        if (example.length() <= WIDTH) {
            return example.stripTrailing() + "\n";
        }

        var start = Pattern.compile(BEFORE_LAST_OPTION).matcher(example).region(0, WIDTH);
        if (!start.lookingAt()) {
            return example + "\n";
        }
        return start.group() + CONTINUATION + "\n" + fold("     " + example.substring(start.end()));
    }

    /** Adds the required options to picocli's abbreviated synopsis. */
    private String usage(CommandLine.Help help) {
        if (help.commandSpec().usageMessage().customSynopsis().length > 0) {
            return USAGE_PREFIX
                    + Invocation.adaptCommands(help.customSynopsis()).replace(System.lineSeparator(), "\n");
        }

        String required = help.commandSpec().options().stream()
                .filter(option -> option.required())
                .map(option -> label(option) + " ")
                .collect(joining());
        String synopsis = help.abbreviatedSynopsis().strip().replace("[OPTIONS]", required + "[OPTION...]");
        return USAGE_PREFIX + wrap(USAGE_PREFIX.length(), synopsis).stripLeading();
    }

    private Map<String, String> rowsByGroup(CommandLine.Model.CommandSpec command) {
        Map<String, String> rows = new LinkedHashMap<>();
        for (var parameter : command.positionalParameters()) {
            if (!parameter.hidden()) {
                rows.merge("Arguments", row(parameter.paramLabel(), parameter.description()), String::concat);
            }
        }

        Map<Class<?>, String> titles = new HashMap<>();
        for (var option : command.options()) {
            String title = titleOf(option, titles);
            if (!option.hidden()) {
                rows.merge(title, row(label(option), option.description()), String::concat);
            }
        }

        // The common options come last, wherever the command declares them.
        Optional.ofNullable(rows.remove(COMMON_GROUP)).ifPresent(common -> rows.put(COMMON_GROUP, common));
        return rows;
    }

    /** Call this in the order of the options, with a map that remembers the current group of each class. */
    private static String titleOf(CommandLine.Model.OptionSpec option, Map<Class<?>, String> titles) {
        String fallback = option.usageHelp() || option.versionHelp() ? COMMON_GROUP : DEFAULT_GROUP;
        if (!(option.userObject() instanceof Member member && member instanceof AnnotatedElement element)) {
            return fallback;
        }

        if (element.isAnnotationPresent(Group.class)) {
            titles.put(
                    member.getDeclaringClass(),
                    element.getAnnotation(Group.class).value());
        }
        return titles.getOrDefault(member.getDeclaringClass(), fallback);
    }

    private static String label(CommandLine.Model.OptionSpec option) {
        String names = String.join(", ", option.names());
        if (option.arity().max() == 0) {
            return names;
        }
        return option.arity().min() == 0 ? names + "[=" + option.paramLabel() + "]" : names + " " + option.paramLabel();
    }

    /** The description starts on the next line if the label is too long. */
    private String row(String label, String[] description) {
        String start = "  " + label;
        String text = wrap(DESCRIPTION_COLUMN, description);
        boolean fits = start.length() + 2 <= DESCRIPTION_COLUMN && text.length() > DESCRIPTION_COLUMN;
        return fits ? start + text.substring(start.length()) : start + "\n" + text;
    }

    private String wrap(int indent, String... paragraphs) {
        StringBuilder text = new StringBuilder();
        for (String paragraph : expand(String.join("\n", paragraphs)).split("\n", -1)) {
            String line = (" ".repeat(indent) + paragraph).stripTrailing();
            var hanging = Pattern.compile(HANGING_INDENT).matcher(line);
            boolean isTooLong = line.length() > WIDTH && hanging.lookingAt();
            text.append(isTooLong ? TerminalWidth.wrapFrom(line, hanging.end(), hanging.end(), WIDTH) : line);
            text.append('\n');
        }
        return text.toString();
    }

    /** The texts in picocli's annotations are format strings. */
    String expand(String text) {
        return Invocation.adaptCommands(text.replace("%n", "\n").replace("%%", "%"));
    }
}
