package scripts.lib.core.cli;

import java.lang.reflect.Proxy;

/**
 * Answers Ctrl-C while a script cleans up: the first says at once what is being done, a second ends the JVM at once and
 * says what is left. By reflection, since the compiler warns of sun.misc.Signal by name; where there is none, a second
 * Ctrl-C does nothing.
 */
public final class Interrupts implements AutoCloseable {
    private final Thread hook;

    public Interrupts(Runnable first, Runnable second) {
        hook = new Thread(() -> {
            handle(second);
            first.run();
        });
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private static void handle(Runnable second) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object halting = Proxy.newProxyInstance(
                    handler.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        second.run();
                        Runtime.getRuntime().halt(130);
                        return null;
                    });
            Object interrupt = signal.getConstructor(String.class).newInstance("INT");
            signal.getMethod("handle", signal, handler).invoke(null, interrupt, halting);
        } catch (ReflectiveOperationException | IllegalArgumentException none) {
            // the first Ctrl-C is waited for all the same
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // after Ctrl-C
        }
    }
}
