package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.databind.*;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.introspect.*;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.*;
import java.util.*;
import java.util.regex.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import scripts.lib.cluster.embedded.BrokerJars;
import support.ApacheTool;
import support.Repository;

/** Reads the Kubernetes manifests of documents and compose folder with a model of the API that knows every field. */
public class ManifestsTest {
    private static final String GUIDE = "docs/kubernetes.md";
    private static final Map<String, String> KINDS = Map.of("Job", "io.fabric8.kubernetes.api.model.batch.v1.Job");
    /** In these, the user chooses the names. */
    private static final Set<String> FREE = Set.of("matchLabels", "requests");

    /** The model keeps fields that it does not know, for later versions of the API; a misspelt one is refused here. */
    private static final ObjectMapper STRICT = new YAMLMapper()
            .setAnnotationIntrospector(new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(Annotated any) {
                    return false;
                }
            });

    private static URLClassLoader model;

    @BeforeAll
    static void loadModel() throws Exception {
        model = new URLClassLoader(
                ApacheTool.classPath("tests/KubernetesModel.java"), ManifestsTest.class.getClassLoader());
    }

    @AfterAll
    static void closeModel() throws IOException {
        if (model != null) {
            model.close();
        }
    }

    /** Returns the container of the Job that loads a topic. */
    public static JsonNode loadingContainer() throws IOException {
        return manifests().get(GUIDE).get(0).at("/spec/template/spec/containers/0");
    }

    @Test
    void everyFieldIsKnown() throws Exception {
        assertTrue(manifests().containsKey(GUIDE), "" + manifests().keySet());
        for (List<JsonNode> ofOneFile : manifests().values()) {
            for (JsonNode manifest : ofOneFile) {
                assertNotNull(read(manifest));
            }
        }
    }

    @Test
    void aMisspeltFieldIsFoundOnEachLevel() throws Exception {
        JsonNode manifest = manifests().get(GUIDE).get(0);
        List<ObjectNode> levels = levels(manifest).toList();
        assertTrue(levels.size() > 10, "" + levels);
        for (ObjectNode level : levels) {
            level.put("misspelt", "x");
            assertThrows(UnrecognizedPropertyException.class, () -> read(manifest), "" + level);
            level.remove("misspelt");
        }
        read(manifest);
    }

    /** The pods take Kafka's libraries from there, and perf is compiled against those of one version. */
    @Test
    void theImageHasTheVersionOfTheScripts() throws Exception {
        assertEquals(
                "apache/kafka:" + BrokerJars.OWN,
                loadingContainer().get("image").asText());
    }

    /** Returns the objects in a manifest whose fields the API defines, itself among them. */
    private static Stream<ObjectNode> levels(JsonNode node) {
        Stream<ObjectNode> own = node instanceof ObjectNode object ? Stream.of(object) : Stream.of();
        Stream<JsonNode> inner = node.isObject()
                ? node.properties().stream()
                        .filter(field -> !FREE.contains(field.getKey()))
                        .map(Map.Entry::getValue)
                : StreamSupport.stream(node.spliterator(), false);
        return Stream.concat(own, inner.flatMap(ManifestsTest::levels));
    }

    private static Object read(JsonNode manifest) throws Exception {
        String kind = manifest.path("kind").asText();
        assertTrue(KINDS.containsKey(kind), "KINDS has no model of " + kind);
        return STRICT.treeToValue(manifest, model.loadClass(KINDS.get(kind)));
    }

    /** Returns all manifests by file. */
    private static Map<String, List<JsonNode>> manifests() throws IOException {
        Map<String, List<JsonNode>> manifests = new TreeMap<>();
        for (String folder : List.of("docs", "compose")) {
            try (Stream<Path> files = Files.walk(Repository.ROOT.resolve(folder))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    List<JsonNode> found = manifests(file);
                    if (!found.isEmpty()) {
                        manifests.put(Repository.ROOT.relativize(file).toString(), found);
                    }
                }
            }
        }
        return manifests;
    }

    private static List<JsonNode> manifests(Path file) throws IOException {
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
            STRICT.readerFor(JsonNode.class).<JsonNode>readValues(text).forEachRemaining(manifests::add);
        }
        return manifests;
    }
}
