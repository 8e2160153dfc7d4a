package scripts.lib.faults.dependency;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.TestCluster;

class CallReaderTest {
    private static final String POSTGRES_STARTUP = "\0\0\0\11\0\3\0\0\0";

    private final CallReader reader = new CallReader("db");

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
    }

    /** Sends the pieces of one request, lets the server respond, and returns the labels of the calls. */
    private List<String> exchange(String... pieces) {
        List<String> labels = Stream.of(pieces)
                .flatMap(piece -> reader.onRequest(bytes(piece)).stream())
                .map(call -> call.label().orElse("?"))
                .toList();
        reader.onResponse(bytes("\1\0\0\1\0\7\0\0\0"));
        return labels;
    }

    private static String postgres(char type, String body) {
        return type
                + new String(ByteBuffer.allocate(4).putInt(body.length() + 4).array(), ISO_8859_1)
                + body;
    }

    private static String mysql(int sequence, String body) {
        return (char) body.length() + "\0\0" + (char) sequence + body;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        insert into seen(id) values ('secret') | INSERT INTO seen ...
        /* from secret */ SELECT "a" FROM "shop"."orders" WHERE b = 'it''s secret' | SELECT ... FROM shop.orders ...
        SELECT notify("mail from secret") | SELECT ...
        SELECT f('C:\\', 'mail from secret') | SELECT ...
        SELECT f($t1$mail from secret$t1$) | SELECT ...
        SET LOCAL tenant = 'a;b'; INSERT INTO orders VALUES (1) | INSERT INTO orders ...
        BEGIN; UPDATE orders SET a = 1; COMMIT | UPDATE orders ...
        SELECT f($$ from secret $$) | SELECT ...
        UPDATE `orders` SET a = 'secret | UPDATE orders ...
        DELETE FROM outbox WHERE id = $1 | DELETE FROM outbox ...
        commit | COMMIT
        SELECT 1 |
        SET application_name = 'secret' |
        """)
    void aStatementIsLabelledWithoutItsValues(String sql, String label) {
        assertEquals(Optional.ofNullable(label), SqlLabels.of(sql));
    }

    @Test
    void postgresRemembersPreparedStatementsAndSkipsItsLogin() {
        assertEquals(List.of(), exchange("\0\0\0\10\4\u00d2\26/"));
        assertEquals(List.of(), exchange(POSTGRES_STARTUP));
        assertEquals(List.of(), exchange(postgres('p', "secret\0")));

        String begin = postgres('P', "\0BEGIN\0") + postgres('B', "\0\0");
        String insert = postgres('B', "\0S_1\0" + "x".repeat(10_000));
        String first = begin + postgres('P', "S_1\0INSERT INTO orders VALUES ($1)\0") + insert;
        assertEquals(List.of("INSERT INTO orders ..."), exchange(first.substring(0, 6_000), first.substring(6_000)));
        assertEquals(List.of("INSERT INTO orders ..."), exchange(insert));
        assertEquals(
                List.of("COMMIT"), exchange("Q\0", postgres('Q', "COMMIT\0").substring(2)));
    }

    @Test
    void theCallsInsideTlsHaveNoLabel() {
        exchange("\0\0\0\10\4\u00d2\26/");

        assertEquals(List.of(), exchange("\26\3\1handshake"));
        assertEquals(List.of("?"), exchange("\27\3\3first part", "\27\3\3second part"));
    }

    @Test
    void mySqlRemembersPreparedStatementsAndSkipsItsLogin() {
        reader.onResponse(bytes(mysql(0, "\n10.11-MariaDB\0")));

        assertEquals(List.of(), exchange(mysql(1, "\0\0\0\0user\0secret")));
        assertEquals(List.of("BEGIN"), exchange(mysql(0, "\3START TRANSACTION")));
        assertEquals(List.of(), exchange(mysql(0, "\26INSERT INTO orders VALUES (?)")));
        exchange(mysql(0, "\3COMMIT"));
        assertEquals(List.of("INSERT INTO orders ..."), exchange(mysql(0, "\27\7\0\0\0secret")));
        assertEquals(List.of("INSERT INTO orders ..."), exchange(mysql(0, "\372\7\0\0\0secret")));
    }

    @Test
    void redisShowsOnlyTheCommand() {
        assertEquals(List.of(), exchange("*2\r\n$4\r\nAUTH\r\n$6\r\nsecret\r\n"));
        assertEquals(List.of("SET"), exchange("*3\r\n$3\r\nset\r\n$6\r\nsecret\r\n$1\r\n1\r\n"));
    }

    @Test
    void aRedisPipelineCountsEvenIfItStartsWithAPing() {
        assertEquals(List.of("INCR"), exchange("*1\r\n$4\r\nPING\r\n*2\r\n$4\r\nINCR\r\n$1\r\na\r\n"));
    }

    @Test
    void httpShowsOnlyTheWordsOfThePath() {
        assertEquals(List.of("POST /v1/charges"), exchange("POST /v1/charges?key=secret HTTP/1.1\r\n\r\n", "{}"));
        assertEquals(List.of("PUT /orders/*/lineItems"), exchange("PUT /orders/1234/lineItems HTTP/1.1\r\n\r\n"));
    }

    @Test
    void aRequestForTheBodyIsNotTheResponse() {
        reader.onRequest(bytes("POST /charges HTTP/1.1\r\nExpect: 100-continue\r\n\r\n"));

        assertFalse(reader.onResponse(bytes("HTTP/1.1 100 Continue\r\n\r\n")));
        assertTrue(reader.onResponse(bytes("HTTP/1.1 200 OK\r\n\r\n")));
    }

    @Test
    void theCommitsOfDifferentStatementsAreDifferentKinds() {
        exchange(POSTGRES_STARTUP);
        List<String> kinds = new ArrayList<>();
        for (String table : List.of("seen", "orders", "seen")) {
            exchange(postgres('Q', "INSERT INTO " + table + " VALUES (1)\0"));
            kinds.add(reader.onRequest(bytes(postgres('Q', "COMMIT\0")))
                    .orElseThrow()
                    .kind());
            reader.onResponse(bytes("C"));
        }

        assertNotEquals(kinds.get(0), kinds.get(1));
        assertEquals(kinds.get(0), kinds.get(2));
    }

    @Test
    void aProtocolWithoutResponsesHasMoreThanOneCall() throws Exception {
        assertTrue(reader.onRequest(bytes("PUB a")).isPresent());

        TestCluster.await(
                "a second call", () -> reader.onRequest(bytes("PUB b")).isPresent());
    }
}
