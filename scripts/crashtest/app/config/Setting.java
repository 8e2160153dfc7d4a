package scripts.crashtest.app.config;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One setting of an application.
 *
 * @param name has a '#' if the setting belongs to an item of a list
 * @param profiles limits the setting to some profiles, as in "dev,test" or "!prod"
 * @param place names the file or the variable in a message
 */
public record Setting(String name, String value, Optional<String> profiles, String place) {
    /** Quarkus writes a profile before the name, as in "%dev.name" or "%dev,test.name". */
    private static final Pattern PROFILE_PREFIX = Pattern.compile("%([^.]+)\\.(.+)");

    /** Frameworks treat db.host-name, db.hostName and DB_HOST_NAME as one name. This returns "dbhostname" for each. */
    public static String keyOf(String name) {
        return name.replaceAll("[^A-Za-z\\d]", "").toLowerCase(Locale.ROOT);
    }

    /** Returns the setting without the profile before its name, if it has one. */
    public Optional<Setting> withoutPrefix() {
        Matcher prefixed = PROFILE_PREFIX.matcher(name);
        return prefixed.matches()
                ? Optional.of(new Setting(prefixed.group(2), value, Optional.of(prefixed.group(1)), place))
                : Optional.empty();
    }

    /** Limits the setting to a profile, unless it has its own. */
    public Setting inProfile(Optional<String> profile) {
        return new Setting(name, value, profiles.or(() -> profile), place);
    }

    Setting withValue(String other) {
        return new Setting(name, other, profiles, place);
    }
}
