package scripts.lib.cluster.network;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.InputStream;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ForwarderClassesTest {
    private static final Pattern REFERENCE = Pattern.compile("scripts/lib/cluster/network/([\\w$]+)");

    /** Without one of its classes, the forwarder crashes, and a cluster with links never starts. */
    @Test
    void theListHasEveryClassThatTheForwarderRefersTo() throws Exception {
        Set<String> referenced = new TreeSet<>();
        for (String name : LinkForwarder.CLASSES) {
            try (InputStream file = LinkForwarder.class.getResourceAsStream(name + ".class")) {
                REFERENCE
                        .matcher(new String(file.readAllBytes(), ISO_8859_1))
                        .results()
                        .forEach(match -> referenced.add(match.group(1)));
            }
        }

        assertEquals(referenced, new TreeSet<>(LinkForwarder.CLASSES));
    }
}
