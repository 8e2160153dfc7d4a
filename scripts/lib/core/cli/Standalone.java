package scripts.lib.core.cli;

import java.time.Duration;
import java.util.Properties;
import java.util.function.IntSupplier;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.util.ExitCodes.Exit;

/**
 * Calls into a standalone script. Each of those scripts is self-contained, so it has its own {@code Exit} class, which
 * {@code catch (Cli.Exit e)} would miss. Wrap every call whose failure you want to catch.
 */
public final class Standalone {
    private Standalone() {}

    /** The constructor of a script's own copy of {@link Clients}. */
    @FunctionalInterface
    public interface ClientsConstructor<T> {
        T create(Properties properties, Duration timeout, String clusterName);
    }

    /** A call into a script that may throw one kind of checked exception. */
    @FunctionalInterface
    public interface Call<T, E extends Exception> {
        T run() throws E;
    }

    /** Runs the call, and rethrows a script's {@code Exit} as the library's with the same code and message. */
    public static <T, E extends Exception> T call(Call<T, E> call) throws E {
        try {
            return call.run();
        } catch (RuntimeException e) {
            if (e instanceof IntSupplier exit) {
                throw (Exit) new Exit(exit.getAsInt(), e.getMessage()).initCause(e);
            }
            throw e;
        }
    }
}
