package scripts.crashtest.app.live;

import java.util.List;
import java.util.Optional;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.calls.ServerAddress;

/**
 * Describes the servers and programs around the application.
 *
 * @param allowedAddresses servers that the application may use although they are remote or look like Kafka
 * @param setupCommand runs before the application and the companions start
 */
public record ServiceSetup(
        List<DeclaredDependency> dependencies,
        List<ServerAddress> allowedAddresses,
        Optional<String> setupCommand,
        List<Launcher> companions,
        RegistrySetup registry,
        boolean allowsUnwatched) {
    public RunPlan.Servers toServers() {
        return new RunPlan.Servers(
                dependencies.stream().map(DeclaredDependency::name).toList(),
                registry.isUsed(),
                Optional.of(RegistrySetup.NAME).filter(name -> registry.hasProxy()),
                !companions.isEmpty());
    }
}
