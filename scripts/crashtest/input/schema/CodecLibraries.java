//DEPS io.get-coursier:interface:1.0.31
//RESOURCES codecs/=../../codecs/[A-Z]*.java

package scripts.crashtest.input.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import coursierapi.Dependency;
import coursierapi.Fetch;
import coursierapi.Publication;
import coursierapi.error.CoursierError;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.Platform;

/**
 * Downloads the Avro and Protobuf libraries when a run first needs them. All commands share one build, so a //DEPS line
 * would make every user download them. The codecs that use them are therefore compiled here, and not in that build.
 */
public final class CodecLibraries {
    private static final String PROTOBUF_VERSION = "4.37.1";

    // The first class of each list is the codec.
    private static final List<String> AVRO_CLASSES = List.of("AvroCodec", "AvroReader", "AvroWriter");
    private static final List<String> PROTOBUF_CLASSES =
            List.of("ProtobufCodec", "ProtobufCommonFiles", "ProtobufPrinter");

    private static final Map<SchemaFormat, SchemaCodec.Parser> PARSERS = new EnumMap<>(SchemaFormat.class);

    private CodecLibraries() {}

    /** Throws {@link Cli.Exit} if the libraries can't be downloaded. */
    public static List<File> jars(SchemaFormat format) {
        Dependency library = format == SchemaFormat.AVRO
                ? Dependency.of("org.apache.avro", "avro", "1.12.2")
                : Dependency.of("com.google.protobuf", "protobuf-java-util", PROTOBUF_VERSION);
        Fetch fetch = Fetch.create().addDependencies(library);
        if (format == SchemaFormat.PROTOBUF) {
            fetch.addDependencies(Dependency.of("com.google.api.grpc", "proto-google-common-protos", "2.85.0"));
        }
        return download(fetch, library);
    }

    /** Returns Google's compiler for Protobuf, because its Java library can't read a .proto file. */
    public static synchronized File protoc() {
        Dependency compiler = Dependency.of("com.google.protobuf", "protoc", PROTOBUF_VERSION)
                .withPublication(new Publication("protoc", "exe", "exe", Platform.mavenClassifier()));
        File file = download(Fetch.create().addDependencies(compiler).addArtifactTypes("exe"), compiler)
                .get(0);
        if (!file.canExecute() && !file.setExecutable(true)) {
            throw new Cli.Exit(Cli.FAILED, "Cannot make " + file + " executable.");
        }
        return file;
    }

    private static List<File> download(Fetch fetch, Dependency library) {
        try {
            return fetch.fetch();
        } catch (CoursierError e) {
            throw new Cli.Exit(
                    Cli.FAILED,
                    "Couldn't download " + library.getModule().getName() + " from Maven Central ("
                            + e.getMessage().lines().findFirst().orElse("unknown error")
                            + "). Check your network connection.");
        }
    }

    static synchronized SchemaCodec.Parser parserFor(SchemaFormat format) {
        if (format == SchemaFormat.JSON) {
            return (text, references) -> new JsonCodec(text);
        }

        return PARSERS.computeIfAbsent(format, unused -> {
            try {
                return load(format == SchemaFormat.AVRO ? AVRO_CLASSES : PROTOBUF_CLASSES, jars(format));
            } catch (IOException | ReflectiveOperationException | URISyntaxException e) {
                throw new Cli.Exit(Cli.FAILED, "Cannot load the codec for " + format + ": " + Cli.reason(e) + ".");
            }
        });
    }

    private static SchemaCodec.Parser load(List<String> names, List<File> jars)
            throws IOException, ReflectiveOperationException, URISyntaxException {
        Path classes = Files.createTempDirectory("kraft-lab-codec");
        try {
            compile(names, jars, classes);
            List<URL> locations = new ArrayList<>(List.of(classes.toUri().toURL()));
            for (File jar : jars) {
                locations.add(jar.toURI().toURL());
            }

            var loader = new URLClassLoader(locations.toArray(URL[]::new), SchemaCodec.class.getClassLoader());
            return (SchemaCodec.Parser) loader.loadClass("scripts.crashtest.codecs." + names.get(0))
                    .getField("PARSER")
                    .get(null);
        } finally {
            try (Stream<Path> files = Files.walk(classes)) {
                files.forEach(file -> file.toFile().deleteOnExit());
            }
        }
    }

    private static void compile(List<String> names, List<File> jars, Path classes)
            throws IOException, URISyntaxException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IOException("that needs a JDK, but this Java has no compiler");
        }

        File own = new File(SchemaCodec.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String classPath = Stream.concat(jars.stream(), Stream.of(own))
                .map(File::toString)
                .collect(Collectors.joining(File.pathSeparator));
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-classpath", classPath, "-d", classes.toString()));
        for (String name : names) {
            Path source = classes.resolve(name + ".java");
            try (InputStream in = CodecLibraries.class.getResourceAsStream("/codecs/" + name + ".java")) {
                Files.copy(in, source);
            }
            arguments.add(source.toString());
        }

        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        if (compiler.run(null, errors, errors, arguments.toArray(String[]::new)) != 0) {
            throw new IOException(errors.toString(UTF_8));
        }
    }
}
