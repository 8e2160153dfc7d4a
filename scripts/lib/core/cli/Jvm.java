package scripts.lib.core.cli;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Stream;

/** Options of the JVMs that we start. */
public final class Jvm {
    /**
     * For JVMs that are short-lived or many. JAVA_TOOL_OPTIONS may choose a collector, and a JVM with two ends at once:
     * hence the others are switched off.
     */
    public static final List<String> LIGHT =
            List.of("-XX:TieredStopAtLevel=1", "-XX:-UseG1GC", "-XX:-UseParallelGC", "-XX:-UseZGC", "-XX:+UseSerialGC");

    private Jvm() {}

    /** Returns the options with which a JVM of the same class path uses this one's CDS archive; none without one. */
    public static List<String> sharedArchive() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:SharedArchiveFile="))
                // An archive that has gone meanwhile, or does not fit, is left out in silence.
                .flatMap(archive -> Stream.of(archive, "-Xlog:disable", "-Xlog:all=error,cds*=off:stderr"))
                .toList();
    }
}
