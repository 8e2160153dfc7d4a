package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.embedded.BrokerJars;
import support.ApacheTool;
import support.Repository;

/** Validates the Kubernetes manifests in docs/ and compose/ against a complete model of the Kubernetes API. */
public class ManifestsTest {
    private static final String GUIDE = "docs/guides/external-clusters.md";
    private static final Map<String, String> MODEL_CLASS_BY_KIND =
            Map.of("Job", "io.fabric8.kubernetes.api.model.batch.v1.Job");
    /** These fields hold maps with user-defined keys, so the model accepts any key in them. */
    private static final Set<String> FREE_FORM_FIELDS = Set.of("matchLabels", "requests");

    /** The model normally accepts unknown fields for forward compatibility. This mapper rejects them to catch typos. */
    private static final ObjectMapper STRICT_MAPPER = new YAMLMapper()
            .setAnnotationIntrospector(new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(Annotated annotated) {
                    return false;
                }
            });

    private static URLClassLoader modelLoader;

    @BeforeAll
    static void loadModel() throws Exception {
        modelLoader = new URLClassLoader(
                ApacheTool.classPath("tests/KubernetesModel.java"), ManifestsTest.class.getClassLoader());
    }

    @AfterAll
    static void closeModel() throws IOException {
        if (modelLoader != null) {
            modelLoader.close();
        }
    }

    /** Returns the container of the load test Job in the Kubernetes guide. */
    public static JsonNode loadJobContainer() throws IOException {
        return manifestsByFile().get(GUIDE).get(0).at("/spec/template/spec/containers/0");
    }

    @Test
    void manifestsUseOnlyKnownFields() throws Exception {
        assertTrue(manifestsByFile().containsKey(GUIDE), "" + manifestsByFile().keySet());

        for (List<JsonNode> manifests : manifestsByFile().values()) {
            for (JsonNode manifest : manifests) {
                assertNotNull(bindToModel(manifest));
            }
        }
    }

    @Test
    void rejectsUnknownFieldAtEveryLevel() throws Exception {
        JsonNode manifest = manifestsByFile().get(GUIDE).get(0);
        List<ObjectNode> objects = apiObjects(manifest).toList();
        assertTrue(objects.size() > 10, "" + objects);

        for (ObjectNode object : objects) {
            object.put("misspelt", "x");
            assertThrows(UnrecognizedPropertyException.class, () -> bindToModel(manifest), "" + object);
            object.remove("misspelt");
        }

        bindToModel(manifest);
    }

    /** The pods use the image's Kafka libraries, which must be the version that perf is compiled against. */
    @Test
    void imageMatchesKafkaVersionOfScripts() throws Exception {
        assertEquals(
                "apache/kafka:" + BrokerJars.OWN,
                loadJobContainer().get("image").asText());
    }

    /** Returns the node and all nested objects, except for objects with user-defined keys. */
    private static Stream<ObjectNode> apiObjects(JsonNode node) {
        Stream<ObjectNode> self = node instanceof ObjectNode object ? Stream.of(object) : Stream.of();
        Stream<JsonNode> children = node.isObject()
                ? node.properties().stream()
                        .filter(field -> !FREE_FORM_FIELDS.contains(field.getKey()))
                        .map(Map.Entry::getValue)
                : StreamSupport.stream(node.spliterator(), false);
        return Stream.concat(self, children.flatMap(ManifestsTest::apiObjects));
    }

    private static Object bindToModel(JsonNode manifest) throws Exception {
        String kind = manifest.path("kind").asText();
        assertTrue(MODEL_CLASS_BY_KIND.containsKey(kind), "MODEL_CLASS_BY_KIND has no entry for " + kind);
        return STRICT_MAPPER.treeToValue(manifest, modelLoader.loadClass(MODEL_CLASS_BY_KIND.get(kind)));
    }

    /** Returns all manifests, keyed by the path of the file within the repository. */
    private static Map<String, List<JsonNode>> manifestsByFile() throws IOException {
        Map<String, List<JsonNode>> manifests = new TreeMap<>();
        for (String directory : List.of("docs", "examples", "compose")) {
            try (Stream<Path> files = Files.walk(Repository.ROOT.resolve(directory))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    List<JsonNode> found = parseManifests(file);
                    if (!found.isEmpty()) {
                        manifests.put(Repository.ROOT.relativize(file).toString(), found);
                    }
                }
            }
        }
        return manifests;
    }

    private static List<JsonNode> parseManifests(Path file) throws IOException {
        List<String> texts = new ArrayList<>();
        if (file.toString().matches(".*\\.ya?ml")) {
            texts.add(Files.readString(file));
        }
        if (file.toString().endsWith(".md")) {
            Matcher block = Pattern.compile("(?ms)^```ya?ml\\n(.*?)^```").matcher(Files.readString(file));
            while (block.find()) {
                texts.add(block.group(1));
            }
        }

        List<JsonNode> manifests = new ArrayList<>();
        for (String text : texts) {
            if (!text.contains("apiVersion:")) {
                continue;
            }
            STRICT_MAPPER.readerFor(JsonNode.class).<JsonNode>readValues(text).forEachRemaining(manifests::add);
        }
        return manifests;
    }
}
