package support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.ServiceLoader;
import scripts.lib.core.os.OwnFiles;

/** A MariaDB server from Debian's package on a loopback port, with the database "shop" and a general log. */
public final class MariaDb implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/mariadbd");
    static final List<String> DRIVERS =
            List.of("org.mariadb.jdbc:mariadb-java-client:3.5.1", "com.mysql:mysql-connector-j:9.1.0");

    private final URLClassLoader drivers;
    private final Path directory;
    private final int port;
    private final Process process;

    public MariaDb(String... options) throws Exception {
        assumeTrue(Files.isExecutable(PROGRAM), "Debian's package mariadb-server isn't installed");
        drivers = MavenJars.load(DRIVERS);
        port = Ports.reserve();

        directory = Files.createTempDirectory(Path.of("/tmp"), "kraft-lab-mariadb");
        String data = "--datadir=" + directory + "/data";
        String user = "--user=" + System.getProperty("user.name");
        Examples.run("mariadb-install-db", "--no-defaults", data, user, "--auth-root-authentication-method=normal");
        Files.createDirectory(directory.resolve("data/shop"));

        Path log = directory.resolve("server.log");
        List<String> command = new ArrayList<>(List.of(
                PROGRAM.toString(),
                "--no-defaults",
                data,
                user,
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--socket=" + directory + "/socket",
                "--general-log",
                "--log-output=TABLE"));
        command.addAll(List.of(options));
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        TestCluster.await("MariaDB", () -> Files.readString(log).contains("ready for connections"));
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** @param driver is "mariadb" or "mysql" */
    public Connection connect(String driver, int localPort, String options) throws SQLException {
        String url = "jdbc:" + driver + "://127.0.0.1:" + localPort + "/shop?user=root&" + options;
        for (Driver candidate : ServiceLoader.load(Driver.class, drivers)) {
            if (candidate.acceptsURL(url)) {
                return candidate.connect(url, new Properties());
            }
        }
        throw new SQLException("No driver accepts " + url);
    }

    public void execute(String sql) throws SQLException {
        try (Connection connection = connect("mariadb", port, "");
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    public long count(String sql) throws SQLException {
        try (Connection connection = connect("mariadb", port, "");
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            result.next();
            return result.getLong(1);
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        process.destroyForcibly().waitFor();
        drivers.close();
        OwnFiles.delete(directory);
    }
}
