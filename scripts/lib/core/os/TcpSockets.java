package scripts.lib.core.os;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the TCP sockets of local processes from /proc. It only observes, and never opens a connection. */
public final class TcpSockets {
    private static final Path OWN_NETWORK = Path.of("/proc/net");
    private static final List<String> TABLES = List.of("tcp", "tcp6");
    private static final Pattern SOCKET_LINK = Pattern.compile("socket:\\[(\\d+)]");
    private static final Pattern SPACES = Pattern.compile(" +");

    private static final int LOCAL_COLUMN = 1;
    private static final int REMOTE_COLUMN = 2;
    private static final int STATE_COLUMN = 3;
    private static final int ACCOUNT_COLUMN = 7;
    private static final int INODE_COLUMN = 9;
    private static final int UNIX_INODE_COLUMN = 6;
    private static final String CONNECTING_STATE = "02";
    private static final String LISTENING_STATE = "0A";

    /** The state and the empty queues of a socket in TIME_WAIT. A busy machine has thousands of these. */
    private static final String CLOSED_COLUMNS = " 06 00000000:00000000 ";

    /** One row of the kernel's table of sockets. */
    public record TcpSocket(
            InetSocketAddress local, InetSocketAddress remote, String state, String inode, String account) {
        /** Describes an open socket on a system without /proc. */
        public static TcpSocket of(InetSocketAddress local, InetSocketAddress remote, boolean isListening) {
            return new TcpSocket(local, remote, isListening ? LISTENING_STATE : "", "", "");
        }

        /** The two ends identify a connection even after it has closed. */
        public List<InetSocketAddress> ends() {
            return List.of(local, remote);
        }

        public boolean isListening() {
            return state.equals(LISTENING_STATE);
        }

        public boolean isConnecting() {
            return state.equals(CONNECTING_STATE);
        }

        /** Returns true if no process has the socket open. */
        public boolean isClosed() {
            return inode.equals("0");
        }
    }

    private TcpSockets() {}

    /** Returns false on macOS and Windows. */
    public static boolean areVisible() {
        return Files.isReadable(OWN_NETWORK.resolve(TABLES.get(0)));
    }

