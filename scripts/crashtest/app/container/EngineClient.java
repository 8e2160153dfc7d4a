package scripts.crashtest.app.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import scripts.lib.steps.killnode.DockerEngine;

/** Sends requests to the Docker engine. An interrupt doesn't cancel one. This class is thread-safe. */
final class EngineClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Set<Integer> IMPOSSIBLE_STATUSES = Set.of(
            HttpURLConnection.HTTP_NOT_FOUND, HttpURLConnection.HTTP_CONFLICT, HttpURLConnection.HTTP_NOT_MODIFIED);

    private final DockerEngine docker = new DockerEngine(TIMEOUT);

    URI address() {
        return docker.uri;
    }

    /** Throws {@link Cli.Exit} if the engine is unreachable or rejects the request. */
    <T> T ask(Function<DockerClient, T> request) {
        return docker.ask(TIMEOUT, () -> request.apply(docker.engine));
    }

    /** Returns nothing if the request has no result, or if its subject is gone or is already in the wanted state. */
    <T> Optional<T> askIfPossible(Function<DockerClient, T> request) {
        return ask(client -> {
            try {
                return Optional.ofNullable(request.apply(client));
            } catch (DockerException e) {
                if (IMPOSSIBLE_STATUSES.contains(e.getHttpStatus())) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    JsonNode stateOf(String containerId) {
        return ask(client -> docker.inspect(containerId)).path("State");
    }

    Optional<JsonNode> inspectIfPresent(String containerId) {
        return askIfPossible(client -> docker.inspect(containerId));
    }

    /** Returns the IDs of the containers with this label, whether or not they are running. */
    List<String> findByLabel(String label) {
        return ask(client -> docker.inspectAll(label)).stream()
                .map(container -> container.path("Id").asText())
                .toList();
    }

    /** docker-java's own command fails on an image that exposes a range of ports. */
    boolean hasImage(String name) {
        String path = "/images/" + URLEncoder.encode(name, UTF_8).replace("%2F", "/") + "/json";
        return askIfPossible(client -> docker.send(Request.Method.GET, path)).isPresent();
    }

    /** Also removes the container's anonymous volumes. */
    void remove(String containerId) {
        askIfPossible(client -> client.removeContainerCmd(containerId)
                .withForce(true)
                .withRemoveVolumes(true)
                .exec());
    }
}
