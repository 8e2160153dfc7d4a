package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.CommandSpec;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.EventRecords;
import scripts.lib.core.events.FaultEvent;
import scripts.lib.core.events.SendErrorEvent;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;
import support.ParsedEvents;
import support.Repository;

/** Checks that the event records agree with their copies in the standalone scripts and with released event streams. */
class EventRecordsTest {
    private static final Path EVENTS_PACKAGE = Repository.ROOT.resolve("scripts/lib/core/events");
    private static final Set<String> ENVELOPE = Set.of("ts", "source", "type", "process", "line");

    /** Only a standalone script has a record for these events. */
    private static final Set<String> SCRIPT_ONLY_TYPES = Set.of("topic", "forecast", "offline");

    /** Returns the library's event records by the type of their event. */
    static Map<String, Class<?>> libraryRecords() throws Exception {
        Map<String, Class<?>> records = new TreeMap<>();
        try (Stream<Path> files = Files.list(EVENTS_PACKAGE)) {
            for (Path file : files.filter(path -> path.toString().matches(".*\\wEvent\\.java"))
                    .toList()) {
                Class<?> type = Class.forName(ContractTest.className(Repository.ROOT.relativize(file)));
                records.put(eventType(type), type);
            }
        }
        return records;
    }

    /** Returns the types of the event records that a source file creates. The records' own files don't count. */
    static Set<String> typesCreatedIn(Path source) throws Exception {
        Set<String> types = new TreeSet<>();
        if (source.startsWith(EVENTS_PACKAGE)) {
            return types;
        }

        String code = Files.readString(source);
        libraryRecords().forEach((type, definition) -> {
            if (code.contains("new " + definition.getSimpleName() + "(")) {
                types.add(type);
            }
        });
        return types;
    }

    static List<Class<?>> standaloneRecords() {
        return Stream.of(
                        CreateTopic.class,
                        PerfTest.class,
                        FindController.class,
                        KillNode.class,
                        WatchIsr.class,
                        ResilientProducer.class)
                .flatMap(script -> Arrays.stream(script.getDeclaredClasses()))
                .filter(type -> type.isRecord() && type.getSimpleName().endsWith("Event"))
                .toList();
    }

    @Test
    void writesComponentsInOrderAndOmitsNulls() throws Exception {
        Instant at = Instant.parse("2026-01-02T03:04:05.678Z");

        Map<String, Object> event = Cli.newEvent("kill-node", new FaultEvent(2, "kafka02", "kill", null, at));

        assertEquals(
                "{'ts':'" + event.get("ts") + "','source':'kill-node','type':'fault',"
                        + "'node':2,'name':'kafka02','mode':'kill','at':'2026-01-02T03:04:05.678Z'}",
                Cli.jsonLine(event).replace('"', '\''));
        assertEquals("send-error", EventRecords.type(new SendErrorEvent(1, 1, "", "", 0, null, 0, "", "", "", "")));
    }

    @ParameterizedTest
    @MethodSource("standaloneRecords")
    void aStandaloneScriptWritesTheSameJsonAsTheLibrary(Class<?> standalone) throws Exception {
        Class<?> library = libraryRecords().get(eventType(standalone));
        if (SCRIPT_ONLY_TYPES.contains(eventType(standalone))) {
            assertNull(library, "The library now defines this event. Remove it from SCRIPT_ONLY_TYPES.");
            return;
        }
        assertNotNull(library, "The library has no record for " + standalone.getName());

        Map<String, Object> values = new HashMap<>();
        for (RecordComponent component : standalone.getRecordComponents()) {
            values.put(
                    component.getName(),
                    component.getName().matches("at|from")
                            ? Instant.ofEpochSecond(values.size()).toString()
                            : sampleValue(component, values.size()));
        }

        assertSameJson(library, standalone, values);

        for (RecordComponent component : library.getRecordComponents()) {
            if (Set.of(Long.class, Integer.class, Boolean.class).contains(component.getType())
                    && isNullable(standalone, component.getName())) {
                values.remove(component.getName());
            }
        }
        assertSameJson(library, standalone, values);
    }

    private static boolean isNullable(Class<?> type, String name) {
        return Stream.of(type.getRecordComponents())
                .anyMatch(each -> each.getName().equals(name) && !each.getType().isPrimitive());
    }

    private static void assertSameJson(Class<?> library, Class<?> standalone, Map<String, Object> values)
            throws Exception {
        String expected = Cli.jsonLine(Cli.newEvent("script", create(library, values)));
        String actual = emitFromScript(create(standalone, values));

        String timestamp = "\\d{4}-[\\d-]+T[\\d:]+\\.\\d{6}Z";
        assertEquals(expected.replaceFirst(timestamp, "NOW"), actual.replaceFirst(timestamp, "NOW"));
    }

