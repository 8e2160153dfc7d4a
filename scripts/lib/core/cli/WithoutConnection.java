//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import java.util.List;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Removes the options of the connection from a command that asks no cluster. */
public final class WithoutConnection implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec spec) {
        for (String name : List.of("--bootstrap-server", "--command-config", "--timeout")) {
            spec.remove(spec.findOption(name));
        }
        return spec;
    }

    /** A command that always starts its own cluster only hides two of them, so that it can explain why they fail. */
    public static final class OwnCluster implements IModelTransformer {
        public static final List<String> REJECTED_OPTIONS = List.of("--bootstrap-server", "--command-config");

        @Override
        public CommandSpec transform(CommandSpec spec) {
            for (String name : REJECTED_OPTIONS) {
                OptionSpec option = spec.findOption(name);
                spec.remove(option);
                spec.addOption(OptionSpec.builder(option).hidden(true).build());
            }
            return spec;
        }
    }
}
