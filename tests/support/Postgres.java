package support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import scripts.lib.core.os.OwnFiles;

/**
 * A PostgreSQL server from Debian's package, which listens on a socket in a temporary directory and on a loopback port.
 */
public final class Postgres implements AutoCloseable {
    static final List<String> CLIENT = List.of("org.postgresql:postgresql:42.7.15", "com.zaxxer:HikariCP:7.1.0");

    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
    private static final String USER = "postgres";

    private final Path programs;
    private final Path directory;
    private final int port;

    public Postgres() throws IOException, InterruptedException {
        assumeTrue(Files.isDirectory(VERSIONS), "Debian's package postgresql isn't installed");
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            programs = versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
        }

        port = Ports.reserve();
        directory = Files.createTempDirectory(Path.of("/tmp"), "kraft-lab-postgres");
        if (isRoot()) {
            Examples.run("chown", USER, directory.toString());
        }
        run("initdb", "--username", USER, "--auth", "trust", "--no-sync");
        run(
                "pg_ctl",
                "start",
                "--wait",
                "--log",
                directory + "/server.log",
                "-o",
                "-c listen_addresses=127.0.0.1 -c fsync=off -p " + port + " -k " + directory);
    }

    /** PostgreSQL refuses to run as root. */
    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    private void run(String program, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(isRoot() ? List.of("runuser", "-u", USER, "--") : List.of());
        command.addAll(List.of(
                "env", "-C", directory.toString(), programs.resolve(program).toString(), "-D", directory + "/data"));
        command.addAll(List.of(arguments));
        Examples.run(command.toArray(String[]::new));
    }

    /** Returns the variables that point psql and other clients to this server. */
    public Map<String, String> environment() {
        return Map.of(
                "PGHOST", directory.toString(), "PGPORT", String.valueOf(port), "PGUSER", USER, "PGDATABASE", USER);
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    public InetSocketAddress socketAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Returns a HikariCP pool with one connection of pgjdbc. The caller must close it. */
    public static DataSource pool(int localPort, String options) throws Exception {
        Class<?> type = MavenJars.load(CLIENT).loadClass("com.zaxxer.hikari.HikariDataSource");
        Object pool = type.getConstructor().newInstance();
        String url = "jdbc:postgresql://127.0.0.1:" + localPort + "/postgres?user=postgres&sslmode=disable&" + options;
        type.getMethod("setJdbcUrl", String.class).invoke(pool, url);
        type.getMethod("setDriverClassName", String.class).invoke(pool, "org.postgresql.Driver");
        type.getMethod("setMaximumPoolSize", int.class).invoke(pool, 1);
        return (DataSource) pool;
    }

    public String query(String sql) throws IOException, InterruptedException {
        return Examples.run(
                        "psql", "-At", "-h", directory.toString(), "-p", String.valueOf(port), "-U", USER, "-c", sql)
                .strip();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        run("pg_ctl", "stop", "--wait", "--mode", "immediate");
        OwnFiles.delete(directory);
    }
}
