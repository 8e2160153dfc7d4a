package scripts.lib.core.os;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Facts about this machine that each operating system provides differently. The methods try what is available, and
 * never depend on the name of the operating system.
 */
public final class LocalMachine {
    private static final Path HOST_NAME_FILE = Path.of("/proc/sys/kernel/hostname");
    private static final Path MEMORY_FILE = Path.of("/proc/meminfo");
    private static final int KB_PER_MB = 1024;

    private LocalMachine() {}

    /**
     * Returns the host name, or an empty string if it is unknown. This avoids {@code InetAddress}, because its address
     * lookup can take seconds on a machine without a network.
     */
    public static String name() {
        try {
            return Files.readString(HOST_NAME_FILE).strip();
        } catch (IOException notLinux) {
            // Windows always sets a variable. The shells of macOS don't export theirs.
            return Stream.of("HOSTNAME", "HOST", "COMPUTERNAME")
                    .map(variable -> System.getenv().getOrDefault(variable, ""))
                    .filter(name -> !name.isEmpty())
                    .findFirst()
                    .orElseGet(() -> LocalProcess.output(List.of("uname", "-n")).strip());
        }
    }

    /**
     * Returns the memory that new processes can use, if the system reports it. The JDK's figure for free memory is too
     * low, because it leaves out the caches that the system would give up.
     */
    public static OptionalLong availableMemoryMb() {
        try {
            return Files.readAllLines(MEMORY_FILE).stream()
                    .filter(line -> line.startsWith("MemAvailable:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / KB_PER_MB)
                    .findFirst();
        } catch (IOException | NumberFormatException notLinux) {
            return OptionalLong.empty();
        }
    }

    /** Returns true if a server can listen on the address. Linux has all of 127.0.0.0/8, but macOS only 127.0.0.1. */
    public static boolean hasAddress(InetAddress address) {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException notAssigned) {
            return false;
        }
    }

    public static boolean isLocal(InetSocketAddress address) {
        return !address.isUnresolved()
                && (address.getAddress().isLoopbackAddress() || hasAddress(address.getAddress()));
    }
}
