package scripts.crashtest.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.lib.cluster.network.ProxyAccess;
import support.MariaDb;

/** Compares the calls of real drivers with the server's general log and its rows. */
@Tag("nightly")
class MariaDbCallsTest {
    private static final String INSERT = "INSERT INTO orders ...";
    private static final String LOGGED_INSERTS = "SELECT count(*) FROM mysql.general_log WHERE command_type <>"
            + " 'Prepare' AND argument LIKE '%insert into orders%' AND argument NOT LIKE '%_log%'";

    private static MariaDb server;

    private final List<String> labels = new CopyOnWriteArrayList<>();
    private volatile boolean blocksCalls;
    private Dependency proxy;

    private interface Work {
        void run(Connection connection) throws SQLException;
    }

    @BeforeAll
    static void startServer() throws Exception {
        server = new MariaDb();
        server.execute("CREATE TABLE orders (note TEXT)");
        server.execute("CREATE FUNCTION ship() RETURNS INT BEGIN INSERT orders VALUES ('x'); RETURN 1; END");
    }

    @AfterAll
    static void stopServer() throws Exception {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void startProxy() throws Exception {
        server.execute("TRUNCATE orders");
        server.execute("TRUNCATE mysql.general_log");
        proxy = new Dependency("db", ProxyAccess.LOOPBACK, server.address(), call -> {
            labels.add(call.label().orElse("?"));
            return blocksCalls ? Treatment.Plain.DISCARD : Treatment.Plain.FORWARD;
        });
    }

    @AfterEach
    void stopProxy() {
        proxy.close();
    }

    static List<String> drivers() {
        return List.of(
                "mariadb:useServerPrepStmts=false",
                "mariadb:useServerPrepStmts=true",
                "mariadb:useServerPrepStmts=true&useBulkStmts=true",
                "mysql:useServerPrepStmts=false",
                "mysql:useServerPrepStmts=true&cachePrepStmts=true",
                "mysql:rewriteBatchedStatements=true");
    }

    private Connection connect(String driver) throws Exception {
        String[] parts = driver.split(":");
        return server.connect(parts[0], proxy.proxyPort(1), parts[1]);
    }

    private static long rows() throws SQLException {
        return server.count("SELECT count(*) FROM orders");
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(60);
            statement.execute(sql);
        }
    }

    private static void insert(Connection connection, int rows) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("insert into orders values (?)")) {
            statement.setQueryTimeout(60);
            statement.setString(1, "it's; secret");
            if (rows == 1) {
                statement.executeUpdate();
                return;
            }

            for (int row = 0; row < rows; row++) {
                statement.setString(1, "it's; secret");
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    @ParameterizedTest
    @MethodSource("drivers")
    void theWorkOfAPoolMakesNoCall(String driver) throws Exception {
        try (Connection connection = connect(driver)) {
            assertTrue(connection.isValid(60));
            execute(connection, "SELECT 1");
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            assertEquals(Connection.TRANSACTION_READ_COMMITTED, connection.getTransactionIsolation());
            connection.setReadOnly(true);
            connection.setReadOnly(false);
            connection.setAutoCommit(false);
            connection.setAutoCommit(true);
            connection.setCatalog("shop");
        }

        assertEquals(List.of(), labels);
    }

    @ParameterizedTest
    @MethodSource("drivers")
    void eachLoggedWriteIsALabelledCall(String driver) throws Exception {
        try (Connection connection = connect(driver)) {
            insert(connection, 1);
            connection.setAutoCommit(false);
            insert(connection, 1);
            connection.commit();
            execute(connection, "insert into orders values ('secret')");
            assertEquals(2, rows());
            connection.setAutoCommit(true);
            assertEquals(3, rows());
            assertEquals(List.of(INSERT, INSERT, "COMMIT", INSERT, "SET autocommit"), labels);
            assertEquals(3, server.count(LOGGED_INSERTS));

            labels.clear();
            insert(connection, 5);
            assertEquals(Set.of(INSERT), Set.copyOf(labels));
            assertEquals(8, rows());
        }
    }

    @ParameterizedTest
    @MethodSource("drivers")
    void noRowIsWrittenWithoutACall(String driver) throws Exception {
        Map<String, Work> writes = Map.of(
                "one row", connection -> insert(connection, 1),
                "a batch", connection -> insert(connection, 5),
                "a variable", connection -> execute(connection, "SET @x = ship()"),
                "a setting", connection -> execute(connection, "SELECT @@version, ship()"),
                "an executable comment", connection -> execute(connection, "/*! INSERT orders VALUES ('x') */"),
                "a long comment", connection -> execute(connection, "/*" + "x".repeat(9_000) + "*/ DO ship()"),
                "autocommit", this::commitByEnablingAutocommit);

        for (Map.Entry<String, Work> write : writes.entrySet()) {
            long before = rows();
            try (Connection connection = connect(driver)) {
                blocksCalls = true;
                assertThrows(SQLException.class, () -> write.getValue().run(connection), write.getKey());
            }
            assertEquals(before, rows(), write.getKey());

            blocksCalls = false;
            try (Connection connection = connect(driver)) {
                write.getValue().run(connection);
            }
            assertTrue(rows() > before, write.getKey());
        }
    }

    private void commitByEnablingAutocommit(Connection connection) throws SQLException {
        boolean blocksCommit = blocksCalls;
        blocksCalls = false;
        connection.setAutoCommit(false);
        insert(connection, 1);

        blocksCalls = blocksCommit;
        connection.setAutoCommit(true);
    }
}
