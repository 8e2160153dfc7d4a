package scripts.lib.core.cli;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Stream;

/** Provides command-line options for child JVMs. */
public final class Jvm {
    private static final String ONLY_C1 = "-XX:TieredStopAtLevel=1";

    /**
     * These options suit JVMs that are short-lived or numerous. They explicitly disable the other garbage collectors,
     * because JAVA_TOOL_OPTIONS may select one and a JVM refuses to start with two. A JVM that lacks one of
     * the options starts without it.
     */
    public static final List<String> LIGHTWEIGHT_OPTIONS = List.of(
            "-XX:+IgnoreUnrecognizedVMOptions",
            ONLY_C1,
            "-XX:-UseG1GC",
            "-XX:-UseParallelGC",
            "-XX:-UseZGC",
            "-XX:-UseShenandoahGC",
            "-XX:+UseSerialGC");

    /** Only the C2 compiler uses the processor's instructions for AES-GCM. Without it, TLS is several times slower. */
    public static final List<String> OPTIONS_FOR_TLS = LIGHTWEIGHT_OPTIONS.stream()
            .filter(option -> !option.equals(ONLY_C1))
            .toList();

    private Jvm() {}

    /**
     * Returns the options that let a child JVM with the same class path use this JVM's class data sharing (CDS)
     * archive. The list is empty if this JVM doesn't use an archive.
     */
    public static List<String> sharedArchiveOptions() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:SharedArchiveFile="))
                // The -Xlog options make the child silently ignore a missing or incompatible archive.
                .flatMap(option -> Stream.of(option, "-Xlog:disable", "-Xlog:all=error,cds*=off:stderr"))
                .toList();
    }
}
