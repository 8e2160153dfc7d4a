package scripts.lib.clients.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;

class GroupSettingsTest {
    private static final Map<String, String> FILE =
            Map.of("group.protocol", "CONSUMER", "isolation.level", "read_committed ", "enable.auto.commit", "true");

    private static String follow(Map<String, String> lines, String... typed) {
        Properties file = new Properties();
        file.putAll(lines);
        GroupSettings settings = new GroupSettings();
        settings.follow(file, List.of(typed)::contains);
        return settings.protocol + " " + settings.isolation + " " + settings.mode;
    }

    @Test
    void theFileOverridesADefaultButNotAnOption() {
        assertEquals("consumer read_committed auto-commit", follow(FILE));
        assertEquals("classic read_uncommitted at-least-once", follow(FILE, "--protocol", "--isolation", "--mode"));
    }

    @Test
    void anInvalidValueIsRefused() {
        assertThrows(Cli.Exit.class, () -> follow(Map.of("isolation.level", "committed")));
    }

    @Test
    void aMemberKeepsTheInterceptorsAndTheStaticMembership() throws Exception {
        Map<String, Object> consumer = Map.of("interceptor.classes", "shop.Audit", "group.instance.id", "shop");
        var settings =
                new GroupMember.Settings("t", "g", null, Duration.ZERO, new GroupMember.Clients(consumer, Map.of()));
        GroupMember.Notes notes = new GroupMember.Notes(null, (type, fields) -> {});

        Map<String, Object> used = new GroupMember(settings, "m-1", notes, null).consumerProperties();

        assertEquals("shop.Audit," + GroupMember.CommitWitness.class.getName(), used.get("interceptor.classes"));
        assertEquals("shop-m-1", used.get("group.instance.id"));
    }
}
