package scripts.lib.experiments.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Finds the channels of a Quarkus application that have their own bootstrap address. Only a variable with the channel's
 * name overrides such an address.
 */
final class QuarkusChannels {
    private static final Pattern PROPERTY =
            Pattern.compile("mp\\.messaging\\.(incoming|outgoing)\\.(\"[^\"\\n]+\"|[\\w-]+)\\.");
    private static final Pattern VARIABLE = Pattern.compile("MP_MESSAGING_(INCOMING|OUTGOING)_\\w+_BOOTSTRAP_SERVERS");
    private static final Pattern YAML_KEY = Pattern.compile("( *)([\\w.\"%-]+):.*");
    private static final Pattern CONFIGURATION =
            Pattern.compile("(application(-\\w+)?|(META-INF/)?microprofile-config)\\.(properties|ya?ml)");
    private static final List<String> DIRECTORIES = List.of("", "config", "src/main/resources");

    private final Set<String> variables = new TreeSet<>();

    private QuarkusChannels() {}

    /** Searches the working directory, the JAR files in the command, and the inherited environment. */
    static Set<String> bootstrapVariables(Path directory, List<String> command, Map<String, String> environment) {
        QuarkusChannels channels = new QuarkusChannels();
        environment.keySet().stream().filter(VARIABLE.asMatchPredicate()).forEach(channels.variables::add);
        DIRECTORIES.forEach(name -> list(directory.resolve(name)).forEach(channels::readFile));

        command.stream()
                .flatMap(word -> Stream.of(word.split("[\\s:;'\"]+")))
                .filter(word -> word.matches("[\\w./\\\\+@-]+\\.jar"))
                .map(directory::resolve)
                .forEach(jar -> {
                    // quarkus-run.jar only starts the application, which is in the directory "app" beside it.
                    channels.readJar(jar);
                    list(jar.resolveSibling("app")).forEach(channels::readJar);
                });
        return channels.variables;
    }

    private static List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory.toAbsolutePath())) {
            return files.filter(Files::isRegularFile).toList();
        } catch (IOException absent) {
            return List.of();
        }
    }

    private void readFile(Path file) {
        try {
            if (CONFIGURATION.matcher(file.getFileName().toString()).matches()) {
                read(Files.readString(file, ISO_8859_1));
            }
        } catch (IOException e) {
            // The application can't read the file either.
        }
    }

    private void readJar(Path file) {
        try (ZipFile jar = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (CONFIGURATION.matcher(entry.getName()).matches()) {
                    read(new String(jar.getInputStream(entry).readAllBytes(), ISO_8859_1));
                }
            }
        } catch (IOException e) {
            // The file isn't a JAR, or the command refers to it from another directory.
        }
    }

    private void read(String text) {
        Stream.concat(text.lines(), yamlPaths(text).stream())
                .filter(line -> line.contains("bootstrap.servers"))
                .flatMap(line -> PROPERTY.matcher(line).results())
                .map(channel -> channel.group() + "bootstrap.servers")
                .forEach(name ->
                        variables.add(name.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT)));
    }

    /** Joins each key of a YAML file with the keys that enclose it. */
    private static List<String> yamlPaths(String text) {
        List<String> paths = new ArrayList<>();
        NavigableMap<Integer, String> keysByIndentation = new TreeMap<>();
        text.lines().map(YAML_KEY::matcher).filter(Matcher::matches).forEach(line -> {
            int indentation = line.group(1).length();
            keysByIndentation.tailMap(indentation).clear();
            keysByIndentation.put(indentation, line.group(2));
            paths.add(String.join(".", keysByIndentation.values()));
        });
        return paths;
    }
}
