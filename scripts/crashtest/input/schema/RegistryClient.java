package scripts.crashtest.input.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import scripts.lib.core.cli.Cli;

/** Uses the API of a schema registry. This class is thread-safe. */
public final class RegistryClient {
    static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

    /** The built-in registry may have to download a library first. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private final URI url;
    private final boolean mayRegister;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT)
            .build();

    /** @param mayRegister false for the user's own registry, where a new version could break real consumers */
    public RegistryClient(URI url, boolean mayRegister) {
        this.url = url;
        this.mayRegister = mayRegister;
    }

    /** Returns the schema's ID. Throws {@link Cli.Exit} if the registry fails, or lacks the schema. */
    int idOf(String subject, Schema schema) {
        return ((Number) versionOf(subject, schema).get("id")).intValue();
    }

    private Map<String, Object> versionOf(String subject, Schema schema) {
        // Like Confluent's serializers, this uses the name of an imported file as its subject.
        List<Object> references = new ArrayList<>();
        schema.references()
                .forEach((name, imported) -> references.add(Map.of(
                        "name",
                        name,
                        "subject",
                        name,
                        "version",
                        versionOf(name, imported).get("version"))));

        Map<String, Object> body =
                Map.of("schema", schema.text(), "schemaType", schema.format().name(), "references", references);
        return send(pathOf(subject) + (mayRegister ? "/versions" : ""), Optional.of(body))
                .orElseThrow(() -> new Cli.Exit(
                        Cli.INCOMPLETE,
                        "The registry doesn't have this schema under the subject " + subject + ", and crash-test"
                                + " doesn't change your registry. Register the schema, or remove --registry."));
    }

    private static String pathOf(String subject) {
        return "/subjects/" + URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }

    /** @param place "ids/7" or "guids/GUID" */
    Optional<Schema> find(String place) {
        return fetch("/schemas/" + place);
    }

    private Optional<Schema> fetch(String path) {
        return send(path, Optional.empty())
                .map(body -> toSchema(
                        body,
                        (subject, version) -> fetch(pathOf(subject) + "/versions/" + version)
                                .orElseThrow(() ->
                                        new IllegalArgumentException("The subject " + subject + " is missing."))));
    }

    /**
     * Reads the JSON of a request or a response. Throws IllegalArgumentException if it is invalid.
     *
     * @param resolver returns the schema with a subject and a version
     */
    static Schema toSchema(Map<String, Object> body, BiFunction<String, String, Schema> resolver) {
        if (!(body.get("schema") instanceof String text)) {
            throw new IllegalArgumentException("The field 'schema' is missing.");
        }

        Map<String, Schema> references = new LinkedHashMap<>();
        for (Object item : referencesIn(body)) {
            if (item instanceof Map<?, ?> reference) {
                references.put(
                        String.valueOf(reference.get("name")),
                        resolver.apply(
                                String.valueOf(reference.get("subject")), String.valueOf(reference.get("version"))));
            }
        }

        String type = Objects.toString(body.get("schemaType"), "");
        return new Schema(type.isEmpty() ? SchemaFormat.AVRO : SchemaFormat.valueOf(type), text, references);
    }

    static List<?> referencesIn(Map<String, Object> body) {
        return body.get("references") instanceof List<?> references ? references : List.of();
    }

    /** Returns nothing if the registry doesn't know the path. */
    private Optional<Map<String, Object>> send(String path, Optional<Map<String, Object>> body) {
        String base = url.toString().replaceFirst("//[^/]*@", "//").replaceFirst("/+$", "");
        try {
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(URI.create(base + path)).timeout(TIMEOUT);
            if (url.getUserInfo() != null) {
                byte[] credentials = url.getUserInfo().getBytes(UTF_8);
                request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
            }
            if (body.isPresent()) {
                request.header("Content-Type", CONTENT_TYPE)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.std.asBytes(body.get())));
            }

            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != OK && response.statusCode() != NOT_FOUND) {
                throw new IOException("it responded with status " + response.statusCode());
            }
            return response.statusCode() == OK ? Optional.of(JSON.std.mapFrom(response.body())) : Optional.empty();
        } catch (IOException e) {
            String reason = e instanceof ConnectException ? "it accepts no connection" : Cli.reason(e);
            throw new Cli.Exit(Cli.INCOMPLETE, "Cannot use the schema registry at " + base + ": " + reason + ".");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Cli.Exit(Cli.INTERRUPTED, "A request to the schema registry was interrupted.");
        }
    }
}
