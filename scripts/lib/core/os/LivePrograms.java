package scripts.lib.core.os;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** The programs that this JVM has started and not yet killed. This class is thread-safe. */
public final class LivePrograms {
    private static final Set<Program> RUNNING = ConcurrentHashMap.newKeySet();

    private LivePrograms() {}

    public static void add(Program program) {
        RUNNING.add(program);
    }

    public static void remove(Program program) {
        RUNNING.remove(program);
    }

    /** Use this if the command must exit without its normal cleanup. */
    public static void killAll() {
        RUNNING.forEach(Program::kill);
    }

    /**
     * Returns a mark for the programs of one run, by which the next run there can find what is left.
     *
     * @param owner a directory that only one run at a time can have
     */
    public static String markOf(Path owner) {
        String name = owner.toAbsolutePath().normalize().toString();
        return UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).toString();
    }
}
