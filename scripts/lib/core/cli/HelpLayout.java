//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import java.lang.annotation.*;
import java.lang.reflect.*;
import java.util.*;
import picocli.CommandLine;

/**
 * Lays out {@code --help} in 80 columns: the examples, the description, the usage and the groups of options. The
 * examples are the {@code header} of the {@code @Command}. Unlike picocli, this class never splits a word.
 */
public final class HelpLayout implements CommandLine.IHelpSectionRenderer {
    /** Starts a group of options. It continues until the next group in the same class. Equal titles are merged. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Group {
        String value();
    }

    static final String COMMON_GROUP = "Common options";

    private static final String DEFAULT_GROUP = "Options";
    private static final int WIDTH = 80;
    private static final int DESCRIPTION_COLUMN = 26;

    static void install(CommandLine line) {
        line.setHelpSectionKeys(List.of("all")).setHelpSectionMap(Map.of("all", new HelpLayout()));
    }

    @Override
    public String render(CommandLine.Help help) {
        CommandLine.Model.CommandSpec command = help.commandSpec();
        CommandLine.Model.UsageMessageSpec texts = command.usageMessage();

        StringBuilder page = new StringBuilder("Examples:\n");
        for (String example : texts.header()) {
            page.append("  ").append(expand(example)).append('\n');
        }

        page.append('\n').append(wrap(texts.description(), 0)).append('\n').append(usage(command));
        rowsByGroup(command).forEach((title, rows) -> page.append('\n' + title + ":\n" + rows));
        if (texts.footer().length > 0) {
            page.append('\n').append(wrap(texts.footer(), 0));
        }
        return page.toString().replace("\n", System.lineSeparator());
    }

    private static String usage(CommandLine.Model.CommandSpec command) {
        String[] custom = command.usageMessage().customSynopsis();
        if (custom.length > 0) {
            return "Usage: " + expand(String.join("\n", custom)) + "\n";
        }

        StringJoiner usage = new StringJoiner(" ", "Usage: ", "\n").add(command.name());
        command.options().stream().filter(option -> option.required()).forEach(option -> usage.add(label(option)));
        usage.add("[OPTION...]");
        for (var parameter : command.positionalParameters()) {
            String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
            usage.add(parameter.arity().min() == 0 ? "[" + label + "]" : label);
        }
        return usage.toString();
    }

    private static Map<String, String> rowsByGroup(CommandLine.Model.CommandSpec command) {
        Map<String, String> rows = new LinkedHashMap<>();
        for (var parameter : command.positionalParameters()) {
            rows.merge("Arguments", row(parameter.paramLabel(), parameter.description()), String::concat);
        }

        Map<Class<?>, String> titles = new HashMap<>();
        for (var option : command.options()) {
            String title = DEFAULT_GROUP;
            if (option.usageHelp() || option.versionHelp()) {
                title = COMMON_GROUP;
            } else if (option.userObject() instanceof Member member && member instanceof AnnotatedElement element) {
                Optional.ofNullable(element.getAnnotation(Group.class))
                        .ifPresent(group -> titles.put(member.getDeclaringClass(), group.value()));
                title = titles.getOrDefault(member.getDeclaringClass(), DEFAULT_GROUP);
            }

            if (!option.hidden()) {
                rows.merge(title, row(label(option), option.description()), String::concat);
            }
        }

        // The common options come last, wherever the command declares them.
        Optional.ofNullable(rows.remove(COMMON_GROUP)).ifPresent(common -> rows.put(COMMON_GROUP, common));
        return rows;
    }

    private static String label(CommandLine.Model.OptionSpec option) {
        String names = String.join(", ", option.names());
        if (option.arity().max() == 0) {
            return names;
        }
        return option.arity().min() == 0 ? names + "[=" + option.paramLabel() + "]" : names + " " + option.paramLabel();
    }

    /** The description starts on the next line if the label is too long. */
    private static String row(String label, String[] description) {
        String start = "  " + label;
        String text = wrap(description, DESCRIPTION_COLUMN);
        boolean fits = start.length() + 2 <= DESCRIPTION_COLUMN && text.length() > DESCRIPTION_COLUMN;
        return fits ? start + text.substring(start.length()) : start + "\n" + text;
    }

    private static String wrap(String[] paragraphs, int indent) {
        StringBuilder text = new StringBuilder();
        for (String paragraph : expand(String.join("\n", paragraphs)).split("\n", -1)) {
            String line = "";
            for (String word : paragraph.split(" ", -1)) {
                if (!line.isEmpty() && indent + line.length() + 1 + word.length() > WIDTH) {
                    text.append(" ".repeat(indent)).append(line).append('\n');
                    line = "";
                }
                line = line.isEmpty() ? word : line + " " + word;
            }
            text.append((" ".repeat(indent) + line).stripTrailing()).append('\n');
        }
        return text.toString();
    }

    /** The texts in picocli's annotations are format strings. */
    private static String expand(String text) {
        return text.replace("%n", "\n").replace("%%", "%");
    }
}
