package scripts.crashtest.app.filter;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.Consumer;
import scripts.crashtest.app.filter.ConnectJudge.Answer;
import scripts.crashtest.app.filter.Kernel.Call;

/** Answers the calls that one filter holds. If it ends, for whatever reason, all further ones fail. */
final class FilterListener {
    private static final long RECEIVE = 0xc0502100L;
    private static final long SEND = 0xc0182101L;
    private static final long IS_STILL_HELD = 0x80082102L;
    private static final short POLLIN = 1;
    private static final int POLL_EVENTS_OFFSET = 4;
    private static final int POLL_RESULT_OFFSET = 6;

    private static final int REQUEST_BYTES = 80;
    private static final int THREAD_OFFSET = 8;
    private static final int NUMBER_OFFSET = 16;
    private static final int ARCHITECTURE_OFFSET = 20;
    private static final int SOCKET_OFFSET = 32;
    private static final int ADDRESS_OFFSET = 40;

    private static final int RESPONSE_BYTES = 24;
    private static final int ERROR_OFFSET = 16;
    private static final int FLAGS_OFFSET = 20;
    private static final int CONTINUE = 1;
    private static final int EACCES = 13;
    private static final int ECONNREFUSED = 111;

    private final Kernel kernel;
    private final int descriptor;
    private final ConnectJudge judge;
    private final Consumer<ProcessHandle> onMember;
    private final Arena arena = Arena.ofAuto();
    private final MemorySegment poll = arena.allocate(JAVA_LONG);
    private final MemorySegment request = arena.allocate(REQUEST_BYTES, Long.BYTES);
    private final MemorySegment response = arena.allocate(RESPONSE_BYTES, Long.BYTES);

    FilterListener(Kernel kernel, int descriptor, ConnectJudge judge, Consumer<ProcessHandle> onMember) {
        this.kernel = kernel;
        this.descriptor = descriptor;
        this.judge = judge;
        this.onMember = onMember;
    }

    /** Returns once no process has the filter. */
    void run() {
        try {
            while (awaitCall()) {
                request.fill((byte) 0);
                if (kernel.call(Call.IOCTL, descriptor, RECEIVE, request.address()) == 0) {
                    respond(decide());
                }
            }
        } finally {
            kernel.call(Call.CLOSE, descriptor);
        }
    }

    private boolean awaitCall() {
        poll.set(JAVA_INT, 0, descriptor);
        poll.set(JAVA_SHORT, POLL_EVENTS_OFFSET, POLLIN);
        while (kernel.call(Call.PPOLL, poll.address(), 1) < 0) {
            // A signal has interrupted the wait.
            Thread.onSpinWait();
        }
        return (poll.get(JAVA_SHORT, POLL_RESULT_OFFSET) & POLLIN) != 0;
    }

    private Answer decide() {
        HeldThread thread = new HeldThread(kernel, request.get(JAVA_INT, THREAD_OFFSET));
        if (request.get(JAVA_INT, ARCHITECTURE_OFFSET) != kernel.auditArchitecture) {
            return thread.handle().map(judge::judgeForeign).orElse(Answer.FORBID);
        }
        if (request.get(JAVA_INT, NUMBER_OFFSET) != kernel.numberOf(Call.CONNECT)) {
            thread.handle().ifPresent(onMember);
            return Answer.ALLOW;
        }

        try {
            return thread.destination(request.get(JAVA_INT, SOCKET_OFFSET), request.get(JAVA_LONG, ADDRESS_OFFSET))
                    .filter(_ -> !thread.isOwn())
                    .map(judge::judge)
                    .orElse(Answer.ALLOW);
        } catch (IOException _) {
            // The memory of a process that has just been killed can't be read either.
            Optional<ProcessHandle> process = thread.handle()
                    .filter(_ -> kernel.call(Call.IOCTL, descriptor, IS_STILL_HELD, request.address()) == 0);
            return process.map(judge::judgeHidden).orElse(Answer.FORBID);
        }
    }

    private void respond(Answer answer) {
        int error = switch (answer) {
            case ALLOW -> 0;
            case NO_SERVER -> ECONNREFUSED;
            case FORBID -> EACCES;
        };
        response.set(JAVA_LONG, 0, request.get(JAVA_LONG, 0));
        response.set(JAVA_INT, ERROR_OFFSET, -error);
        response.set(JAVA_INT, FLAGS_OFFSET, answer == Answer.ALLOW ? CONTINUE : 0);
        kernel.call(Call.IOCTL, descriptor, SEND, response.address());
    }
}
