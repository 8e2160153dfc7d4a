package scripts.crashtest.app.filter;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes Linux's system calls, whose numbers depend on the processor. */
enum Kernel {
    X86_64("amd64", 0xc000003e),
    ARM_64("aarch64", 0xc00000b7);

    private static final int MAX_ARGUMENTS = 5;

    /** Identifies the processor in the data that a filter reads. */
    final int auditArchitecture;

    private final String javaArchitecture;

    enum Call {
        CLOSE(3, 57),
        CONNECT(42, 203),
        EXECVE(59, 221),
        GETXATTR(191, 8),
        IOCTL(16, 29),
        IO_URING_SETUP(425, 425),
        PPOLL(271, 73),
        PRCTL(157, 167),
        SECCOMP(317, 277),
        SENDMMSG(307, 269),
        SENDMSG(46, 211),
        SENDTO(44, 206),
        SETSID(112, 157);

        private final int onX86;
        private final int onArm;

        Call(int onX86, int onArm) {
            this.onX86 = onX86;
            this.onArm = onArm;
        }
    }

    /** Only Linux's C library has this function, so it is looked up at the first call. */
    private static final class Library {
        @SuppressWarnings("restricted") // The JDK has no other way to make a system call.
        private static final MethodHandle SYSCALL = Linker.nativeLinker()
                .downcallHandle(
                        Linker.nativeLinker().defaultLookup().findOrThrow("syscall"),
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                        Linker.Option.firstVariadicArg(1));
    }

    Kernel(String javaArchitecture, int auditArchitecture) {
        this.javaArchitecture = javaArchitecture;
        this.auditArchitecture = auditArchitecture;
    }

    static Optional<Kernel> current() {
        return Stream.of(values())
                .filter(kernel -> kernel.javaArchitecture.equals(System.getProperty("os.arch")))
                .filter(_ -> System.getProperty("os.name").equals("Linux"))
                .findFirst();
    }

    int numberOf(Call call) {
        return this == X86_64 ? call.onX86 : call.onArm;
    }

    /** Returns -1 if the call fails. */
    long call(Call call, long... arguments) {
        long[] all = Arrays.copyOf(arguments, MAX_ARGUMENTS);
        try {
            return (long) Library.SYSCALL.invokeExact((long) numberOf(call), all[0], all[1], all[2], all[3], all[4]);
        } catch (Throwable e) {
            throw new IllegalStateException("The system call " + call + " couldn't be made.", e);
        }
    }
}
