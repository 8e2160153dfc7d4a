//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import java.util.List;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Hides the options of the connection in scripts that ask no cluster. Earlier releases took them also there, so command
 * lines that have them go on working.
 */
public final class FormerOptions implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec spec) {
        for (String name : List.of("--bootstrap-server", "--command-config", "--timeout")) {
            OptionSpec option = spec.findOption(name);
            spec.remove(option);
            spec.addOption(OptionSpec.builder(option).hidden(true).build());
        }
        return spec;
    }
}
