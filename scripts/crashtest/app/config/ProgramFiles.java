package scripts.crashtest.app.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import scripts.lib.core.cli.TextFile;

/**
 * Finds and reads the files that may configure a program: in the working directory, and wherever its command points.
 */
public final class ProgramFiles {
    /** @param isNamed false if the file was read only because it is in the working directory */
    public record Text(String name, String place, String content, boolean isNamed) {
        /** Returns the profile in a name such as application-dev.yaml. */
        public Optional<String> profile() {
            Matcher usualName = FRAMEWORK_FILE.matcher(name);
            return Optional.ofNullable(usualName.matches() ? usualName.group("profile") : null);
        }
    }

    private static final Pattern FRAMEWORK_FILE = Pattern.compile("(?:BOOT-INF/classes/|META-INF/)?(?:config/)?"
            + "(?:application|bootstrap|microprofile-config)(?:-(?<profile>[\\w-]+))?\\.(?:properties|ya?ml)");
    private static final List<String> DIRECTORIES =
            List.of("src/main/resources/META-INF", "src/main/resources", "META-INF", "", "config");

    /** A program without a framework is likely to read such a file in its own directory or in the working directory. */
    private static final Pattern USUAL_FILE =
            Pattern.compile("(?:config|settings|database)\\.(?:properties|ya?ml|json|toml|ini|conf|cfg)");

    private static final List<String> PROJECT_FILES = List.of(".env", "pom.xml", "build.gradle", "build.gradle.kts");
    private static final Pattern CLASS_PATH = Pattern.compile(".*(\\.jar|[/\\\\]classes[/\\\\].*)");
    private static final int MAX_FILE_BYTES = 1_000_000;

    private final Path directory;
    private final String command;
    private final List<Text> texts = new ArrayList<>();
    private final Set<Path> visited = new HashSet<>();
    private boolean hasReachedCommand;
    private boolean hasMicronautJar;

    public ProgramFiles(Path directory, String command) {
        this.directory = directory;
        this.command = command;
        readDirectory(directory);
        readMatching(directory, USUAL_FILE);
        PROJECT_FILES.forEach(name -> readFile(directory.resolve(name)));

        hasReachedCommand = true;
        readNamedIn(command);
        scripts().forEach(script -> script.commands().ifPresent(this::readNamedIn));
        scripts().forEach(script -> readMatching(Path.of(script.place()).resolveSibling(""), USUAL_FILE));
    }

    /** The files that take precedence come later. */
    public List<Text> texts() {
        return List.copyOf(texts);
    }

    public List<ScriptText> scripts() {
        return texts.stream()
                .filter(text -> ScriptText.NAME.matcher(text.name).matches())
                .map(text -> new ScriptText(text.place, text.content))
                .toList();
    }

    public boolean hasMicronautJar() {
        return hasMicronautJar;
    }

    private void readNamedIn(String line) {
        for (String word : line.split("[\\s'\",=" + File.pathSeparator + "]+")) {
            if (word.matches("(\\w:)?[\\w./\\\\+@-]+\\*?")) {
                readNamed(word);
            }
        }
    }

    private void readNamed(String word) {
        if (word.endsWith("*")) {
            list(directory.resolve(word.substring(0, word.length() - 1))).forEach(this::readJar);
        } else if (word.endsWith(".jar")) {
            // quarkus-run.jar only starts the application, which is in the directory "app" beside it.
            readJar(directory.resolve(word));
            list(directory.resolve(word).resolveSibling("app")).forEach(this::readJar);
        } else if (SettingsFile.NAME.matcher(word).matches()
                || ScriptText.NAME.matcher(word).matches()) {
            readFile(directory.resolve(word));
        } else if (Files.isDirectory(directory.resolve(word))) {
            readDirectory(directory.resolve(word));
        } else if (word.matches("(.*/)?bin/[^/]+")) {
            // Gradle's start script has the application's JAR files in the directory "lib" beside its own.
            hasMicronautJar |= list(directory.resolve(word).resolveSibling("../lib")).stream()
                    .anyMatch(jar -> jar.getFileName().toString().startsWith("micronaut-"));
        }
    }

    private void readDirectory(Path root) {
        DIRECTORIES.forEach(name -> readMatching(root.resolve(name), FRAMEWORK_FILE));
    }

    private void readMatching(Path parent, Pattern name) {
        list(parent).stream()
                .filter(file -> name.matcher(file.getFileName().toString()).matches())
                .forEach(this::readFile);
    }

    private static List<Path> list(Path parent) {
        try (Stream<Path> files = Files.list(parent.toAbsolutePath())) {
            return files.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException absent) {
            return List.of();
        }
    }

    private void readFile(Path file) {
        if (!Files.isRegularFile(file) || !visited.add(file.toAbsolutePath().normalize())) {
            return;
        }
        try (InputStream in = Files.newInputStream(file)) {
            read(file.getFileName().toString(), file.toString(), in);
        } catch (IOException e) {
            // The application can't read the file either.
        }
    }

    private void readJar(Path file) {
        try (ZipFile jar = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                hasMicronautJar |= entry.getName().matches("(io|META-INF)/micronaut/.*");
                if (FRAMEWORK_FILE.matcher(entry.getName()).matches()) {
                    read(entry.getName(), entry.getName() + " in " + file, jar.getInputStream(entry));
                }
            }
        } catch (IOException e) {
            // The file isn't a JAR, or the command refers to it from another directory.
        }
    }

    private void read(String name, String place, InputStream in) throws IOException {
        String content = new String(TextFile.decode(in).readNBytes(MAX_FILE_BYTES), UTF_8);
        Text text = new Text(name, place, content, hasReachedCommand || command.contains(name));
        texts.add(CLASS_PATH.matcher(place).matches() ? 0 : texts.size(), text);
    }
}
