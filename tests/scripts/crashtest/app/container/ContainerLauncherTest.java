package scripts.crashtest.app.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LivePrograms;
import scripts.lib.core.os.Platform;
import support.PlantedEngine;

/** Checks that crash-test accepts the images and containers that docker-java's model rejects. */
@Isolated("It sets DOCKER_HOST.")
class ContainerLauncherTest {
    private static final String PORT_RANGE = "{\"Config\": {\"ExposedPorts\": {\"5000-5001/tcp\": {}}}}";

    @TempDir
    Path directory;

    private PlantedEngine engine;

    @BeforeEach
    void startEngine() throws IOException {
        engine = new PlantedEngine();
        engine.responses.put("/info", "{}");
        engine.responses.put("/images/shop/app:1/json", "{}");
    }

    @AfterEach
    void stopEngine() {
        engine.close();
    }

    @Test
    void anImageMayExposeARangeOfPorts() {
        engine.responses.put("/images/shop/app:2/json", PORT_RANGE);

        assertEquals("shop/app:2", launcherFor("shop/app:2").command.image());

        Cli.Exit missing = assertThrows(Cli.Exit.class, () -> launcherFor("shop/app:3"));
        assertTrue(missing.getMessage().contains("has no image"), missing.getMessage());
    }

    @Test
    void aContainerMayExposeARangeOfPorts() throws IOException {
        ObjectNode app = PlantedEngine.change(engine.add("shop", "app", 1), PORT_RANGE);
        app.withObject("/State").put("Paused", true);
        AppNetwork network = launcherFor("shop/app:1").network;

        Container container = new Container(new EngineClient(), "app", network, directory.resolve("log"));
        container.resume();
        container.kill();

        assertTrue(engine.changes.contains("POST /containers/app/unpause"), engine.changes.toString());
    }

    @Test
    void aDamagedLeftoverWithALinkIsRemoved() throws IOException {
        ObjectNode leftover = engine.add("shop", "leftover", 1);
        PlantedEngine.change(leftover, "{'NetworkSettings': {'Networks': {'default': {'Links': ['cache']}}}}");
        leftover.withObject("/Config/Labels").put("kraft-lab.crash-test", LivePrograms.markOf(directory));
        engine.damaged.add("leftover");
        engine.add("shop", "unrelated", 2);

        launcherFor("shop/app:1").removeLeftOver(directory);

        List<String> changes =
                engine.changes.stream().map(change -> change.split("\\?")[0]).toList();
        assertEquals(List.of("DELETE /containers/leftover"), changes);
    }

    private static ContainerLauncher launcherFor(String image) {
        return new ContainerLauncher(
                DockerRun.parse(List.of("docker", "run", image)).orElseThrow());
    }

    @Test
    void onlyTheContainerAndTheUserCanReachTheStateDirectory() throws IOException {
        assumeTrue(Platform.hasPosixShell(), "Containers aren't supported on Windows");
        Path state = Files.createDirectories(directory.resolve("run/state-1"));
        Files.setPosixFilePermissions(state.getParent(), PosixFilePermissions.fromString("rwxr-xr-x"));

        ContainerLauncher.shareWithContainer(state);

        assertEquals("rwxrwxrwx", PosixFilePermissions.toString(Files.getPosixFilePermissions(state)));
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(state.getParent())));
    }
}
