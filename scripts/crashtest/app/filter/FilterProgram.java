package scripts.crashtest.app.filter;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import scripts.crashtest.app.filter.Kernel.Call;

/** The seccomp filter, in the kernel's classic BPF. See seccomp(2) and seccomp_unotify(2). */
final class FilterProgram {
    private static final int LOAD = 0x20;
    private static final int IF_EQUAL = 0x15;
    private static final int IF_ANY_BIT = 0x45;
    private static final int RETURN = 0x06;

    private static final int NUMBER_OFFSET = 0;
    private static final int ARCHITECTURE_OFFSET = 4;
    private static final int ARGUMENTS_OFFSET = 16;

    private static final int ALLOW = 0x7fff0000;
    private static final int ASK = 0x7fc00000;
    private static final int FAIL_WITH = 0x00050000;
    private static final int ENOSYS = 38;
    private static final int EOPNOTSUPP = 95;
    private static final int MSG_FASTOPEN = 0x20000000;

    private static final int PR_SET_NO_NEW_PRIVS = 38;
    private static final int SET_MODE_FILTER = 1;

    /** These are SPEC_ALLOW, NEW_LISTENER and TSYNC_ESRCH. The last has no effect, but fails before Linux 5.7. */
    private static final int FLAGS = 4 | 8 | 16;

    /** Since Linux 5.19, this keeps a signal from interrupting a call that is being judged. */
    private static final int WAIT_KILLABLE_RECV = 32;

    private final Kernel kernel;
    private final List<Long> instructions = new ArrayList<>();

    FilterProgram(Kernel kernel) {
        this.kernel = kernel;
        add(LOAD, 0, ARCHITECTURE_OFFSET);
        instructions.add(encode(IF_EQUAL, 1, 0, kernel.auditArchitecture));
        add(RETURN, 0, ASK);

        add(LOAD, 0, NUMBER_OFFSET);
        answer(Call.CONNECT, ASK);

        // These two reveal a process that leaves the tree, such as a daemon.
        answer(Call.EXECVE, ASK);
        answer(Call.SETSID, ASK);

        // These could connect without that call. Programs fall back to it, because a kernel may lack them.
        answer(Call.IO_URING_SETUP, FAIL_WITH | ENOSYS);
        refuseFastOpen(Call.SENDTO, 3);
        refuseFastOpen(Call.SENDMSG, 2);
        refuseFastOpen(Call.SENDMMSG, 3);
        add(RETURN, 0, ALLOW);
    }

    private void answer(Call call, int result) {
        add(IF_EQUAL, 1, kernel.numberOf(call));
        add(RETURN, 0, result);
    }

    private void refuseFastOpen(Call call, int flagsArgument) {
        add(IF_EQUAL, 4, kernel.numberOf(call));
        add(LOAD, 0, ARGUMENTS_OFFSET + Long.BYTES * flagsArgument);
        add(IF_ANY_BIT, 1, MSG_FASTOPEN);
        add(RETURN, 0, FAIL_WITH | EOPNOTSUPP);
        add(RETURN, 0, ALLOW);
    }

    private void add(int operation, int skippedIfFalse, int operand) {
        instructions.add(encode(operation, 0, skippedIfFalse, operand));
    }

    private static long encode(int operation, int skippedIfTrue, int skippedIfFalse, int operand) {
        return operation | (long) skippedIfTrue << 16 | (long) skippedIfFalse << 24 | (long) operand << 32;
    }

    /**
     * Applies the filter to this thread and to all that it starts, for good. Returns the descriptor at which their
     * calls
     * arrive, or nothing if the kernel is too old, or if a container's runtime already listens.
     */
    OptionalInt install() {
        try (Arena arena = Arena.ofConfined()) {
            long[] code = instructions.stream().mapToLong(Long::longValue).toArray();
            MemorySegment header = arena.allocate(ADDRESS, 2);
            header.set(JAVA_SHORT, 0, (short) code.length);
            header.setAtIndex(ADDRESS, 1, arena.allocateFrom(JAVA_LONG, code));

            kernel.call(Call.PRCTL, PR_SET_NO_NEW_PRIVS, 1);
            return IntStream.of(FLAGS | WAIT_KILLABLE_RECV, FLAGS)
                    .map(flags -> (int) kernel.call(Call.SECCOMP, SET_MODE_FILTER, flags, header.address()))
                    .filter(descriptor -> descriptor >= 0)
                    .findFirst();
        }
    }
}
