package scripts.crashtest.input.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import scripts.crashtest.input.schema.RegistryStore.Refusal;
import scripts.crashtest.input.schema.RegistryStore.Stored;
import scripts.crashtest.input.schema.RegistryStore.Version;
import scripts.lib.cluster.network.ProxyAccess;
import scripts.lib.core.cli.Cli;

/** Serves the part of Confluent's Schema Registry API that serializers use, on a loopback port. */
public final class RegistryServer implements Closeable {
    private static final int MAX_REQUEST_BYTES = 8_000_000;
    private static final int OK = 200;
    private static final int ERROR_CODES_PER_STATUS = 100;

    private final RegistryStore store = new RegistryStore();
    private final RegistrySetting levels =
            new RegistrySetting("compatibility", "compatibilityLevel", "NONE", Refusal.NO_SUBJECT_LEVEL);
    private final RegistrySetting modes = new RegistrySetting("mode", "mode", "READWRITE", Refusal.NO_SUBJECT_MODE);
    private final HttpServer server;

    public RegistryServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    public URI url() {
        return URI.create("http://" + ProxyAccess.LOOPBACK.host() + ":"
                + server.getAddress().getPort());
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            int status = OK;
            Object body;
            try {
                body = route(exchange);
            } catch (Refusal refusal) {
                status = refusal.code / ERROR_CODES_PER_STATUS;
                body = Map.of("error_code", refusal.code, "message", refusal.getMessage());
            }

            // The paths that end with "schema" return the schema's own text.
            byte[] bytes = body instanceof String text ? text.getBytes(UTF_8) : JSON.std.asBytes(body);
            exchange.getResponseHeaders().set("Content-Type", RegistryClient.CONTENT_TYPE);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private Object route(HttpExchange exchange) throws IOException {
        URI uri = exchange.getRequestURI();
        List<String> path = Stream.of(uri.getRawPath().split("/"))
                .filter(segment -> !segment.isEmpty())
                .map(segment -> URLDecoder.decode(segment.replace("+", "%2B"), UTF_8))
                .toList();
        boolean isSerialized = parameters(uri, "format").contains("serialized");
        boolean usesGlobal = parameters(uri, "defaultToGlobal").contains("true");
        Function<Version, Object> describe = version -> describe(version, isSerialized);

        return switch (exchange.getRequestMethod() + " " + shapeOf(path)) {
            case "GET " -> Map.of();
            case "GET schemas" -> search(uri).map(describe).toList();
            case "GET schemas/types" -> List.of("AVRO", "JSON", "PROTOBUF");
            case "GET schemas/ids/*", "GET schemas/guids/*" -> describe(schemaAt(path), isSerialized);
            case "GET schemas/ids/*/schema" -> textOf(schemaAt(path), isSerialized);
            case "GET schemas/ids/*/subjects" ->
                usesOf(schemaAt(path)).map(Version::subject).toList();
            case "GET schemas/ids/*/versions" ->
                usesOf(schemaAt(path))
                        .map(version -> Map.of("subject", version.subject(), "version", version.number()))
                        .toList();
            case "GET subjects" ->
                store.allVersions().stream().map(Version::subject).distinct().toList();
            case "GET subjects/*/versions" ->
                store.versionsOf(path.get(1)).stream().map(Version::number).toList();
            case "GET subjects/*/versions/*" -> describe.apply(store.version(path.get(1), path.get(3)));
            case "GET subjects/*/versions/*/schema" ->
                textOf(store.version(path.get(1), path.get(3)).stored(), isSerialized);
            case "GET subjects/*/metadata" -> describe.apply(store.latestWith(path.get(1), propertiesIn(uri)));
            case "POST subjects/*" -> {
                Map<String, Object> body = readBody(exchange);
                yield describe.apply(store.lookUp(path.get(1), toSchema(body), metadataIn(body)));
            }
            case "POST subjects/*/versions" -> {
                Map<String, Object> body = readBody(exchange);
                yield describe.apply(store.register(
                        path.get(1), toSchema(body), RegistryClient.referencesIn(body), metadataIn(body)));
            }
            case "GET config", "GET config/*" -> levels.get(path, usesGlobal);
            case "PUT config", "PUT config/*" -> levels.put(path, readBody(exchange));
            case "GET mode", "GET mode/*" -> modes.get(path, usesGlobal);
            case "PUT mode", "PUT mode/*" -> modes.put(path, readBody(exchange));
            case "POST compatibility/subjects/*/versions", "POST compatibility/subjects/*/versions/*" ->
                Map.of("is_compatible", true);
            default -> throw new Refusal(Refusal.UNKNOWN_PATH, "The registry of crash-test doesn't serve this path.");
        };
    }

    /** Replaces each segment that names a subject, a version or a schema with "*". */
    private static String shapeOf(List<String> path) {
        List<String> shape = new ArrayList<>();
        for (String segment : path) {
            boolean isName = !shape.isEmpty()
                    && Set.of("subjects", "versions", "ids", "guids", "config", "mode")
                            .contains(shape.getLast());
            shape.add(isName ? "*" : segment);
        }
        return String.join("/", shape);
    }

    private static List<String> parameters(URI uri, String name) {
        return Stream.of(Objects.toString(uri.getRawQuery(), "").split("&"))
                .filter(parameter -> parameter.startsWith(name + "="))
                .map(parameter -> URLDecoder.decode(parameter.substring(name.length() + 1), UTF_8))
                .toList();
    }

    private static Map<String, String> propertiesIn(URI uri) {
        Iterator<String> values = parameters(uri, "value").iterator();
        Map<String, String> properties = new LinkedHashMap<>();
        parameters(uri, "key").forEach(key -> properties.put(key, values.hasNext() ? values.next() : ""));
        return properties;
    }

    private static Map<?, ?> metadataIn(Map<String, Object> body) {
        return body.get("metadata") instanceof Map<?, ?> metadata ? metadata : Map.of();
    }

    private Stream<Version> search(URI uri) {
        boolean isLatestOnly = parameters(uri, "latestOnly").contains("true");
        return store.allVersions().stream()
                .filter(version -> parameters(uri, "subjectPrefix").stream().allMatch(version.subject()::startsWith))
                .filter(version -> !isLatestOnly || version.equals(store.version(version.subject(), "latest")));
    }

    private Stored schemaAt(List<String> path) {
        return store.schema(stored ->
                List.of(String.valueOf(stored.id()), stored.guid().toString()).contains(path.get(2)));
    }

    private Stream<Version> usesOf(Stored stored) {
        return store.allVersions().stream().filter(version -> version.stored().equals(stored));
    }

    private static Map<String, Object> readBody(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readNBytes(MAX_REQUEST_BYTES);
        try {
            return Objects.requireNonNullElse(JSON.std.mapFrom(body), Map.of());
        } catch (IOException e) {
            throw new Refusal(Refusal.INVALID_SCHEMA, "The request's body isn't a JSON object.");
        }
    }

    private Schema toSchema(Map<String, Object> body) {
        try {
            return RegistryClient.toSchema(
                    body,
                    (subject, version) ->
                            store.version(subject, version).stored().schema());
        } catch (IllegalArgumentException e) {
            throw new Refusal(Refusal.INVALID_SCHEMA, e.getMessage());
        }
    }

    private static Map<String, Object> describe(Version version, boolean isSerialized) {
        Map<String, Object> fields = describe(version.stored(), isSerialized);
        fields.put("subject", version.subject());
        fields.put("version", version.number());
        if (!version.metadata().isEmpty()) {
            fields.put("metadata", version.metadata());
        }
        return fields;
    }

    private static Map<String, Object> describe(Stored stored, boolean isSerialized) {
        Schema schema = stored.schema();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", stored.id());
        fields.put("guid", stored.guid().toString());
        fields.put("schemaType", schema.format().name());
        fields.put("schema", textOf(stored, isSerialized));
        if (!stored.references().isEmpty()) {
            fields.put("references", stored.references());
        }
        return fields;
    }

    private static String textOf(Stored stored, boolean isSerialized) {
        Schema schema = stored.schema();
        try {
            return isSerialized && schema.format() == SchemaFormat.PROTOBUF
                    ? schema.codec().serialized()
                    : schema.text();
        } catch (IllegalArgumentException | Cli.Exit e) {
            throw new Refusal(Refusal.INVALID_SCHEMA, "The schema can't be compiled: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