    /** Returns the inodes of a process's sockets of all kinds. This is much faster than {@link #find}. */
    public static Set<String> inodesOf(ProcessHandle process) {
        Set<String> inodes = new HashSet<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(Path.of("/proc", String.valueOf(process.pid()), "fd"))) {
            files.forEach(file -> inodeOf(file).ifPresent(inodes::add));
        } catch (IOException | DirectoryIteratorException e) {
            // The process has exited, or it belongs to another user.
        }
        return inodes;
    }

    private static Optional<String> inodeOf(Path descriptor) {
        try {
            Matcher link =
                    SOCKET_LINK.matcher(Files.readSymbolicLink(descriptor).toString());
            return link.matches() ? Optional.of(link.group(1)) : Optional.empty();
        } catch (IOException closed) {
            return Optional.empty();
        }
    }

    /** Returns the TCP sockets that have one of these inodes. */
    public static List<TcpSocket> find(Set<String> inodes) {
        return read(OWN_NETWORK, inodes::contains);
    }

    /** Returns all sockets in this network namespace. The end that closes a connection first stays for a minute. */
    public static List<TcpSocket> includingClosed() {
        return includingClosed(ProcessHandle.current().pid());
    }

    /** Does the same for the network namespace of a process. */
    public static List<TcpSocket> includingClosed(long pid) {
        return read(Path.of("/proc", String.valueOf(pid), "net"), line -> true, inode -> inode.matches("\\d+"));
    }

    /** Returns the inodes of all Unix sockets. Every JVM has one. */
    public static List<String> unixInodes() {
        try {
            return Files.readAllLines(OWN_NETWORK.resolve("unix"), ISO_8859_1).stream()
                    .map(line -> SPACES.split(line, UNIX_INODE_COLUMN + 2))
                    .filter(columns -> columns.length > UNIX_INODE_COLUMN)
                    .map(columns -> columns[UNIX_INODE_COLUMN])
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the open sockets in the network namespace of a process. Any user may read those. */
    public static List<TcpSocket> inNetworkOf(long pid) {
        // A closed socket stays in the table for a while, without an inode.
        return read(Path.of("/proc", String.valueOf(pid), "net"), inode -> inode.matches("[1-9]\\d*"));
    }

    /** Returns false if the client is another user's, or is in another network namespace or on another machine. */
    public static boolean isFromOwnAccount(Socket accepted) {
        return isFromOwnAccount(accepted.getLocalSocketAddress(), accepted.getRemoteSocketAddress());
    }

    /** Does the same for a server that knows only the two ends of an accepted connection. */
    public static boolean isFromOwnAccount(SocketAddress server, SocketAddress client) {
        Set<SocketAddress> ends = Set.of(server, client);
        Map<SocketAddress, String> accountByEnd = new HashMap<>();
        for (TcpSocket socket : inNetworkOf(ProcessHandle.current().pid())) {
            if (ends.contains(socket.local) && ends.contains(socket.remote)) {
                accountByEnd.put(socket.local, socket.account);
            }
        }
        return accountByEnd.size() == ends.size()
                && Set.copyOf(accountByEnd.values()).size() == 1;
    }

    private static List<TcpSocket> read(Path directory, Predicate<String> isWantedInode) {
        return read(directory, line -> !line.contains(CLOSED_COLUMNS), isWantedInode);
    }

    private static List<TcpSocket> read(
            Path directory, Predicate<String> isWantedLine, Predicate<String> isWantedInode) {
        List<TcpSocket> sockets = new ArrayList<>();
        for (String table : TABLES) {
            try {
                for (String line : Files.readAllLines(directory.resolve(table))) {
                    if (!isWantedLine.test(line)) {
                        continue;
                    }

                    String[] columns = SPACES.split(line.strip(), INODE_COLUMN + 2);
                    if (isWantedInode.test(columns[INODE_COLUMN])) {
                        sockets.add(new TcpSocket(
                                parseAddress(columns[LOCAL_COLUMN]),
                                parseAddress(columns[REMOTE_COLUMN]),
                                columns[STATE_COLUMN],
                                columns[INODE_COLUMN],
                                columns[ACCOUNT_COLUMN]));
                    }
                }
            } catch (IOException e) {
                // A kernel without IPv6 has only the first table.
            }
        }
        return sockets;
    }

    /** The kernel prints an address as 32-bit words in its own byte order. */
    private static InetSocketAddress parseAddress(String text) throws UnknownHostException {
        String[] parts = text.split(":", 2);
        ByteBuffer words = ByteBuffer.wrap(HexFormat.of().parseHex(parts[0]));
        ByteBuffer address = ByteBuffer.allocate(words.remaining()).order(ByteOrder.nativeOrder());
        while (words.hasRemaining()) {
            address.putInt(words.getInt());
        }
        return new InetSocketAddress(InetAddress.getByAddress(address.array()), Integer.parseInt(parts[1], 16));
    }

    /** Returns the ports on which the processes with a matching command line listen. */
    public static Set<Integer> portsOfCommands(Pattern commandLine) {
        Set<String> inodes = new HashSet<>();
        ProcessHandle.allProcesses()
                .filter(process -> commandLine.matcher(commandLineOf(process)).find())
                .forEach(process -> inodes.addAll(inodesOf(process)));
        return find(inodes).stream()
                .filter(TcpSocket::isListening)
                .map(socket -> socket.local.getPort())
                .collect(Collectors.toSet());
    }

    /** The JDK cuts a command line short, and a broker's main class comes after a long class path. */
    static String commandLineOf(ProcessHandle process) {
        return LocalProcess.readProcFile(process, "cmdline").replace('\0', ' ');
    }
}
