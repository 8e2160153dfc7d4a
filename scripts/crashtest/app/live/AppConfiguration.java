package scripts.crashtest.app.live;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
import scripts.crashtest.app.config.ProgramFiles;
import scripts.crashtest.app.config.ScriptText;
import scripts.crashtest.app.config.Setting;
import scripts.crashtest.app.config.SettingsFile;
import scripts.lib.core.cli.Cli;

/** Finds the settings that an application declares, and the environment variable that overrides each of them. */
final class AppConfiguration {
    private static final String SPRING_JSON = "SPRING_APPLICATION_JSON";
    private static final Pattern PROFILE_CHOICE = Pattern.compile("(?i)quarkus[._]profile=([\\w,-]+)");
    private static final Pattern NAMED_STREAM = Pattern.compile("kafka\\.streams\\.(?!default\\.)[^.]+\\.");
    private static final Pattern DEV_MODE = Pattern.compile("quarkus[: ]?(?i:dev)\\b");

    /** Has a sentence for each file whose settings couldn't be overridden. */
    final List<String> warnings = new ArrayList<>();

    /** Has the settings of all profiles. The files that take precedence come later. */
    final List<Setting> settings = new ArrayList<>();

    final List<ScriptText> scripts;

    /** These files were read only because they are in the working directory. */
    final Set<String> unnamedPlaces = new HashSet<>();

    private final Set<String> variables = new TreeSet<>();
    private final Set<String> baseSettings = new HashSet<>();
    private final Map<String, String> streamsByProfileSetting = new HashMap<>();
    private final String line;
    private final Set<String> activeProfiles;
    private boolean usesMicronaut;
    private boolean usesQuarkus;

    /** Searches the working directory, the files and directories that the command names, and the environment. */
    AppConfiguration(Path directory, List<String> command, Map<String, String> environment) {
        line = String.join(" ", command);
        activeProfiles = findProfiles(line, environment);
        ProgramFiles files = new ProgramFiles(directory, line);
        scripts = files.scripts();
        usesMicronaut = files.hasMicronautJar()
                || Stream.of("io.micronaut", "mn:run", "KAFKA_STATE_DIR=").anyMatch(line::contains);
        usesQuarkus = line.contains("quarkus");
        variables.addAll(environment.keySet());

        files.texts().forEach(this::read);
        read(new ProgramFiles.Text("settings.json", SPRING_JSON, environment.getOrDefault(SPRING_JSON, ""), true));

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

    private void read(ProgramFiles.Text file) {
        usesMicronaut |= file.content().contains("io.micronaut");
        if (!file.isNamed()) {
            unnamedPlaces.add(file.place());
        }

        boolean canBeOverridden = file.name().matches(".*\\.(properties|ya?ml)");
        try {
            for (Setting setting : SettingsFile.read(file.name(), file.place(), file.content())) {
                Optional<Setting> prefixed = setting.withoutPrefix();
                Setting plain = prefixed.orElse(setting);
                settings.add(plain.inProfile(file.profile().filter(_ -> !line.contains(file.name()))));
                if (canBeOverridden && !setting.name().contains("#")) {
                    declare(plain.name(), prefixed.flatMap(Setting::profiles).or(file::profile));
                }
                usesQuarkus |= setting.name().matches("(%|quarkus\\.|mp\\.).*");
            }
        } catch (IOException e) {
            if (canBeOverridden) {
                warnings.add("Warning: " + Cli.printable(file.place()) + " " + e.getMessage() + ", so its addresses"
                        + " and its state directory may not be overridden.");
            }
        }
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
