package scripts.lib.experiments.lab;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * The lab's JVM has the C2 compiler for its load test. Under a light load, that compiler takes half of the JVM's CPU
 * time, which the nodes then lack for their failover.
 */
final class OptimizingCompiler {
    private OptimizingCompiler() {}

    static void turnOff() throws IOException {
        Path directives = Files.createTempFile("kraft-lab", ".json");
        try {
            Files.writeString(directives, "[{match: \"*.*\", c2: {Exclude: true}}]");
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "compilerDirectivesAdd",
                            new Object[] {new String[] {"\"" + directives + "\""}},
                            new String[] {String[].class.getName()});
        } catch (JMException _) {
            // Only HotSpot has this command.
        } finally {
            Files.delete(directives);
        }
    }
}
