package scripts.crashtest.input.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RegistryServerTest {
    private final HttpClient http = HttpClient.newHttpClient();
    private RegistryServer server;

    @BeforeEach
    void start() throws Exception {
        server = new RegistryServer();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /** Returns the status and the body. */
    private String send(String method, String path, Map<String, ?> body) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(server.url().resolve(path))
                        .method(method, HttpRequest.BodyPublishers.ofString(JSON.std.asString(body)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private String get(String path) throws Exception {
        return send("GET", path, Map.of());
    }

    private void register(String subject, String type, String schema, String release) throws Exception {
        Map<String, ?> metadata = Map.of("properties", Map.of("release", release));
        send(
                "POST",
                "/subjects/" + subject + "/versions",
                Map.of("schemaType", type, "schema", schema, "metadata", metadata));
    }

    private static void assertResponse(int status, String part, String response) {
        assertTrue(response.startsWith(status + " ") && response.contains(part), response);
    }

    @Test
    void aSubjectHasASettingOnlyOnceItWasSet() throws Exception {
        assertResponse(404, "40408", get("/config/a"));
        assertResponse(404, "40409", get("/mode/a"));
        assertEquals("200 {\"compatibilityLevel\":\"NONE\"}", get("/config/a?defaultToGlobal=true"));
        assertEquals("200 {\"mode\":\"READWRITE\"}", get("/mode"));

        send("PUT", "/config/a", Map.of("compatibility", "BACKWARD"));

        assertEquals("200 {\"compatibilityLevel\":\"BACKWARD\"}", get("/config/a"));
        assertEquals("200 {\"compatibilityLevel\":\"NONE\"}", get("/config"));
    }

    @Test
    void servesSchemasAsTextInListsAndByMetadata() throws Exception {
        register("a", "JSON", "{\"type\": \"object\"}", "1");
        register("a", "JSON", "{}", "2");
        register("b", "JSON", "{\"type\":\"object\"}", "1");

        assertEquals("200 {}", get("/schemas/ids/2/schema"));
        assertEquals("200 {\"type\": \"object\"}", get("/subjects/b/versions/latest/schema"));
        assertEquals(3, get("/schemas").split("\"subject\"").length - 1);
        assertResponse(200, "[{\"id\":2,", get("/schemas?subjectPrefix=a&latestOnly=true"));
        assertResponse(200, "\"version\":1", get("/subjects/a/metadata?key=release&value=1"));
        assertResponse(404, "40403", get("/subjects/a/metadata?key=release&value=3"));
    }

    @Tag("slow")
    @Test
    void compilesADefinitionWithUnregisteredImportsOrSaysWhyNot() throws Exception {
        register("a", "PROTOBUF", "syntax = 'proto3'; import 'google/type/date.proto'; message A {}", "1");
        register("b", "PROTOBUF", "syntax = 'proto3'; import 'absent.proto'; message B {}", "1");

        assertResponse(200, "\"schema\":\"Ch", get("/schemas/ids/1?format=serialized"));
        assertResponse(422, "absent.proto", get("/schemas/ids/2?format=serialized"));
    }
}
