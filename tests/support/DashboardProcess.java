package support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import scripts.Dashboard;
import scripts.lib.core.events.Event;

/** Runs the dashboard in its own JVM, and reads the data that it serves to its page. */
public final class DashboardProcess implements AutoCloseable {
    private static final Pattern ADDRESS = Pattern.compile("http:\\S+:\\d+/");

    private final TestCluster.Child child;
    private final URI address;

    public DashboardProcess(Map<String, String> environment, String... args) throws Exception {
        child = TestCluster.child(environment, Dashboard.class, TestCluster.with(args, "--port", "0"));
        TestCluster.await(
                "the dashboard",
                () -> !child.process().isAlive()
                        || ADDRESS.matcher(child.text()).find());

        var found = ADDRESS.matcher(child.text());
        assertTrue(found.find(), child.text());
        address = URI.create(found.group());
    }

    /** The result is empty until the dashboard has seen the cluster. */
    public Optional<Event> overview() throws IOException {
        try (var data = new GZIPInputStream(address.resolve("data").toURL().openStream())) {
            Event run = new Event(JSON.std.mapFrom(data)).objects("runs").get(0);
            return run.object("cluster").flatMap(cluster -> cluster.object("overview"));
        }
    }

    @Override
    public void close() {
        child.process().destroyForcibly().onExit().join();
    }
}
