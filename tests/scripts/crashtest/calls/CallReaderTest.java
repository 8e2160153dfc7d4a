package scripts.crashtest.calls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import support.TestCluster;

class CallReaderTest {
    private static final String POSTGRES_STARTUP = "\0\0\0\11\0\3\0\0\0";

    private final CallReader reader = new CallReader(1, "db");

    /** Sends the pieces of one request, lets the server respond, and returns the labels of the calls. */
    private List<String> exchange(String... pieces) {
        List<String> labels = Stream.of(pieces)
                .flatMap(piece -> reader.onRequest(piece).stream())
                .map(call -> call.label().orElse("?"))
                .toList();
        reader.onResponse("\1\0\0\1\0\7\0\0\0");
        return labels;
    }

    @Test
    void aStatementThatFollowsAnUnansweredBeginIsACall() {
        reader.onRequest("\0\0\0\10\0\3\0\0");
        String insert = postgres('Q', "INSERT INTO orders VALUES (1)\0");
        String kind = kindOf(postgres('Q', "BEGIN\0") + insert);

        reader.onRequest(postgres('Q', "BEGIN\0"));

        assertEquals(kind, kindOf(insert));
    }

    private static String postgres(char type, String body) {
        return type
                + new String(ByteBuffer.allocate(4).putInt(body.length() + 4).array(), ISO_8859_1)
                + body;
    }

    private static String mysql(int sequence, String body) {
        return (char) body.length() + "\0\0" + (char) sequence + body;
    }

    private static String redis(String... command) {
        return Stream.of(command)
                .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
                .collect(Collectors.joining("", "*" + command.length + "\r\n", ""));
    }

    private static String tls(int type, String body) {
        return (char) type + "\3\3\0" + (char) body.length() + body;
    }

    private void logInToMySql(String flags) {
        reader.onResponse(mysql(0, "\n10.11-MariaDB\0"));
        assertEquals(List.of(), exchange(mysql(1, flags + "user\0secret").split("")));
    }

    private String kindOf(String request) {
        String kind = reader.onRequest(request).orElseThrow().kind();
        reader.onResponse("+OK\r\n");
        return kind;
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

        assertEquals(List.of(), exchange(tls(22, "hello")));
        assertEquals(List.of(), exchange(tls(20, "\1") + tls(23, "finished")));
        assertEquals(List.of("?"), exchange(tls(23, "first part"), tls(23, "second part")));
    }

    @Test
    void aRequestCannotHideBehindTheEndOfATlsHandshake() {
        assertEquals(List.of(), exchange(tls(22, "hello")));

        assertEquals(List.of("?"), exchange(tls(20, "\1") + tls(23, "finished") + tls(23, "request")));
    }

    @Test
    void anUnknownProtocolHasNoHousekeeping() {
        assertEquals(List.of("?"), exchange("PING"));
        assertEquals(List.of("?"), exchange(tls(22, "this only looks like a handshake")));
    }

    @Test
    void postgresReportsEveryMessageThatMayChangeSomething() {
        assertEquals(List.of(), exchange(POSTGRES_STARTUP.split("")));

        assertEquals(List.of("?"), exchange(postgres('F', "\0\0\3\273")));
        assertEquals(List.of("?"), exchange(postgres('Z', "a future message")));
        assertEquals(List.of("?"), exchange(postgres('E', "an older portal\0")));
        assertEquals(List.of("?"), exchange(postgres('Q', " ".repeat(5_000) + "DELETE FROM orders\0")));
        assertEquals(List.of("COPY"), exchange(postgres('d', "a row")));
    }

    @Test
    void aSyncIsACallOnlyIfItCommitsAfterTheResults() {
        exchange(POSTGRES_STARTUP);
        String run = postgres('B', "\0\0") + postgres('E', "\0");
        String sync = postgres('S', "");

        assertEquals(List.of(), exchange(postgres('P', "\0\0") + run + sync));
        assertEquals(List.of("CALL ship ..."), exchange(postgres('P', "\0CALL ship()\0") + run, sync));
        assertEquals(List.of("CALL ship ..."), exchange(run + postgres('H', "")));
        assertEquals(List.of("SYNC"), exchange(sync));
    }

    @Test
    void enablingAutocommitIsACallOnlyIfItMayCommit() {
        logInToMySql("\0\0\0\0");

        List<String> labels = Stream.of(
                        "SET autocommit=1",
                        "SET autocommit=0",
                        "DELETE FROM a",
                        "SET autocommit=0",
                        "ROLLBACK TO SAVEPOINT s",
                        "SET NAMES utf8, @@session.autocommit = ON",
                        "DELETE FROM b",
                        "COMMIT",
                        "SET autocommit=1")
                .flatMap(sql -> exchange(mysql(0, "\3" + sql)).stream())
                .toList();

        assertEquals(
                List.of("DELETE FROM a ...", "ROLLBACK TO ...", "SET autocommit", "DELETE FROM b ...", "COMMIT"),
                labels);
    }

    @Test
    void mySqlReportsUnknownCommandsAndStatements() {
        logInToMySql("\0\0\0\0");

        assertEquals(List.of(), exchange(mysql(0, "\16")));
        assertEquals(List.of("?"), exchange(mysql(0, "\14\7\0\0\0")));
        assertEquals(List.of(), exchange(mysql(0, "\26SELECT 1")));
        assertEquals(List.of("?"), exchange(mysql(0, "\27\6\0\0\0")));
    }

