package scripts.lib.experiments.app;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes the servers and programs around the application.
 *
 * @param allowedAddresses servers that the application may use although they look like Kafka brokers
 * @param setupCommand runs before the application and the companions start
 */
public record ServiceSetup(
        List<DeclaredDependency> dependencies,
        List<ServerAddress> allowedAddresses,
        Optional<String> setupCommand,
        List<Launcher> companions,
        RegistrySetup registry) {
    /** Returns the names that a scenario can use in a fault on a dependency. */
    public List<String> faultTargets() {
        return Stream.concat(
                        dependencies.stream().map(DeclaredDependency::name),
                        registry.hasProxy() ? Stream.of(RegistrySetup.NAME) : Stream.empty())
                .toList();
    }
}
