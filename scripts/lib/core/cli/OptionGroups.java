package scripts.lib.core.cli;

import java.util.*;
import picocli.CommandLine;

/**
 * Lists the options of each mixin under the mixin's name. An {@code @ArgGroup} would also print a heading, but it
 * silently forgets the group's earlier options if the user repeats one.
 */
public final class OptionGroups {
    public static void install(CommandLine line) {
        line.getHelpSectionMap().remove("optionListHeading");
        line.getHelpSectionMap().put("optionList", help -> render(help, "Options", help.commandSpec()));
    }

    private static String render(CommandLine.Help help, String heading, CommandLine.Model.CommandSpec group) {
        var options = new ArrayList<>(group.options());
        options.removeIf(option -> option.hidden());
        StringBuilder subgroups = new StringBuilder();
        group.mixins().forEach((name, mixin) -> {
            if (isHeading(name)) {
                options.removeAll(mixin.options());
                subgroups.append(render(help, name, mixin));
            }
        });

        String rows = help.optionListExcludingGroups(options);
        return (rows.isEmpty() ? "" : help.createHeading("%n%s:%n", heading) + rows) + subgroups;
    }

    /** A mixin without a name of its own has the name of its field. */
    static boolean isHeading(String mixinName) {
        return Character.isUpperCase(mixinName.charAt(0));
    }
}
