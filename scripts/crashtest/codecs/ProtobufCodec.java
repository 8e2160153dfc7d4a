package scripts.crashtest.codecs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import scripts.crashtest.input.schema.CodecLibraries;
import scripts.crashtest.input.schema.SchemaCodec;
import scripts.crashtest.input.schema.SchemaFile;

/** Converts between Protobuf and its standard JSON form. CodecLibraries compiles this file when it is needed. */
public final class ProtobufCodec implements SchemaCodec {
    public static final Parser PARSER = ProtobufCodec::new;

    private static final String FILE_NAME = "definition.proto";
    private static final List<FileDescriptor> WELL_KNOWN_FILES = List.of(
            AnyProto.getDescriptor(),
            ApiProto.getDescriptor(),
            DescriptorProtos.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(),
            SourceContextProto.getDescriptor(),
            StructProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            TypeProto.getDescriptor(),
            WrappersProto.getDescriptor());

    /** Every file that this one may import, directly or not, by its name. */
    private final Map<String, FileDescriptor> imports = new LinkedHashMap<>();

    private final FileDescriptorProto definition;
    private final FileDescriptor file;
    private final JsonFormat.Parser parser;
    private final ProtobufPrinter printer;

    private ProtobufCodec(String text, Map<String, SchemaCodec> references) {
        WELL_KNOWN_FILES.forEach(known -> imports.put(known.getName(), known));
        references.forEach((name, codec) -> addImport(name, (ProtobufCodec) codec));

        try {
            // The clients for other languages than Java register a compiled definition, in Base64.
            if (text.matches("[A-Za-z0-9+/=]+")) {
                definition = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text));
                addUnregistered(definition.getDependencyList());
            } else {
                addUnregistered(SchemaFile.importsIn(text));
                definition = compile(text);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }

