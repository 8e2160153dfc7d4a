package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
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
import scripts.CreateTopic;
import scripts.FindController;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.EventRecords;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.FaultEvent;
import scripts.lib.core.events.RestoredEvent;
import scripts.lib.core.events.SendErrorEvent;
import support.Repository;

/** Checks that the event records agree with their copies in the standalone scripts and with released event streams. */
class EventRecordsTest {
    private static final Path EVENTS_PACKAGE = Repository.ROOT.resolve("scripts/lib/core/events");
    private static final Set<String> ENVELOPE = Set.of("ts", "source", "type");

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

    static List<Class<?>> standaloneRecords() throws Exception {
        Set<String> sharedTypes = libraryRecords().keySet();
        return Stream.of(
                        CreateTopic.class,
                        PerfTest.class,
                        FindController.class,
                        KillNode.class,
                        WatchIsr.class,
                        ResilientProducer.class)
                .flatMap(script -> Arrays.stream(script.getDeclaredClasses()))
                .filter(type -> type.isRecord() && type.getSimpleName().endsWith("Event"))
                .filter(type -> sharedTypes.contains(eventType(type)))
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
        assertEquals("send-error", EventRecords.type(new SendErrorEvent(1, 1, "", "", 0, null, 0, "", "", "")));
    }

    @ParameterizedTest
    @MethodSource("standaloneRecords")
    void aStandaloneScriptWritesTheSameJsonAsTheLibrary(Class<?> standalone) throws Exception {
        Class<?> library = libraryRecords().get(eventType(standalone));

        Map<String, Object> values = new HashMap<>();
        for (RecordComponent component : standalone.getRecordComponents()) {
            values.put(
                    component.getName(),
                    component.getName().matches("at|from")
                            ? Instant.ofEpochSecond(values.size()).toString()
                            : sampleValue(component, values.size()));
        }

        JSON jackson = JSON.std.with(JSON.Feature.WRITE_RECORD_FIELDS_IN_DECLARATION_ORDER);
        assertEquals(
                JSON.std.asString(EventRecords.fields(create(library, values))),
                jackson.asString(create(standalone, values)));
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
        int faults = 0;
        for (Map<String, Object> released : releasedEvents()) {
            if ("fault".equals(released.get("type"))) {
                assertSameFields(released, toFault(new Event(released)));
                faults++;
            } else if ("restored".equals(released.get("type"))) {
                assertSameFields(released, toRestored(new Event(released)));
            }
        }

        assertTrue(faults > 0, "tests/released has no fault event");
    }

    private static FaultEvent toFault(Event event) {
        return new FaultEvent(
                event.id("node"),
                event.text("name", null),
                event.text("mode", null),
                event.text("runtime", null),
                Event.instant(event.at()),
                event.optionalLong("burstMs"),
                event.optionalLong("everyMs"));
    }

    private static RestoredEvent toRestored(Event event) {
        return new RestoredEvent(
                event.id("node"), event.text("name", null), event.text("runtime", null), Event.instant(event.at()));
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
