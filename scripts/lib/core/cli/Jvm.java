package scripts.lib.core.cli;

import java.util.List;

/** Provides options for child JVMs. The catalog's options are generated from these too. */
public final class Jvm {
    public static final String IGNORE_UNKNOWN_OPTIONS = "-XX:+IgnoreUnrecognizedVMOptions";
    public static final String ONLY_C1 = "-XX:TieredStopAtLevel=1";

    /**
     * HotSpot prints its log and its other messages to stdout, where they would damage a result. The log is turned off
     * instead of being redirected, because OpenJ9 takes "-Xlog:all" as a request to log every garbage collection.
     */
    public static final List<String> CLEAN_STDOUT_OPTIONS = List.of("-Xlog:disable", "-XX:+DisplayVMOutputToStderr");

    /**
     * These options suit JVMs that are short-lived or numerous. They explicitly disable the other garbage collectors,
     * because JAVA_TOOL_OPTIONS may select one and a JVM refuses to start with two. A JVM that lacks one of
     * the options starts without it.
     */
    public static final List<String> LIGHTWEIGHT_OPTIONS = List.of(
            IGNORE_UNKNOWN_OPTIONS,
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
}
