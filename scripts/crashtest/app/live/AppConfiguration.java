package scripts.crashtest.app.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import scripts.crashtest.app.config.ScriptText;
import scripts.crashtest.app.config.Setting;
import scripts.crashtest.app.config.SettingsFile;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;

/** Finds the settings that an application declares, and the environment variable that overrides each of them. */
final class AppConfiguration {
    private static final Pattern FILE_NAME = Pattern.compile("(?:BOOT-INF/classes/|META-INF/)?(?:config/)?"
            + "(?:application|bootstrap|microprofile-config)(?:-(?<profile>[\\w-]+))?\\.(?:properties|ya?ml)");
    private static final List<String> DIRECTORIES =
            List.of("src/main/resources/META-INF", "src/main/resources", "META-INF", "", "config");
    private static final List<String> BUILD_FILES = List.of("pom.xml", "build.gradle", "build.gradle.kts");
    private static final int MAX_FILE_BYTES = 1_000_000;

    /** A program without a framework is likely to read such a file in its own directory or in the working directory. */
    private static final Pattern USUAL_FILE =
            Pattern.compile("(?:config|settings|database)\\.(?:properties|ya?ml|json|toml|ini|conf|cfg)");

    /** The files on the class path have the lowest precedence. */
    private static final Pattern CLASS_PATH = Pattern.compile(".*(\\.jar|[/\\\\]classes[/\\\\].*)");

    private static final Pattern PROFILE_CHOICE = Pattern.compile("(?i)quarkus[._]profile=([\\w,-]+)");
    private static final Pattern NAMED_STREAM = Pattern.compile("kafka\\.streams\\.(?!default\\.)[^.]+\\.");
    private static final Pattern DEV_MODE = Pattern.compile("quarkus[: ]?(?i:dev)\\b");

    /** Has a sentence for each file whose settings couldn't be overridden. */
    final List<String> warnings = new ArrayList<>();

    /** Has the settings of all profiles. The files that take precedence come later. */
    final List<Setting> settings = new ArrayList<>();

    final List<ScriptText> scripts = new ArrayList<>();

    /** These files were read only because they are in the working directory. */
    final Set<String> unnamedPlaces = new HashSet<>();

    private final Set<String> variables = new TreeSet<>();
    private final Set<String> baseSettings = new HashSet<>();
    private final Map<String, String> streamsByProfileSetting = new HashMap<>();
    private final String line;
    private final Set<String> activeProfiles;
    private final Set<Path> visited = new HashSet<>();
    private boolean usesMicronaut;
    private boolean usesQuarkus;

    /** Searches the working directory, the files and directories that the command names, and the environment. */
    AppConfiguration(Path directory, List<String> command, Map<String, String> environment) {
        line = String.join(" ", command);
        activeProfiles = findProfiles(line, environment);
        usesMicronaut = Stream.of("io.micronaut", "mn:run", "KAFKA_STATE_DIR=").anyMatch(line::contains);
        variables.addAll(environment.keySet());

        usesQuarkus = line.contains("quarkus");

        readDirectory(directory);
        readUsualFiles(directory);
        readFile(directory.resolve(".env"));
        BUILD_FILES.forEach(name -> readFile(directory.resolve(name)));
        settings.stream()
                .map(Setting::place)
                .filter(place -> !line.contains(Path.of(place).getFileName().toString()))
                .forEach(unnamedPlaces::add);

        readNamedIn(directory, line);
        List.copyOf(scripts).forEach(script -> script.commands().ifPresent(text -> readNamedIn(directory, text)));
        List.copyOf(scripts)
                .forEach(script -> readUsualFiles(Path.of(script.place()).resolveSibling("")));
        readText("settings.json", "SPRING_APPLICATION_JSON", environment.getOrDefault("SPRING_APPLICATION_JSON", ""));

        // Micronaut would create a stream that only an inactive environment declares, and fail on its empty topology.
        streamsByProfileSetting.forEach((setting, stream) -> {
            if (baseSettings.stream().anyMatch(base -> base.startsWith(stream))) {
                variables.add(variableFor(setting));
            }
        });
    }

    private static Set<String> findProfiles(String line, Map<String, String> environment) {
        Matcher choice = PROFILE_CHOICE.matcher(line);
        String usual = DEV_MODE.matcher(line).find() ? "dev" : "prod";
        String chosen = choice.find() ? choice.group(1) : environment.getOrDefault("QUARKUS_PROFILE", usual);
        return Set.copyOf(List.of(chosen.split(",")));
    }

    /** Returns the names of the variables that would override the declared settings. */
    Stream<String> variables() {
        return variables.stream();
    }

    /** Quarkus uses the profile "prod" unless another one is chosen. Spring and Micronaut don't. */
    Set<String> frameworkProfiles() {
        return usesQuarkus ? activeProfiles : Set.of();
    }

