package scripts.crashtest.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlLabelsTest {
    private static String labels(SqlDialect dialect, String sql) {
        return SqlLabels.of(dialect, sql).stream()
                .map(request -> request.label().isEmpty() ? "?" : request.label())
                .collect(Collectors.joining(", "));
    }

    private static Set<String> words(String sql) {
        return SqlLabels.of(SqlDialect.MYSQL, sql).get(0).words();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        POSTGRES | insert into seen(id) values ('secret') | INSERT INTO seen ...
        POSTGRES | /* from secret */ SELECT "a" FROM "shop"."orders" WHERE b = 'it''s' | SELECT ... FROM shop.orders ...
        POSTGRES | SELECT f('C:\\', 'mail from secret') | SELECT ..., ?
        POSTGRES | SELECT f($t1$mail from secret$t1$) | SELECT ...
        POSTGRES | SELECT f($$ from secret $$) | SELECT ...
        POSTGRES | SELECT substring(a FROM 1234) | SELECT ...
        POSTGRES | SET LOCAL tenant = 'a;b'; INSERT INTO orders VALUES (1) | INSERT INTO orders ...
        POSTGRES | SET a = $$b$$; DELETE FROM ONLY orders | DELETE FROM orders ...
        POSTGRES | SET a = 'C:\\'; DELETE FROM orders; --' | SET, ?
        POSTGRES | /* a /* b */ SHOW secret */ DELETE FROM orders | ?
        POSTGRES | BEGIN; UPDATE ONLY orders SET a = 1; COMMIT | BEGIN, UPDATE orders ..., COMMIT
        POSTGRES | DELETE FROM outbox WHERE id = $1 | DELETE FROM outbox ...
        POSTGRES | SET CONSTRAINTS ALL IMMEDIATE | SET
        POSTGRES | SELECT 1 INTO copy | SELECT ...
        POSTGRES | SELECT pg_advisory_unlock_all(); CLOSE ALL; UNLISTEN *; RESET ALL; | ~~
        POSTGRES | SET SESSION AUTHORIZATION DEFAULT; DISCARD TEMP; SELECT pg_catalog.pg_advisory_unlock_all() | ~~
        POSTGRES | SELECT pg_advisory_unlock_all(), ship(1) | SELECT ...
        POSTGRES | commit | COMMIT
        MYSQL | SELECT notify("mail from secret"), trim(a FROM "secret") | SELECT ...
        MYSQL | UPDATE `orders` SET a = 'secret | UPDATE orders ..., ?
        MYSQL | UPDATE LOW_PRIORITY IGNORE orders SET a = 1 # ; secret | UPDATE orders ...
        MYSQL | SET STATEMENT max_statement_time=5 FOR insert into orders values (7) | INSERT INTO orders ...
        MYSQL | SET GLOBAL read_only = 1 | SET
        MYSQL | SET a = 1, @@global.read_only = 1 | SET
        MYSQL | SET PASSWORD = 'secret' | SET
        MYSQL | SET @x = ship(1) | SET
        MYSQL | SET @x = concat(ship(1), 'a') | SET
        MYSQL | SET @x = shop.concat('a') | SET
        MYSQL | SET @x = NEXT VALUE FOR ids | SET
        MYSQL | SELECT @@version, ship(1) | SELECT ...
        MYSQL | SELECT 1--ship(1) | SELECT ...
        MYSQL | SHOW TABLES WHERE ship(1) | SHOW
        MYSQL | RESET MASTER | RESET
        MYSQL | /*!50000 DELETE FROM orders */ | DELETE FROM orders ...
        MYSQL | SELECT 1 /*M! , ship(1) */ | SELECT ...
        """)
    void aStatementIsLabelledWithoutItsValues(SqlDialect dialect, String sql, String labels) {
        assertEquals(labels, labels(dialect, sql));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ";",
                "-- ping",
                "/* ping */ SELECT 1",
                "select 1 from dual",
                "SELECT @@session.auto_increment_increment AS step, @@version_comment LIMIT 1",
                "SET application_name = 'secret'",
                "SET search_path TO shop, public",
                "SET TIME ZONE 'UTC'",
                "SET NAMES utf8mb4 COLLATE utf8mb4_bin, autocommit = 0",
                "set sql_mode=CONCAT(CONCAT(@@sql_mode,',A'),',B')",
                "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ COMMITTED",
                "SET STATEMENT max_statement_time=5 FOR SELECT 1",
                "SHOW VARIABLES WHERE Variable_name IN ('a', 'b')",
                "DISCARD ALL",
                "USE shop"
            })
    void checksAndSessionSettingsAreNotCalls(String sql) {
        for (SqlDialect dialect : SqlDialect.values()) {
            assertEquals("", labels(dialect, sql));
        }
    }

    @Test
    void aStatementBeyondTheReadPartIsACall() {
        String padding = "x ".repeat(2_500);
        for (String start : List.of("/*" + padding + "*/", "-- " + padding, "SELECT 1; ".repeat(500))) {
            assertTrue(labels(SqlDialect.MYSQL, start + "\nDELETE FROM orders").endsWith("?"), start);
        }
    }

    @Test
    void statementsOnOneTableDifferButTheirValuesDoNot() {
        assertNotEquals(words("UPDATE a SET b = b + 1"), words("UPDATE a SET b = b - 1"));
        assertEquals(words("INSERT INTO a VALUES (0, 'x')"), words("INSERT INTO a VALUES (-2, NULL), (3, 'it''s')"));
    }
}
