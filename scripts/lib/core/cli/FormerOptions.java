//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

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
        return hide(spec, "--bootstrap-server", "--command-config", "--timeout");
    }

    /** A command that always starts its own cluster still parses these options, so that it can explain the error. */
    public static final class OwnCluster implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec spec) {
            return hide(spec, "--bootstrap-server", "--command-config");
        }
    }

    private static CommandSpec hide(CommandSpec spec, String... names) {
        for (String name : names) {
            OptionSpec option = spec.findOption(name);
            spec.remove(option);
            spec.addOption(OptionSpec.builder(option).hidden(true).build());
        }
        return spec;
    }
}