    boolean usesMicronaut() {
        return usesMicronaut;
    }

    private void readUsualFiles(Path directory) {
        list(directory).stream()
                .filter(file ->
                        USUAL_FILE.matcher(file.getFileName().toString()).matches())
                .forEach(this::readFile);
    }

    private void readNamedIn(Path directory, String command) {
        for (String word : command.split("[\\s'\",=" + File.pathSeparator + "]+")) {
            if (word.matches("(\\w:)?[\\w./\\\\+@-]+\\*?")) {
                readNamed(directory, word);
            }
        }
    }

    private void readNamed(Path directory, String word) {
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
            usesMicronaut |= list(directory.resolve(word).resolveSibling("../lib")).stream()
                    .anyMatch(jar -> jar.getFileName().toString().startsWith("micronaut-"));
        }
    }

    private void readDirectory(Path directory) {
        DIRECTORIES.stream()
                .flatMap(name -> list(directory.resolve(name)).stream())
                .filter(file -> FILE_NAME.matcher(file.getFileName().toString()).matches())
                .forEach(this::readFile);
    }

    private static List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory.toAbsolutePath())) {
            return files.filter(Files::isRegularFile).toList();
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
                usesMicronaut |= entry.getName().matches("(io|META-INF)/micronaut/.*");
                if (FILE_NAME.matcher(entry.getName()).matches()) {
                    read(entry.getName(), entry.getName() + " in " + file, jar.getInputStream(entry));
                }
            }
        } catch (IOException e) {
            // The file isn't a JAR, or the command refers to it from another directory.
        }
    }

    private void read(String name, String place, InputStream in) throws IOException {
        readText(name, place, new String(TextFile.decode(in).readNBytes(MAX_FILE_BYTES), UTF_8));
    }

    private void readText(String name, String place, String text) {
        usesMicronaut |= text.contains("io.micronaut");

        if (ScriptText.NAME.matcher(name).matches()) {
            scripts.add(new ScriptText(place, text));
        }

        Matcher usualName = FILE_NAME.matcher(name);
        Optional<String> fileProfile = Optional.ofNullable(usualName.matches() ? usualName.group("profile") : null);
        boolean canBeOverridden = name.matches(".*\\.(properties|ya?ml)");
        List<Setting> found = new ArrayList<>();
        try {
            for (Setting setting : SettingsFile.read(name, place, text)) {
                Setting plain = setting.withoutPrefix().orElse(setting);
                found.add(plain.inProfile(fileProfile.filter(profile -> !line.contains(name))));
                if (canBeOverridden && !setting.name().contains("#")) {
                    declare(
                            plain.name(),
                            setting.withoutPrefix().flatMap(Setting::profiles).or(() -> fileProfile));
                }
                usesQuarkus |= setting.name().matches("(%|quarkus\\.|mp\\.).*");
            }
        } catch (IOException e) {
            if (canBeOverridden) {
                warnings.add("Warning: " + Cli.printable(place) + " " + e.getMessage() + ", so its addresses and its"
                        + " state directory may not be overridden.");
            }
        }

        settings.addAll(CLASS_PATH.matcher(place).matches() ? 0 : settings.size(), found);
    }

    private void declare(String setting, Optional<String> profiles) {
        usesMicronaut |= setting.startsWith("micronaut.");
        if (profiles.isPresent()) {
            Stream.of(profiles.get().split(",")).forEach(profile -> add(setting, profile));
        } else {
            baseSettings.add(setting);
            variables.add(variableFor(setting));
        }
    }

    /**
     * Quarkus recognizes the dashes in a channel's variable only if an active profile declares that setting. Otherwise,
     * it would invent a further channel, so the variable is limited to its profile.
     */
    private void add(String setting, String profile) {
        Matcher stream = NAMED_STREAM.matcher(setting);
        if (stream.lookingAt()) {
            streamsByProfileSetting.put(setting, stream.group());
            return;
        }

        boolean isInactiveChannel = setting.startsWith("mp.messaging.") && !activeProfiles.contains(profile);
        variables.add(isInactiveChannel ? toCapitals("%" + profile + "." + setting) : variableFor(setting));
    }

    /**
     * Spring and Micronaut read an underscore as a dot, which would split a name that the user has chosen, such as that
     * of a stream. They also accept a variable that is spelled like the setting.
     */
    private static String variableFor(String setting) {
        boolean isPlain = setting.matches("[a-z\\d.]+(-servers|-dir|-registry-url)?") || setting.startsWith("mp.");
        return isPlain ? toCapitals(setting) : setting;
    }

    private static String toCapitals(String setting) {
        return setting.replaceAll("[^A-Za-z\\d]", "_").toUpperCase(Locale.ROOT);
    }
}
