package scripts.crashtest.app.filter;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import scripts.crashtest.app.filter.Kernel.Call;

/** A thread whose system call the filter holds. */
record HeldThread(Kernel kernel, int id) {
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int PORT_OFFSET = 2;
    private static final int IPV4_OFFSET = 4;
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_OFFSET = 8;
    private static final int IPV6_BYTES = 16;
    private static final int MAX_PROTOCOL_BYTES = 32;

    /** Resolvers connect such sockets to the name server, and to each address that they sort. */
    private static final Pattern WITHOUT_CONNECTIONS = Pattern.compile("(UDP|PING|RAW).*");

    Optional<ProcessHandle> handle() {
        return ProcessHandle.of(id);
    }

    /** Returns true for a thread of crash-test that has inherited the filter. */
    boolean isOwn() {
        return Files.exists(Path.of("/proc/self/task/" + id));
    }

    /** Returns the destination of a call to connect, unless that isn't a connection over IP. */
    Optional<InetSocketAddress> destination(int socket, long pointer) throws IOException {
        ByteBuffer address = ByteBuffer.allocate(IPV6_OFFSET + IPV6_BYTES).order(ByteOrder.nativeOrder());
        try (FileChannel memory = FileChannel.open(Path.of("/proc/" + id + "/mem"))) {
            // On ARM, a pointer's first byte may be a tag.
            memory.read(address, pointer << Byte.SIZE >>> Byte.SIZE);
        }

        int family = address.getShort(0);
        if ((family != AF_INET && family != AF_INET6)
                || WITHOUT_CONNECTIONS.matcher(protocolOf(socket)).matches()) {
            return Optional.empty();
        }

        byte[] host = new byte[family == AF_INET ? IPV4_BYTES : IPV6_BYTES];
        address.get(family == AF_INET ? IPV4_OFFSET : IPV6_OFFSET, host);
        int port = address.order(ByteOrder.BIG_ENDIAN).getChar(PORT_OFFSET);
        return Optional.of(new InetSocketAddress(InetAddress.getByAddress(host), port));
    }

    /** The result is empty if the kernel doesn't tell. */
    private String protocolOf(int socket) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocate(MAX_PROTOCOL_BYTES + 1);
            kernel.call(
                    Call.GETXATTR,
                    arena.allocateFrom("/proc/" + id + "/fd/" + socket).address(),
                    arena.allocateFrom("system.sockprotoname").address(),
                    name.address(),
                    MAX_PROTOCOL_BYTES);
            return name.getString(0);
        }
    }
}
