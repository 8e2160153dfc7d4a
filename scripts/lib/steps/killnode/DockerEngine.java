//DEPS com.github.docker-java:docker-java-core:3.7.1
//DEPS com.github.docker-java:docker-java-transport-zerodep:3.7.1
// The version of Bouncy Castle that docker-java asks for has a security advisory.
//DEPS org.bouncycastle:bcpkix-jdk18on:1.87
// Without the annotations that docker-java was compiled with, javac prints warnings.
//DEPS org.immutables:value-annotations:2.12.3
// This file explains why a fat JAR needs it.
//RESOURCES META-INF/=../../../all/BCRSA204.RSA

package scripts.lib.steps.killnode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.UNREACHABLE;
import static scripts.lib.core.util.ExitCodes.USAGE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.jr.ob.JSON;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.util.ExitCodes.Exit;

/** A connection to the engine that the docker command would use. */
public class DockerEngine {
    private static final ObjectMapper PLAIN_JSON = new ObjectMapper();

    public final URI uri;
    public final DockerClient engine;

    public DockerEngine(Duration timeout) {
        DefaultDockerClientConfig config = readSettings();
        uri = config.getDockerHost();

        engine = ask(timeout, () -> {
            var http = new ZerodepDockerHttpClient.Builder().dockerHost(uri).sslConfig(config.getSSLConfig());
            return DockerClientImpl.getInstance(config, http.build());
        });
    }

    /** Returns plain JSON, because docker-java's model rejects valid settings, such as a range of ports. */
    public final JsonNode inspect(String id) {
        return send(Request.Method.GET, "/containers/" + id + "/json");
    }

    /** Inspects the containers that have all of these labels, whether or not they are running. */
    public final List<JsonNode> inspectAll(String... labels) {
        JsonNode filters = PLAIN_JSON.valueToTree(Map.of("label", labels));
        String path = "/containers/json?all=true&filters=" + URLEncoder.encode(filters.toString(), UTF_8);
        List<JsonNode> all = new ArrayList<>();
        for (JsonNode listed : send(Request.Method.GET, path)) {
            try {
                all.add(inspect(listed.path("Id").asText()));
            } catch (DockerException e) {
                // A damaged container keeps its name and labels, so that no other one is mistaken for it.
                if (e.getHttpStatus() != HttpURLConnection.HTTP_NOT_FOUND) {
                    ObjectNode damaged = listed.deepCopy();
                    boolean isRunning = listed.path("State").asText().equals("running");
                    damaged.putObject("State").put("Running", isRunning);
                    all.add(damaged.put("Name", listed.at("/Names/0").asText()).set("Config", listed));
                }
            }
        }
        return all;
    }

    /** This has no timeout, so call it through {@link #ask}. */
    public final JsonNode send(Request.Method method, String path) {
        Request request = Request.builder().method(method).path(path).build();
        try (var response = ((DockerClientImpl) engine).getHttpClient().execute(request)) {
            String body = new String(response.getBody().readAllBytes(), UTF_8);
            if (response.getStatusCode() >= HttpURLConnection.HTTP_MULT_CHOICE) {
                throw new DockerException(body.strip(), response.getStatusCode());
            }
            return PLAIN_JSON.readTree(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * docker-java doesn't get to see config.json, because it rejects files that Docker accepts, such as an empty
     * one. If a context doesn't exist, it would also use the default engine in silence.
     */
    private static DefaultDockerClientConfig readSettings() {
        String home = System.getenv().getOrDefault("DOCKER_CONFIG", "");
        Path directory = home.isEmpty() ? Path.of(System.getProperty("user.home"), ".docker") : Path.of(home);
        try {
            var settings = DefaultDockerClientConfig.createDefaultConfigBuilder()
                    .withDockerConfig(null)
                    .withDockerContext(null);
            if (System.getenv().getOrDefault("DOCKER_CERT_PATH", "").isEmpty()) {
                settings.withDockerCertPath(directory.toString());
            }
            if (!settings.isDockerHostSetExplicitly()) {
                applyContext(settings, directory);
            }
            return settings.build();
        } catch (DockerClientException | IllegalArgumentException e) {
            String reason = String.valueOf(e.getMessage()).replaceFirst("\\.$", "");
            throw new Exit(
                    USAGE, "Docker's settings are invalid: " + reason + ". Check DOCKER_HOST and DOCKER_CERT_PATH.");
        }
    }

    private static void applyContext(DefaultDockerClientConfig.Builder settings, Path directory) {
        String context = System.getenv().getOrDefault("DOCKER_CONTEXT", "");
        if (context.isEmpty()) {
            context =
                    Objects.toString(readJson(directory.resolve("config.json")).get("currentContext"), "");
        }
        if (context.isEmpty() || context.equals("default")) {
            return;
        }

        String id = Hashing.sha256().hashString(context, UTF_8).toString();
        Path description = directory.resolve("contexts/meta/" + id + "/meta.json");
        if (!(readJson(description).get("Endpoints") instanceof Map<?, ?> endpoints
                && endpoints.get("docker") instanceof Map<?, ?> endpoint)) {
            throw new Exit(USAGE, "The Docker context '" + context + "' doesn't exist. See 'docker context ls'.");
        }

        try {
            settings.withDockerHost(String.valueOf(endpoint.get("Host")));
        } catch (IllegalArgumentException e) {
            throw new Exit(USAGE, "The Host in " + description + " isn't a URL such as tcp://HOST:PORT.");
        }

        Path certificates = directory.resolve("contexts/tls/" + id + "/docker");
        if (Files.isDirectory(certificates)) {
            settings.withDockerTlsVerify(true).withDockerCertPath(certificates.toString());
        }
    }

    /** A missing or empty file has no settings. */
    static Map<String, Object> readJson(Path file) {
        try {
            String text = Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8).strip() : "";
            return text.isEmpty() ? Map.of() : Objects.requireNonNullElse(JSON.std.mapFrom(text), Map.of());
        } catch (IOException e) {
            // A parser's message could quote the credentials in the file.
            String reason = e instanceof FileSystemException ? Failures.reason(e) : "it isn't a JSON object";
            throw new Exit(USAGE, "Cannot read Docker's " + file + ": " + reason + ". Fix it, or set DOCKER_HOST.");
        }
    }

    /** Uses a thread, because docker-java has no timeout for a socket file. Ctrl-C doesn't abort the request. */
    public final <T> T ask(Duration timeout, Supplier<T> request) {
        try {
            var response = CompletableFuture.supplyAsync(request, task -> new Thread(task).start());
            return response.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            Throwable cause = Failures.rootCause(e);
            String reason = cause instanceof TimeoutException
                    ? "timed out"
                    : Objects.toString(cause.getMessage(), cause.getClass().getSimpleName());
            if (cause instanceof DockerException) {
                throw new Exit(FAILED, "Docker rejected the request: " + reason);
            }
            String problem = "Cannot reach a Docker engine at " + uri + " (" + reason + ")";
            throw new Exit(UNREACHABLE, problem + ". Start it, or set DOCKER_HOST (ssh:// isn't supported).");
        }
    }
}
