package scripts.crashtest.codecs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;

/** Supplies the files that Confluent's serializers import without registering them. */
final class ProtobufCommonFiles {
    /** Maven Central has no artifact with Confluent's files, so these declare only their names and field numbers. */
    private static final Map<String, String> CONFLUENT_FILES = Map.of(
            "confluent/type/decimal.proto",
            "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }",
            "confluent/type/variant.proto",
            "package confluent.type; message Variant { bytes metadata = 1; bytes value = 2; }",
            "confluent/types/decimal.proto",
            "import public 'confluent/type/decimal.proto';",
            "confluent/types/variant.proto",
            "import public 'confluent/type/variant.proto';",
            "confluent/meta.proto",
            "package confluent; import 'google/protobuf/descriptor.proto';"
                    + "message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }"
                    + "message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3;"
                    + " repeated Rule rules = 4; }"
                    + metaOption("File", "file")
                    + metaOption("Message", "message")
                    + metaOption("Field", "field")
                    + metaOption("Enum", "enum")
                    + metaOption("EnumValue", "enum_value"));

    private ProtobufCommonFiles() {}

    private static String metaOption(String target, String prefix) {
        return "extend google.protobuf." + target + "Options { Meta " + prefix + "_meta = 1088; }";
    }

    /** Returns the text of a file. Google's files are resources of proto-google-common-protos. */
    static Optional<String> find(String name) throws IOException {
        if (!name.matches("google/[\\w/]+\\.proto")) {
            return Optional.ofNullable(CONFLUENT_FILES.get(name)).map(text -> "syntax = 'proto3';" + text);
        }

        try (InputStream in = ProtobufCommonFiles.class.getResourceAsStream("/" + name)) {
            return in == null ? Optional.empty() : Optional.of(new String(in.readAllBytes(), UTF_8));
        }
    }
}
