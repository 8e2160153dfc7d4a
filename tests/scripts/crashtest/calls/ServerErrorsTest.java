package scripts.crashtest.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.Examples;
import support.MariaDb;
import support.Ports;
import support.Postgres;
import support.Terminal;
import support.TestCluster;

/** Checks with real clients that an injected error leaves a real server in the state that the real error would. */
@Tag("nightly")
@Tag("processes")
class ServerErrorsTest {
    /** pgjdbc prepares a statement on the server only after it has run five times. */
    private static final int ROUNDS = 8;

    private static void insert(Connection connection, String table, int rows) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("INSERT INTO " + table + " VALUES (?)")) {
            statement.setInt(1, 7);
            if (rows == 1) {
                statement.executeUpdate();
                return;
            }

            for (int row = 0; row < rows; row++) {
                statement.setInt(1, row);
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    private static void storeOrder(Connection connection, int lines) throws SQLException {
        insert(connection, "orders", 1);
        insert(connection, "items", lines);
        connection.commit();
    }

    @Test
    void pgjdbcWithAPoolRollsBackAndGoesOn() throws Exception {
        try (Postgres server = new Postgres();
                FailingProxy proxy = new FailingProxy(server.socketAddress())) {
            server.query("CREATE TABLE orders (id int); CREATE TABLE items (id int)");
            int stored = 0;
            for (String mode : List.of("extended", "simple")) {
                DataSource pool = Postgres.pool(proxy.port(), "preferQueryMode=" + mode);
                try (AutoCloseable closing = (AutoCloseable) pool) {
                    for (int round = 0; round < ROUNDS; round++) {
                        for (String label : List.of("INSERT INTO orders", "INSERT INTO items", "COMMIT")) {
                            failOnceAndRetry(pool, proxy, label, 1 + round % 2 * 3);
                            stored++;
                        }
                    }
                }
            }

            assertFalse(proxy.hasForwarded);
            assertEquals(String.valueOf(stored), server.query("SELECT count(*) FROM orders"));
        }
    }

    private static void failOnceAndRetry(DataSource pool, FailingProxy proxy, String label, int lines)
            throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            proxy.failNext(label);
            assertEquals(
                    "40P01",
                    assertThrows(
                                    SQLException.class,
                                    () -> storeOrder(connection, lines),
                                    () -> label + " x" + lines + ", forwarded: " + proxy.hasForwarded)
                            .getSQLState());

            // A failed statement leaves the transaction aborted, and a failed COMMIT ends it.
            if (!label.equals("COMMIT")) {
                // The server's own error comes first, even if the proxy refuses this statement too.
                proxy.failNext("INSERT INTO orders");
                assertEquals(
                        "25P02",
                        assertThrows(SQLException.class, () -> insert(connection, "orders", 1))
                                .getSQLState());
                connection.rollback();
            }
            storeOrder(connection, lines);
        }
    }

    @Test
    void psycopg2SeesADeadlockAtAStatementAndAtACommit() throws Exception {
        Examples.assumePythonModule("psycopg2");
        try (Postgres server = new Postgres();
                FailingProxy proxy = new FailingProxy(server.socketAddress())) {
            server.query("CREATE TABLE orders (id int)");
            String program = """
                import psycopg2, sys
                db = psycopg2.connect(host='127.0.0.1', port=sys.argv[1], user='postgres', sslmode='disable')
                for attempt in range(2):
                    try:
                        db.cursor().execute('INSERT INTO orders VALUES (1)')
                        db.commit()
                    except psycopg2.errors.DeadlockDetected:
                        print('deadlock, status', db.get_transaction_status())
                        db.rollback()
                """;

            proxy.failNext("INSERT");
            assertEquals("deadlock, status 3", python(program, proxy));
            proxy.failNext("COMMIT");
            assertEquals("deadlock, status 0", python(program, proxy));
            assertEquals("2", server.query("SELECT count(*) FROM orders"));
        }
    }

    private static String python(String program, FailingProxy proxy) throws Exception {
        return Examples.run("/usr/bin/python3", "-c", program, String.valueOf(proxy.port()))
                .strip();
    }

    @Test
    void mariaDbRollsBackTheWholeTransaction() throws Exception {
        try (MariaDb server = new MariaDb()) {
            assertRollsBack(server, MariaDbCallsTest.drivers());
        }
    }

    /** The proxy chooses its statements by the version that the server announces. */
    @Test
    void aServerThatAnnouncesItselfAsMySqlGetsSeparateStatements() throws Exception {
        try (MariaDb server = new MariaDb("--version=5.7.19")) {
            assertRollsBack(server, List.of("mysql:useServerPrepStmts=false", "mysql:useServerPrepStmts=true"));

            String logged = "SELECT count(*) FROM mysql.general_log WHERE argument LIKE ";
            assertEquals(6, server.count(logged + "'SIGNAL%'"));
            assertEquals(0, server.count(logged + "'BEGIN NOT ATOMIC%'"));
        }
    }

    /** A deadlock rolls back the whole transaction, so the retry needs no ROLLBACK of its own. */
    private static void assertRollsBack(MariaDb server, List<String> drivers) throws Exception {
        try (FailingProxy proxy = new FailingProxy(server.address())) {
            server.execute("CREATE TABLE orders (id int)");
            server.execute("CREATE TABLE items (id int)");
            int stored = 0;
            for (String driver : drivers) {
                try (Connection connection = server.connect(driver.split(":")[0], proxy.port(), driver.split(":")[1])) {
                    connection.setAutoCommit(false);
                    for (String label : List.of("INSERT INTO orders", "INSERT INTO items", "COMMIT")) {
                        proxy.failNext(label);
                        SQLException error = assertThrows(SQLException.class, () -> storeOrder(connection, 1), driver);
                        assertEquals(List.of(1213, "40001"), List.of(error.getErrorCode(), error.getSQLState()));

                        storeOrder(connection, 1);
                        assertEquals(++stored, server.count("SELECT count(*) FROM orders"), driver);
                    }
                }
            }
        }
    }

    @Test
    void redisRefusesACommandAndTheTransactionThatContainsIt(@TempDir Path directory) throws Exception {
        assumeTrue(Terminal.has("redis-server"), "Debian's package redis-server isn't installed");
        Examples.assumePythonModule("redis");
        int port = Ports.reserve();

        Process server = new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", String.valueOf(port))
                .directory(directory.toFile())
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        try (FailingProxy proxy = new FailingProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
            TestCluster.await(
                    "Redis", () -> Files.readString(directory.resolve("log")).contains("Ready to accept"));
            String program = """
                import redis, sys
                client = redis.Redis(host='127.0.0.1', port=int(sys.argv[1]))
                try:
                    %s
                except redis.BusyLoadingError:
                    print('loading,', client.mget('a', 'b'))
                """;

            proxy.failNext("INCR");
            assertEquals("loading, [None, None]", python(program.formatted("client.incr('a')"), proxy));
            proxy.failNext("MULTI");
            assertEquals(
                    "loading, [None, None]",
                    python(program.formatted("client.pipeline().incr('a').incr('b').execute()"), proxy));
        } finally {
            server.destroyForcibly().waitFor();
        }
    }
}