    @Test
    void anExecutionGetsAnErrorWhileMariaDbIsStillPreparingIt() {
        logInToMySql("\0\0\0\0");
        String execution = mysql(0, "\27\377\377\377\377");
        reader.onRequest(mysql(0, "\26INSERT INTO orders VALUES (?)"));
        reader.onRequest(execution);

        Refusal refusal = reader.refuse(execution).orElseThrow();

        assertTrue(refusal.start().toServer().contains("ROLLBACK; SIGNAL"));
        assertTrue(refusal.isOver, "the response to the preparation must reach the client");
    }

    @Test
    void mySqlGetsASeparateRollbackWhoseResponseIsHidden() {
        reader.onResponse(mysql(0, "\n8.4.0\0"));
        exchange(mysql(1, "\0\0\0\0user\0secret"));
        String commit = mysql(0, "\3COMMIT");
        reader.onRequest(commit);

        Refusal refusal = reader.refuse(commit).orElseThrow();

        assertTrue(refusal.start().toServer().startsWith(mysql(0, "\3ROLLBACK")));
        assertEquals("error", refusal.onResponse(mysql(1, "\0") + "error").toClient());
    }

    @Test
    void anUploadedFileIsNotReadAsCommands() {
        logInToMySql("\0\0\0\0");
        reader.onRequest(mysql(0, "\3LOAD DATA LOCAL INFILE 'f' INTO TABLE t"));

        assertFalse(reader.onResponse(mysql(1, "\373f")));
        reader.onRequest(mysql(255, "row") + mysql(0, "\3secret") + mysql(1, ""));
        assertTrue(reader.onResponse(mysql(2, "\0")));
        assertEquals(
                Set.of("LOAD DATA LOCAL INFILE ? INTO TABLE t"),
                reader.takeEndedCall().orElseThrow().words());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\40\0\0\0", "\0\0\0\4"})
    void compressedMySqlCallsAreNumbered(String flags) {
        logInToMySql(flags);

        assertEquals(List.of("?"), exchange("\13\0\0\0\0\0\0" + mysql(0, "\3COMMIT")));
    }

    @Test
    void mySqlRemembersPreparedStatementsAndSkipsItsLogin() {
        reader.onResponse(mysql(0, "\n10.11-MariaDB\0"));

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
    void redisCommandsAreFoundHoweverTheyArrive() {
        assertEquals(List.of("SET"), exchange(redis("SET", "a", redis("SECRET")).split("")));
        assertEquals(List.of("DEL"), exchange(redis("PING", "x".repeat(10_000)) + redis("DEL", "a")));
        assertEquals(List.of(), exchange(redis("ECHO", redis("SECRET"))));
        assertEquals(List.of("INCR"), exchange("PING\r\nincr secret\r\n"));
        assertEquals(List.of("?"), exchange("secret\r\n"));
        assertEquals(List.of(), exchange(redis("CLIENT", "SETNAME", "shop")));
        assertEquals(List.of("CLIENT"), exchange(redis("CLIENT", "KILL", "ID", "7")));
        assertEquals(List.of("?"), exchange("*1\r\n+PING\r\n"));
    }

    @Test
    void differentScriptsAreDifferentKinds() {
        String read = kindOf(redis("EVALSHA", "a1".repeat(20), "1", "order:1"));

        assertEquals(read, kindOf(redis("EVALSHA", "a1".repeat(20), "1", "order:22")));
        assertNotEquals(read, kindOf(redis("EVALSHA", "b2".repeat(20), "1", "order:1")));
        assertNotEquals(kindOf(redis("SET", "lock:1", "x")), kindOf(redis("SET", "order:1", "x")));
    }

    @Test
    void httpShowsOnlyTheWordsOfThePath() {
        assertEquals(List.of("POST /v1/charges"), exchange("POST /v1/charges?key=secret HTTP/1.1\r\n\r\n", "{}"));
        assertEquals(List.of("PUT /orders/*/lineItems"), exchange("PUT /orders/1234/lineItems HTTP/1.1\r\n\r\n"));
    }

    @Test
    void aRequestForTheBodyIsNotTheResponse() {
        reader.onRequest("POST /charges HTTP/1.1\r\nExpect: 100-continue\r\n\r\n");

        assertFalse(reader.onResponse("HTTP/1.1 100 Continue\r\n\r\n"));
        assertTrue(reader.onResponse("HTTP/1.1 200 OK\r\n\r\n"));
    }

    @Test
    void theCommitsOfDifferentStatementsAreDifferentKinds() {
        exchange(POSTGRES_STARTUP);
        List<String> kinds = new ArrayList<>();
        for (String table : List.of("seen", "orders", "seen")) {
            exchange(postgres('Q', "INSERT INTO " + table + " VALUES (1)\0"));
            kinds.add(reader.onRequest(postgres('Q', "COMMIT\0")).orElseThrow().kind());
            reader.onResponse("C");
        }

        assertNotEquals(kinds.get(0), kinds.get(1));
        assertEquals(kinds.get(0), kinds.get(2));
    }

    @Test
    void aProtocolWithoutResponsesHasMoreThanOneCall() throws Exception {
        assertTrue(reader.onRequest("PUB a").isPresent());

        TestCluster.await("a second call", () -> reader.onRequest("PUB b").isPresent());
    }
}
