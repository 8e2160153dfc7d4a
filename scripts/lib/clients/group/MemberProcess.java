//REQUIRES ../../../ResilientConsumer.java

package scripts.lib.clients.group;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Jvm;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.ProgramEnvironment;
import scripts.lib.core.events.MemberEvent;
import scripts.lib.core.util.Daemons;

/**
 * A member in a JVM of its own, so that it can be killed or frozen as an application's process is. It writes its events
 * to its output, one JSON object a line, and leaves the group when its input ends: so it never outlives this JVM.
 */
public final class MemberProcess implements RunningMember {
    /** The exit codes of a process that a signal ended begin here. */
    private static final int KILLED = 128;

    public final String id;
    private final Process process;
    private final Thread reader;
    private final Consumer<Map<String, Object>> events;
    private final Consumer<Cli.Exit> failed;
    /** The last line of what it writes to stderr: why it has ended. */
    private final CompletableFuture<String> error = new CompletableFuture<>();

    /** On Windows, the exit code doesn't show that a process was killed. */
    private volatile boolean wasKilled;

    /**
     * @param arguments of resilient-consumer
     * @param events gets each event of the member
     * @param failed gets why the member ended by itself, if it did
     */
    MemberProcess(
            String id,
            String securityProtocol,
            List<String> arguments,
            Consumer<Map<String, Object>> events,
            Consumer<Cli.Exit> failed)
            throws IOException {
        this.id = id;
        this.events = events;
        this.failed = failed;
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m", "-Xms64m"));
        command.addAll(jvmOptions(securityProtocol));
        command.addAll(Jvm.CLEAN_STDOUT_OPTIONS);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "scripts.ResilientConsumer"));
        command.addAll(arguments);
        // The arguments already select the cluster and its client properties.
        process = ProgramEnvironment.withoutClientFile(command).start();
        reader = start(this::read);
        start(() -> error.complete(lastError())); // at the same time: it could not write on if nobody read that
    }

    static List<String> jvmOptions(String securityProtocol) {
        boolean usesTls = securityProtocol.strip().toUpperCase(Locale.ROOT).endsWith("SSL");
        return usesTls ? Jvm.OPTIONS_FOR_TLS : Jvm.LIGHTWEIGHT_OPTIONS;
    }

    private Thread start(Runnable reading) {
        return Daemons.start("member-" + id, reading);
    }

    // ---- In the member's JVM ----

    /**
     * Makes the member leave when its input ends, and not on Ctrl-C, which a terminal sends to all of its processes.
     * Each byte of input is a request to rejoin.
     */
    static void obeyParent(GroupMember member) {
        ignoreInterrupts();
        Daemons.start("parent-watch", () -> {
            try {
                while (System.in.read() >= 0) {
                    member.rejoinAfterFirstAssignment();
                }
            } catch (IOException closed) {
                // which is what is awaited
            }
            member.leave();
        });
    }

    /** Ignores SIGINT. By reflection, since the compiler warns of sun.misc.Signal by name. */
    private static void ignoreInterrupts() {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object interrupt = signal.getConstructor(String.class).newInstance("INT");
            Object ignored = handler.getField("SIG_IGN").get(null);
            signal.getMethod("handle", signal, handler).invoke(null, interrupt, ignored);
        } catch (ReflectiveOperationException none) {
            // then it ends at once, as if it were killed
        }
    }

    // ---- In the JVM that started it ----

    private void read() {
        Map<String, Object> last = Map.of();
        try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.startsWith("{")) { // the JVM writes its own warnings there, too
                    last = JSON.std.mapFrom(line);
                    events.accept(last);
                }
            }
        } catch (IOException gone) {
            // killed in the middle of a line
        }
        if (!"end".equals(last.get("state"))) events.accept(killed(last));
        int code = process.onExit().join().exitValue();
        if (code > 0 && code < KILLED && !wasKilled) {
            failed.accept(new Cli.Exit(code, "Member " + id + " exited unexpectedly. " + error.join()));
        }
    }

    private String lastError() {
        try (BufferedReader in = process.errorReader(StandardCharsets.UTF_8)) {
            return in.lines().reduce((a, b) -> b).orElse("It didn't print an error message.");
        } catch (IOException | UncheckedIOException gone) {
            return "Its error message couldn't be read.";
        }
    }

    /** Returns the event that a killed member cannot write. */
    private Map<String, Object> killed(Map<String, Object> last) {
        return Cli.newEvent("resilient-consumer", new MemberEvent("killed", (String) last.get("group"), id));
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Ends it as kill -9 does, and waits until it is gone. */
    public void kill() throws InterruptedException {
        wasKilled = true;
        process.destroyForcibly().waitFor();
        reader.join();
    }

    /** Freezes it, or has it go on: its memory and its connections stay. */
    public void signal(String signal) throws Exception {
        if (!OperatingSystem.signal(process.toHandle(), signal)) {
            throw new Cli.Exit(1, "Cannot send SIG" + signal + " to member " + id + ", because it has exited.");
        }
    }

    @Override
    public void rejoinAfterFirstAssignment() {
        try {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
        } catch (IOException gone) {
            // The thread that reads the member's output reports its end.
        }
    }

    @Override
    public void leave() {
        try {
            process.getOutputStream().close();
        } catch (IOException gone) {
            // it has ended already
        }
    }

    /** Waits for its end; a member that does not end is killed. */
    @Override
    public void join(long timeoutMs) throws InterruptedException {
        if (!process.waitFor(timeoutMs, TimeUnit.MILLISECONDS)) kill();
        reader.join();
    }
}
