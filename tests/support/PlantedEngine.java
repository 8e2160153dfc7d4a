package support;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A mock Docker engine, which the commands in this JVM use until it is closed. A container's ID is its name. */
public final class PlantedEngine implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String CONTAINER = """
        {"Id": "%1$s", "Name": "/%1$s", "RestartCount": 0,
         "State": {"Running": true, "Paused": false, "FinishedAt": "2020-01-01T00:00:00Z"},
         "Config": {"Env": [], "Labels": {"com.docker.compose.project": "%2$s", "com.docker.compose.service": "%1$s",
                                          "com.docker.compose.oneoff": "False"}},
         "HostConfig": {"PortBindings": {"%3$d/tcp": [{"HostIp": "", "HostPort": "%3$d"}]}},
         "NetworkSettings": {"Networks": {"default": {}}}}
        """;

    /** The requests that would change something, such as "POST /containers/kafka01/kill". */
    public final List<String> changes = new CopyOnWriteArrayList<>();

    /** The containers that the engine lists, but fails to inspect. */
    public final Set<String> damaged = ConcurrentHashMap.newKeySet();

    /** Further responses to GET, by their paths. */
    public final Map<String, String> responses = new ConcurrentHashMap<>();

    /** This gets an action such as "stop", and the container, after the action has had its usual effect. */
    public volatile BiConsumer<String, ObjectNode> afterAction = (action, container) -> {};

    public volatile Consumer<ObjectNode> beforeInspection = container -> {};

    private final List<ObjectNode> containers = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    public PlantedEngine() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();

        // docker-java prefers a system property to the environment.
        System.setProperty(
                "DOCKER_HOST", "tcp://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Adds a running container, and returns its description for further changes. The newest one is listed first. */
    public ObjectNode add(String project, String name, int port) throws IOException {
        ObjectNode container = (ObjectNode) JSON.readTree(CONTAINER.formatted(name, project, port));
        containers.add(0, container);
        return container;
    }

    /** Merges JSON, which may use single quotes, into a container's description. */
    public static ObjectNode change(ObjectNode container, String json) throws IOException {
        return JSON.readerForUpdating(container).readValue(json.replace('\'', '"'));
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String[] parts = path.split("/");
        Optional<ObjectNode> container = containers.stream()
                .filter(each -> parts.length > 2 && each.path("Id").asText().equals(parts[2]))
                .findFirst();

        if (!exchange.getRequestMethod().equals("GET")) {
            changes.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            container.ifPresent(found -> act(parts[parts.length - 1], found));
            reply(exchange, HttpURLConnection.HTTP_OK, "");
        } else if (responses.containsKey(path)) {
            reply(exchange, HttpURLConnection.HTTP_OK, responses.get(path));
        } else if (path.equals("/containers/json")) {
            reply(
                    exchange,
                    HttpURLConnection.HTTP_OK,
                    list(exchange.getRequestURI().getQuery()));
        } else if (container.isEmpty()) {
            reply(exchange, HttpURLConnection.HTTP_NOT_FOUND, "{\"message\":\"not found\"}");
        } else if (damaged.contains(parts[2])) {
            reply(exchange, HttpURLConnection.HTTP_INTERNAL_ERROR, "{\"message\":\"a layer is missing\"}");
        } else {
            beforeInspection.accept(container.get());
            reply(exchange, HttpURLConnection.HTTP_OK, container.get().toString());
        }
    }

    private void act(String action, ObjectNode container) {
        if (action.matches("kill|stop|start")) {
            container.withObject("/State").put("Running", action.equals("start"));
        }
        afterAction.accept(action, container);
    }

    private String list(String query) throws IOException {
        String[] filters = query.split("filters=", 2);
        JsonNode wanted = JSON.readTree(filters.length == 2 ? filters[1] : "{}").path("label");

        ArrayNode entries = JSON.createArrayNode();
        for (ObjectNode container : containers) {
            JsonNode labels = container.at("/Config/Labels");
            if (wanted.valueStream().allMatch(label -> hasLabel(labels, label.asText()))) {
                ObjectNode entry =
                        entries.addObject().put("Id", container.path("Id").asText());
                entry.put("State", container.at("/State/Running").asBoolean() ? "running" : "exited");
                entry.putArray("Names").add(container.path("Name"));
                entry.set("Labels", labels);
                entry.set("NetworkSettings", container.path("NetworkSettings"));
            }
        }
        return entries.toString();
    }

    private static boolean hasLabel(JsonNode labels, String filter) {
        String[] keyAndValue = filter.split("=", 2);
        return labels.has(keyAndValue[0])
                && (keyAndValue.length == 1
                        || labels.path(keyAndValue[0]).asText().equals(keyAndValue[1]));
    }

    private static void reply(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    @Override
    public void close() {
        System.clearProperty("DOCKER_HOST");
        server.stop(0);
    }
}
