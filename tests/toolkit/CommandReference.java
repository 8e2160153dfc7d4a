package toolkit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import toolkit.ContractTest.Alias;

/** Generates docs/reference/commands.md from jbang-catalog.json and from the real help of each command. */
final class CommandReference {
    static final String PAGE = "docs/reference/commands.md";

    private static final String INTRODUCTION = """
        # Commands

        This page lists every command with the text that its `--help` option prints. The examples assume that you
        are in a clone of the repository. [The command line](cli.md) explains how to run the commands from other
        directories, and lists the exit codes that they share.

        The page is generated, so don't edit it. After you change a help text or `jbang-catalog.json`, update it with
        `GOLDEN=write ./jbang test CommandReferenceTest`.
        """;

    private static final String COMMON_OPTIONS_INTRODUCTION = """

        ## Common options

        The help texts below omit these options, which the commands share. Commands that only read files don't have
        `--bootstrap-server`, `--command-config` or `--timeout`.
        """;

    private static final Pattern COMMON_OPTIONS = Pattern.compile("\nCommon options:\n(?: .*\n)+");

    /** This command connects to a cluster, so its help contains all common options. */
    private static final String COMMON_OPTIONS_SOURCE = "health";

    private CommandReference() {}

    static String generate() throws Exception {
        Map<String, String> helpByCommand = new LinkedHashMap<>();
        for (Alias command : ContractTest.scripts()) {
            helpByCommand.put(command.name(), ContractTest.help(command));
        }
        String commonOptions = commonOptionsIn(helpByCommand.get(COMMON_OPTIONS_SOURCE));

        return INTRODUCTION
                + tables()
                + COMMON_OPTIONS_INTRODUCTION
                + textBlock(commonOptions)
                + helpSections(helpByCommand, commonOptions);
    }

    private static String tables() throws Exception {
        Map<String, List<String>> rowsByGroup = new LinkedHashMap<>();
        for (Alias command : ContractTest.aliases()) {
            String name = command.isScript() ? link(command.name()) : "`" + command.name() + "`";
            rowsByGroup
                    .computeIfAbsent(command.group(), group -> new ArrayList<>())
                    .add("| " + name + " | " + command.description() + " |\n");
        }

        StringBuilder tables = new StringBuilder();
        rowsByGroup.forEach((group, rows) ->
                tables.append("\n## " + group + "\n\n| Command | Description |\n|---|---|\n" + String.join("", rows)));
        return tables.toString();
    }

    /** If two aliases print the same help, the second one links to the first. */
    private static String helpSections(Map<String, String> helpByCommand, String commonOptions) {
        StringBuilder sections = new StringBuilder("\n## Help for each command\n");
        Map<String, String> firstCommandByHelp = new HashMap<>();

        helpByCommand.forEach((command, help) -> {
            sections.append("\n### " + command + "\n");
            String first = firstCommandByHelp.putIfAbsent(help, command);
            if (first == null) {
                sections.append(textBlock(withoutCommonOptions(help, commonOptions)));
            } else {
                sections.append("\nThe help for " + link(first) + " also covers this command.\n");
            }
        });
        return sections.toString();
    }

    /** Keeps the section if it contains a line that the shared section lacks, so that the page omits no option. */
    private static String withoutCommonOptions(String help, String commonOptions) {
        String section = commonOptionsIn(help);
        boolean isShared = rows(commonOptions).containsAll(rows(section));
        return isShared ? help.replace(section, "") : help;
    }

    /** Picocli chooses the columns for each command, so the rows are compared without their spaces. */
    private static List<String> rows(String section) {
        return Stream.of(section.split("\n(?= {2,6}-)"))
                .map(row -> row.replaceAll("\\s", ""))
                .toList();
    }

    private static String commonOptionsIn(String help) {
        Matcher section = COMMON_OPTIONS.matcher(help);
        return section.find() ? section.group() : "";
    }

    private static String link(String command) {
        return "[`" + command + "`](#" + command + ")";
    }

    private static String textBlock(String text) {
        return "\n```text\n" + text.strip() + "\n```\n";
    }
}
