//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import static java.util.stream.Collectors.*;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.util.*;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Arranges picocli's help: the examples from the command's {@code header}, the usage, and the options in groups. */
public record HelpLayout(UnaryOperator<String> adaptAdvice) implements CommandLine.IHelpSectionRenderer {
    /**
     * Starts a group of options. It continues until the next group in the same class. Equal titles are merged. An
     * {@code @ArgGroup} would also print a heading, but it forgets the group's earlier options if the user repeats one.
     */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Group {
        String value();
    }

    static final String COMMON_GROUP = "Common options";

    private static final int PAGE_COLUMNS = 80;
    private static final int DESCRIPTION_COLUMNS = 50;

    void install(CommandLine line) {
        line.getCommandSpec().usageMessage().sortOptions(false);
        line.setHelpSectionKeys(List.of("all")).setHelpSectionMap(Map.of("all", this));
    }

    @Override
    public String render(CommandLine.Help help) {
        var texts = help.commandSpec().usageMessage();
        StringJoiner page = new StringJoiner(System.lineSeparator());
        page.add(lines("Examples:\n  " + adaptAdvice.apply(String.join("\n  ", texts.header()))));
        page.add(lines(wrap(texts.description(), PAGE_COLUMNS)));

        var parameters = help.commandSpec().positionalParameters().stream()
                .map(each -> each.toBuilder()
                        .description(wrap(each.description(), DESCRIPTION_COLUMNS))
                        .build());
        page.add(help.fullSynopsis() + help.parameterList(parameters.toList()));

        optionsByGroup(help.commandSpec().options())
                .forEach((title, options) -> page.add(lines(title + ":") + help.optionListExcludingGroups(options)));
        return page + (texts.footer().length == 0 ? "" : lines("\n" + wrap(texts.footer(), PAGE_COLUMNS)));
    }

    private Map<String, List<OptionSpec>> optionsByGroup(List<OptionSpec> options) {
        Map<String, List<OptionSpec>> groups = new LinkedHashMap<>();
        Map<Class<?>, String> titleByClass = new HashMap<>();
        for (OptionSpec option : options) {
            String title = option.usageHelp() || option.versionHelp() ? COMMON_GROUP : "Options";
            if (option.userObject() instanceof Member member && member instanceof AnnotatedElement element) {
                Optional.ofNullable(element.getAnnotation(Group.class))
                        .ifPresent(group -> titleByClass.put(member.getDeclaringClass(), group.value()));
                title = titleByClass.getOrDefault(member.getDeclaringClass(), title);
            }
            if (!option.hidden()) {
                String text = wrap(option.description(), DESCRIPTION_COLUMNS);
                groups.computeIfAbsent(title, any -> new ArrayList<>())
                        .add(option.toBuilder()
                                .names(option.names())
                                .description(text)
                                .build());
            }
        }

        // The common options come last, wherever the command declares them.
        groups.put(COMMON_GROUP, groups.remove(COMMON_GROUP));
        return groups;
    }

    /** Picocli would break a line inside a name such as min.insync.replicas, so it gets lines that already fit. */
    private String wrap(String[] paragraphs, int columns) {
        String text = adaptAdvice.apply(
                String.join("\n", paragraphs).replace("%n", "\n").replace("%%", "%"));
        return text.lines().map(line -> TerminalWidth.wrap(line, columns, 0)).collect(joining("\n"));
    }

    private static String lines(String text) {
        return (text + "\n").replace("\n", System.lineSeparator());
    }
}
