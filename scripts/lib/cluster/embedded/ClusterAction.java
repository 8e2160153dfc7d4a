package scripts.lib.cluster.embedded;

import java.util.*;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.Cli;

/** What 'cluster' does. */
public enum ClusterAction {
    UP(false),
    DOWN(false),
    DELETE(false),
    STATUS(false),
    LOGS(true),
    DOWNLOAD(false),
    ADD_CONTROLLER(false),
    REMOVE_CONTROLLER(true),
    REPLACE_CONTROLLER(true),
    UPGRADE(true),
    UPGRADE_FEATURES(false);

    private final boolean takesNode;

    ClusterAction(boolean takesNode) {
        this.takesNode = takesNode;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Refuses a node where the action takes none. */
    public void requireArguments(String node) {
        if (node != null && !takesNode) {
            throw new Cli.Exit(
                    2,
                    "'cluster " + this + "' doesn't take a node name. Remove the argument '" + Cli.printable(node)
                            + "'.");
        }
    }

    /** Returns the action of a name as it is typed. */
    public static ClusterAction of(String typed) {
        List<ClusterAction> all = List.of(values());
        return all.stream()
                .filter(action -> action.toString().equalsIgnoreCase(typed))
                .findFirst()
                .orElseThrow(() -> new TypeConversionException("'" + typed + "' isn't an action. Use one of "
                        + all.stream().map(ClusterAction::toString).collect(Collectors.joining(", "))));
    }

    /** Has picocli read an action. */
    public static final class Converter implements ITypeConverter<ClusterAction> {
        @Override
        public ClusterAction convert(String typed) {
            return of(typed);
        }
    }
}