    /** Each script has its own copy of the class Output, and the copies have no common type. */
    private static String emitFromScript(Record event) throws Exception {
        Class<?> type = Class.forName(event.getClass().getDeclaringClass().getName() + "$Output");
        Object output = type.getConstructor().newInstance();
        StringWriter text = new StringWriter();
        type.getField("json").set(output, true);
        type.getField("out").set(output, new PrintWriter(text));
        type.getField("spec").set(output, CommandSpec.create().name("script"));

        type.getMethod("emit", String.class, Object.class).invoke(output, eventType(event.getClass()), event);
        return text.toString().strip();
    }

    @Test
    void releasedEventsSurviveARoundTrip() throws Exception {
        Map<String, Class<?>> records = libraryRecords();
        Set<String> typesSeen = new TreeSet<>();

        for (Map<String, Object> released : releasedEvents()) {
            Class<?> type = records.get(String.valueOf(released.get("type")));
            if (type != null) {
                assertSameFields(released, create(type, released));
                typesSeen.add(eventType(type));
            }
        }

        assertTrue(typesSeen.containsAll(Set.of("fault", "restored", "ack", "controller")), typesSeen.toString());
    }

    @Test
    void releasedFaultsAreReadWithAllTheirFields() throws Exception {
        Set<String> typesSeen = new TreeSet<>();
        for (Map<String, Object> released : releasedEvents()) {
            String type = String.valueOf(released.get("type"));
            if (!type.matches("fault|restored")) {
                continue;
            }

            FaultTimeline timeline = new FaultTimeline();
            timeline.accept(ParsedEvents.of(released));

            // The timeline has no use for the node's name and runtime, which the round trip above covers.
            int node = (Integer) released.get("node");
            long atMicros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.parse((String) released.get("at")));
            if (type.equals("fault")) {
                var expected = new InjectedFault(node, (String) released.get("mode"), atMicros, null);
                assertEquals(List.of(expected), timeline.nodeFaults());
            } else {
                assertEquals(List.of(new FaultTimeline.NodeTime(node, atMicros)), timeline.restorations());
            }
            typesSeen.add(type);
        }

        assertEquals(Set.of("fault", "restored"), typesSeen);
    }

    @Test
    void noScriptAssemblesAnEventThatHasARecord() throws Exception {
        Pattern byHand = Pattern.compile(
                "emit\\(\\s*\"(" + String.join("|", libraryRecords().keySet()) + ")\",\\s*(\"|Map\\.)");

        try (Stream<Path> files = Files.walk(Repository.ROOT.resolve("scripts"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".java")).toList()) {
                assertFalse(byHand.matcher(Files.readString(file)).find(), file + " should emit a record");
            }
        }
    }

    private static void assertSameFields(Map<String, Object> released, Record event) throws Exception {
        assertEquals(comparable(released), comparable(JSON.std.mapFrom(JSON.std.asString(EventRecords.fields(event)))));
    }

    /** Drops the envelope, and parses the times, because readers keep only microseconds. */
    private static Map<String, Object> comparable(Map<String, Object> fields) {
        Map<String, Object> comparable = new TreeMap<>(fields);
        comparable.keySet().removeAll(ENVELOPE);

        // The producer adds the cluster's ID to the fields of its record.
        if ("producer".equals(fields.get("type"))) {
            comparable.remove("clusterId");
        }
        comparable.replaceAll((name, value) -> Set.of("at", "from").contains(name) && value instanceof String time
                ? Instant.parse(time).truncatedTo(ChronoUnit.MICROS)
                : value);
        return comparable;
    }

    private static List<Map<String, Object>> releasedEvents() throws Exception {
        List<Map<String, Object>> events = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Repository.ROOT.resolve("tests/released"))) {
            for (Path file : files.filter(path -> path.endsWith("events.jsonl")).toList()) {
                for (String line : Files.readAllLines(file)) {
                    events.add(JSON.std.mapFrom(line));
                }
            }
        }
        return events;
    }

    private static String eventType(Class<?> type) {
        String name = type.getSimpleName().replaceFirst("Event$", "");
        return name.replaceAll("(?<=.)(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    /** Returns a different value for each component, so that swapped components are noticed. */
    private static Object sampleValue(RecordComponent component, int number) {
        return switch (boxed(component).getSimpleName()) {
            case "String" -> component.getName();
            case "Boolean" -> true;

            case "List" -> List.of(number);
            default -> number;
        };
    }

    /** Creates a record from JSON values. A component without a value becomes null. */
    private static Record create(Class<?> type, Map<String, Object> values) throws Exception {
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Object[] arguments = Arrays.stream(components)
                .map(component -> convert(values.get(component.getName()), boxed(component)))
                .toArray();

        Constructor<?> constructor = type.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        return (Record) constructor.newInstance(arguments);
    }

    private static Object convert(Object value, Class<?> type) {
        if (value instanceof Number number && type == Long.class) {
            return number.longValue();
        }
        return value instanceof String text && type == Instant.class ? Instant.parse(text) : value;
    }

    private static Class<?> boxed(RecordComponent component) {
        return MethodType.methodType(component.getType()).wrap().returnType();
    }
}