        file = link(definition);
        JsonFormat.TypeRegistry types =
                JsonFormat.TypeRegistry.newBuilder().add(file.getMessageTypes()).build();
        parser = JsonFormat.parser().usingTypeRegistry(types);
        printer = new ProtobufPrinter(types);
    }

    private void addImport(String name, ProtobufCodec imported) {
        imported.imports.forEach(imports::putIfAbsent);
        imports.putIfAbsent(
                name, link(imported.definition.toBuilder().setName(name).build()));
    }

    private void addUnregistered(List<String> names) throws IOException {
        for (String name : names) {
            if (!imports.containsKey(name)) {
                ProtobufCommonFiles.find(name).ifPresent(text -> addImport(name, new ProtobufCodec(text, Map.of())));
            }
        }
    }

    /** A type from a missing file becomes a message without fields, so all of its content is printed as unknown. */
    private FileDescriptor link(FileDescriptorProto unlinked) {
        FileDescriptor[] known = unlinked.getDependencyList().stream()
                .filter(imports::containsKey)
                .map(imports::get)
                .toArray(FileDescriptor[]::new);
        try {
            return FileDescriptor.buildFrom(unlinked, known, true);
        } catch (DescriptorValidationException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private FileDescriptorProto compile(String text) throws IOException {
        String protoc = CodecLibraries.protoc().toString();
        Path directory = Files.createTempDirectory("kraft-lab-protoc");
        try {
            FileDescriptorSet.Builder known = FileDescriptorSet.newBuilder();
            imports.values().forEach(imported -> known.addFile(imported.toProto()));
            Files.write(directory.resolve("in"), known.build().toByteArray());
            Files.writeString(directory.resolve(FILE_NAME), text);

            Process process = new ProcessBuilder(
                            protoc, "-I.", "--descriptor_set_in=in", "--descriptor_set_out=out", FILE_NAME)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            String messages = new String(process.getInputStream().readAllBytes(), UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                String first = messages.lines()
                        .filter(line -> !line.matches("(?i).*warning.*"))
                        .findFirst()
                        .orElse("protoc failed.");
                throw new IOException(first.replaceFirst(FILE_NAME + ":(\\d+):\\d+:", "Line $1:"));
            }
            return FileDescriptorSet.parseFrom(Files.readAllBytes(directory.resolve("out")))
                    .getFile(0);
        } finally {
            for (String name : List.of("in", "out", FILE_NAME, "")) {
                Files.deleteIfExists(directory.resolve(name));
            }
        }
    }

    private static Stream<Descriptor> withNestedTypes(Descriptor type) {
        return Stream.concat(Stream.of(type), type.getNestedTypes().stream().flatMap(ProtobufCodec::withNestedTypes));
    }

    private List<Descriptor> allTypes() {
        return file.getMessageTypes().stream()
                .flatMap(ProtobufCodec::withNestedTypes)
                .toList();
    }

    @Override
    public List<Integer> findMessage(Optional<String> name) {
        String names = file.getMessageTypes().stream().map(Descriptor::getName).collect(Collectors.joining(", "));
        Descriptor found = allTypes().stream()
                .filter(type -> name.isEmpty() || ("." + type.getFullName()).endsWith("." + name.get()))
                .min(Comparator.comparing(type -> type.getContainingType() != null))
                .orElseThrow(() -> new IllegalArgumentException(
                        names.isEmpty() ? "It defines no message." : "Its messages are " + names + "."));

        List<Integer> indexes = new ArrayList<>();
        for (Descriptor type = found; type != null; type = type.getContainingType()) {
            indexes.add(0, type.getIndex());
        }
        return indexes;
    }

    private Descriptor typeAt(List<Integer> indexes) {
        Descriptor type = file.getMessageTypes().get(indexes.get(0));
        for (int index : indexes.subList(1, indexes.size())) {
            type = type.getNestedTypes().get(index);
        }
        return type;
    }

    @Override
    public String identity() {
        return allTypes().stream()
                .map(type -> type.getFullName()
                        + type.getFields().stream().map(ProtobufCodec::describe).toList())
                .collect(Collectors.joining(
                        "\n", "", definition.getEnumTypeList().toString()));
    }

    private static String describe(FieldDescriptor field) {
        FieldDescriptor.JavaType kind = field.getJavaType();
        String target = kind == FieldDescriptor.JavaType.MESSAGE
                ? field.getMessageType().getFullName()
                : "";
        Object values =
                kind == FieldDescriptor.JavaType.ENUM ? field.getEnumType().getValues() : "";
        String oneof = field.getRealContainingOneof() == null
                ? ""
                : field.getRealContainingOneof().getName();
        return List.of(
                        field.getNumber(),
                        field.getName(),
                        field.getType(),
                        field.isRepeated(),
                        field.hasPresence(),
                        oneof,
                        target,
                        values)
                .toString();
    }

    @Override
    public String serialized() {
        return Base64.getEncoder().encodeToString(definition.toByteArray());
    }

    @Override
    public byte[] encode(String json, List<Integer> message) {
        Descriptor type = typeAt(message);
        DynamicMessage.Builder builder = DynamicMessage.newBuilder(type);
        try {
            parser.merge(json, builder);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(explain(type, json, e), e);
        }

        if (!builder.isInitialized()) {
            throw new IllegalArgumentException(
                    "The field '" + builder.findInitializationErrors().get(0) + "' is required, but missing.");
        }
        return builder.build().toByteArray();
    }

    private String explain(Descriptor type, String json, InvalidProtocolBufferException problem) {
        try {
            String path = findMisfit(type, JsonParser.parseString(json));
            return (path.isEmpty() ? "" : "The field '" + path.substring(1) + "' is wrong. ") + problem.getMessage();
        } catch (JsonParseException e) {
            return "It isn't valid JSON.";
        }
    }

    /** Most of the library's errors don't name the field, so this tries each one alone. The path starts with a dot. */
    private String findMisfit(Descriptor type, JsonElement json) {
        if (json.isJsonArray()) {
            return StreamSupport.stream(json.getAsJsonArray().spliterator(), false)
                    .map(item -> findMisfit(type, item))
                    .filter(path -> !path.isEmpty())
                    .findFirst()
                    .orElse("");
        }

        for (String name : json.isJsonObject() ? json.getAsJsonObject().keySet() : List.<String>of()) {
            JsonObject alone = new JsonObject();
            alone.add(name, json.getAsJsonObject().get(name));
            try {
                parser.merge(alone.toString(), DynamicMessage.newBuilder(type));
            } catch (InvalidProtocolBufferException e) {
                return "." + name
                        + type.getFields().stream()
                                .filter(field -> List.of(field.getName(), field.getJsonName())
                                        .contains(name))
                                .filter(field ->
                                        field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField())
                                .map(field -> findMisfit(field.getMessageType(), alone.get(name)))
                                .collect(Collectors.joining());
            }
        }
        return "";
    }

    /** Unknown fields at the top suggest another schema, and the raw bytes then show more than the JSON would. */
    @Override
    public String decode(byte[] payload, List<Integer> message) {
        try {
            DynamicMessage decoded = DynamicMessage.parseFrom(typeAt(message), payload);
            if (!decoded.getUnknownFields().asMap().isEmpty()) {
                throw new InvalidProtocolBufferException("The record has unknown fields.");
            }
            return printer.print(decoded);
        } catch (InvalidProtocolBufferException | RuntimeException e) {
            throw new IllegalArgumentException("The record doesn't fit its schema.", e);
        }
    }
}
