package scripts.crashtest.app.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Works out which value each setting has in this run, after the profiles, the overrides and the placeholders. */
public final class ActiveSettings {
    private static final Pattern ARGUMENT =
            Pattern.compile("(?<![^\\s'\"])(?:(?:--|-D)?([A-Za-z_][\\w.-]*)=|--([\\w.-]+) +(?!-))['\"]?([^\\s'\"]*)");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(?:env[.:])?([\\w.-]+)(?::-?([^{}]*))?}");
    private static final int MAX_PLACEHOLDER_DEPTH = 5;

    /** The first of these that is set chooses the profiles. */
    private static final List<String> PROFILE_KEYS = List.of(
            "springbootrunprofiles",
            "springprofilesactive",
            "quarkusprofile",
            "mpconfigprofile",
            "micronautenvironments",
            "springprofilesdefault",
            "profile",
            "appenv",
            "nodeenv",
            "railsenv",
            "environment",
            "env");

    private static final List<String> JVM_OPTION_KEYS = List.of("javatooloptions", "jdkjavaoptions", "javaopts");

    /** A file without a framework may have a section for each environment, and a script may have a constant. */
    private static final Pattern SECTION_PROFILE = Pattern.compile("(?i)\\W*(prod|production|staging|qa|uat)[._\\W].*");

    private static final Pattern FRAMEWORK_VARIABLE = Pattern.compile("(SPRING|QUARKUS|MICRONAUT)_.*");

    private final Map<String, Setting> declaredByKey = new LinkedHashMap<>();
    private final Map<String, Setting> inheritedByKey = new LinkedHashMap<>();
    private final Map<String, Setting> givenByKey = new LinkedHashMap<>();
    private final Set<String> usedKeys = new HashSet<>();
    private final List<String> profiles = new ArrayList<>();
    private final List<Setting> literals = new ArrayList<>();

    /**
     * @param declared the settings in the files, of which a later one overrides an earlier one
     * @param frameworkProfiles the profiles that are active without being named
     * @param imposed the variables that crash-test sets
     */
    public ActiveSettings(
            List<Setting> declared,
            List<ScriptText> scripts,
            Set<String> frameworkProfiles,
            String command,
            Map<String, String> environment,
            Collection<String> imposed) {
        environment.forEach((name, value) -> put(inheritedByKey, name, value, "the environment"));
        imposed.forEach(name -> put(givenByKey, name, "", "crash-test"));
        JVM_OPTION_KEYS.stream()
                .flatMap(key -> Stream.ofNullable(inheritedByKey.get(key)))
                .forEach(options -> give(options.value(), options.name()));
        scripts.forEach(script -> script.commands().ifPresent(commands -> give(commands, script.place())));
        give(command, "the command");

        declared.stream().filter(setting -> setting.profiles().isEmpty()).forEach(this::declare);
        chooseProfiles(frameworkProfiles);
        declared.stream()
                .filter(this::isActive)
                .sorted(Comparator.comparingInt(this::precedenceOf))
                .forEach(this::declare);

        for (ScriptText script : scripts) {
            script.inputNames().forEach(name -> usedKeys.add(Setting.keyOf(name)));
            literals.addAll(
                    script.literals(name -> findOverride(Setting.keyOf(name)).isPresent()));
        }
    }

    private static void put(Map<String, Setting> settings, String name, String value, String place) {
        settings.put(Setting.keyOf(name), new Setting(name, value, Optional.empty(), place));
    }

    /** An option's value may be a further option, as in --args=--name=value, or a variable for a container. */
    private void give(String arguments, String place) {
        for (MatchResult argument : ARGUMENT.matcher(arguments).results().toList()) {
            String name = Objects.requireNonNullElse(argument.group(1), argument.group(2));
            String value = argument.group(3);
            if (value.matches("(--|-D)?[\\w.-]+=.*") && (value.startsWith("-") || !name.matches("[A-Z_\\d]+"))) {
                give(value, place);
            } else {
                // A script may keep a variable that it has inherited, as in NAME=${NAME:-default}.
                put(givenByKey, name, value.contains("${" + name) ? expand(value) : value, place);
            }
        }
    }

    private void declare(Setting setting) {
        if (isActive(setting)) {
            declaredByKey.put(Setting.keyOf(setting.name()), setting);
        }
    }

    /** A profile overrides the general settings and the profiles before it. The variables in .env override them all. */
    private int precedenceOf(Setting setting) {
        return setting.place().endsWith(".env")
                ? Integer.MAX_VALUE
                : setting.profiles()
                        .map(name -> Math.max(0, profiles.lastIndexOf(name)))
                        .orElse(-1);
    }

    private void chooseProfiles(Set<String> frameworkProfiles) {
        activate("springprofilesinclude");
        PROFILE_KEYS.stream()
                .filter(key -> valueOf(key).isPresent())
                .findFirst()
                .ifPresentOrElse(this::activate, () -> profiles.add("default"));
        List.copyOf(profiles).forEach(profile -> activate(Setting.keyOf("spring.profiles.group." + profile)));
        profiles.addAll(frameworkProfiles);
    }

    private void activate(String key) {
        valueOf(key).ifPresent(names -> profiles.addAll(List.of(names.split("\\s*,\\s*"))));
    }

    private boolean isActive(Setting setting) {
        Matcher section = SECTION_PROFILE.matcher(setting.name());
        if (section.matches() && profiles.stream().noneMatch(section.group(1)::equalsIgnoreCase)) {
            return false;
        }

        return setting.profiles()
                .map(expression -> Stream.of(
                                expression.replaceAll("[\\s()]", "").split("[,|]"))
                        .anyMatch(all -> Stream.of(all.split("&"))
                                .allMatch(term -> profiles.contains(term.replace("!", "")) != term.startsWith("!"))))
                .orElse(true);
    }

    private Optional<Setting> findOverride(String key) {
        return Optional.ofNullable(givenByKey.getOrDefault(key, inheritedByKey.get(key)));
    }

    /** Returns the value of the setting with this {@link Setting#keyOf key}, with its placeholders replaced. */
    public Optional<String> valueOf(String key) {
        return findRaw(key).map(this::expand);
    }

    private Optional<String> findRaw(String key) {
        return findOverride(key)
                .or(() -> Optional.ofNullable(declaredByKey.get(key)))
                .map(Setting::value);
    }

    /** Replaces each ${name} and ${name:default}. A placeholder without a value stays. */
    public String expand(String value) {
        String expanded = value;
        for (int depth = 0; depth < MAX_PLACEHOLDER_DEPTH; depth++) {
            expanded = PLACEHOLDER
                    .matcher(expanded)
                    .replaceAll(name -> Matcher.quoteReplacement(findRaw(Setting.keyOf(name.group(1)))
                            .orElse(Objects.requireNonNullElse(name.group(2), name.group()))));
        }
        return expanded;
    }

    /** Replaces each ${name:default} with its default, even if the name has a value. */
    public static String withDefaults(String value) {
        return PLACEHOLDER.matcher(value).replaceAll("$2");
    }

    /** Returns the settings that the application evidently reads, each with the value that counts. */
    public List<Setting> used() {
        Map<String, Setting> used = new HashMap<>(declaredByKey);
        inheritedByKey.forEach((key, setting) -> {
            if (used.containsKey(key)
                    || usedKeys.contains(key)
                    || FRAMEWORK_VARIABLE.matcher(setting.name()).matches()) {
                used.put(key, setting);
            }
        });
        used.putAll(givenByKey);
        return used.values().stream()
                .map(setting -> setting.withValue(expand(setting.value())))
                .toList();
    }

    /** Returns the variables that the application inherits. Most of them are meant for other programs. */
    public List<Setting> inherited() {
        return inheritedByKey.entrySet().stream()
                .filter(variable -> !givenByKey.containsKey(variable.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the literals in the scripts that no variable or option replaces. */
    public List<Setting> literals() {
        return literals.stream().filter(this::isActive).toList();
    }
}
