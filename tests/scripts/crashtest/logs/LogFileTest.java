package scripts.crashtest.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.Secrets;

class LogFileTest {
    @TempDir
    Path directory;

    private LogFile log(String text) throws IOException {
        Secrets secrets = ProgramSecrets.in(List.of("DB_PASSWORD=made-up-secret"), Map.of());
        return new LogFile(Path.of("run", "app.log"), Files.writeString(directory.resolve("app.log"), text), secrets);
    }

    private void assertMostFrequent(String event, String message) throws IOException {
        String text = "ERROR Something else\nINFO Started\n" + event.replace("#", "1") + event.replace("#", "22");

        LogFile log = log(text);

        assertEquals(
                List.of("The most frequent error in " + log.path() + " (2 times):", "  " + message), log.summarize(0));
    }

    @Test
    void aJavaStackTraceIsOneErrorWithItsRootCause() throws IOException {
        assertMostFrequent("""
            2026-01-01T00:00:0#Z ERROR 7 --- [listener-#] o.s.k.ErrorHandler : Backoff exhausted for orders-#

            org.example.ListenerFailedException: Listener failed
            Method [void accept()]
            \tat org.example.Container.invoke(Container.java:1)
            Caused by: org.example.MessageHandlingException: Missing header in record #
            \tat org.example.Resolver.resolve(Resolver.java:2)
            \t... 12 common frames omitted
            """, "org.example.MessageHandlingException: Missing header in record 1");
    }

    @Test
    void aChainOfPythonTracebacksIsOneErrorWithItsRootCause() throws IOException {
        assertMostFrequent("""
            ERROR:root:Order # failed
            Traceback (most recent call last):
              File "app.py", line 9, in handle
                order["amount"]
                ~~~~~^^^^^^^^^^
            KeyError: 'amount'

            During handling of the above exception, another exception occurred:

            Traceback (most recent call last):
              File "app.py", line 11, in handle
            shop.Rejected: order #
            """, "KeyError: 'amount'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"level":"ERROR","message":"No amount in #"} | No amount in 1
        {"level":50,"err":{"stack":"TypeError: no amount\\n    at handle (app.js:#)"}} | TypeError: no amount
        {"log":{"level":"error"},"message":"Order #","error":{"message":"no amount"}} | Order 1: no amount
        \033[31m[Nest] # - ERROR\033[39m [Server] No handler | [Server] No handler
        [10:00:# ERR] No amount | No amount
        10:#AM FTL No amount | No amount
        2026-01-# [error    ] No amount | No amount
        time=# level=error msg="no amount" | msg="no amount"
        ERROR Cannot log in with made-up-secret | Cannot log in with ***
        ERROR Cannot reach postgres://shop:other-value@localhost/shop | Cannot reach postgres://shop:***@localhost/shop
        """)
    void otherFormatsAreRecognizedAndMasked(String line, String message) throws IOException {
        assertMostFrequent(line + "\n", message);
    }

    @Test
    void aRareLastErrorIsShownTooBecauseItMayHaveEndedTheProgram() throws IOException {
        List<String> summary = log("ERROR Slow\nERROR Slow\nERROR\n\nDescription:\n\nPort 8080 was already in use.\n")
                .summarize(0);

        assertEquals(
                List.of("The last error:", "  The application failed to start: Port 8080 was already in use."),
                summary.subList(2, 4));
    }

    @Test
    void withoutAnErrorTheEndIsShownWithoutStackFrames() throws IOException {
        LogFile log = log("{\"level\":\"info\",\"message\":\"ERROR count is 0\"}\n"
                + "Fatal Python error: Aborted\n"
                + "\tat A.b(A.java:1)\n");

        assertEquals(List.of(), log.recentErrors());
        assertEquals("  Fatal Python error: Aborted", log.summarize(0).get(2));
        assertEquals(3, log.summarize(0).size());
    }

    @Test
    void theFirstLevelOnALineDecidesAndALongSecretIsMaskedBeforeItIsCut() throws IOException {
        String secret = "word ".repeat(500).strip();
        Path file = log("INFO Created the topic ERROR-events\nWARN Busy\njava.net.BindException: " + secret + "\n")
                .original();

        List<LogError> errors =
                new LogFile(file, file, ProgramSecrets.in(List.of(), Map.of("PASSWORD", secret))).recentErrors();

        assertEquals(
                List.of("java.net.BindException: ***"),
                errors.stream().map(LogError::message).toList());
        assertTrue(errors.get(0).hasWarningLevel());
    }

    @Test
    void refusedPortsAreFoundUnlessTheyHaveOpenedSince() throws IOException {
        LogFile log = log("""
            %3|1.2|FAIL|rdkafka#consumer-1| Connect to ipv4#127.0.0.1:19092 failed: Connection refused
            WARN NetworkClient : Connection to node -1 (localhost/127.0.0.1:29092) could not be established.
            INFO Connecting
            ERROR BrokerageService failed to bootstrap
            psycopg2.OperationalError: connection to server at "127.0.0.1", port 5432 failed: Connection refused
            Error: connect ECONNREFUSED 127.0.0.1:6379
            ERROR localhost:8080 responded with 500
            ERROR localhost:99999 refused the connection
            """);

        assertEquals(
                new RefusedPorts(List.of(19092, 29092), List.of(5432)),
                RefusedPorts.in(log.recentErrors(), port -> port != 6379));
    }

    @Test
    void aGroupOfExceptionsIsOneErrorWithItsMember() throws IOException {
        assertMostFrequent("""
              + Exception Group Traceback (most recent call last):
              |   File "app.py", line 15, in <module>
              |     asyncio.run(main())
              | ExceptionGroup: unhandled errors in a TaskGroup (1 sub-exception)
              +-+---------------- 1 ----------------
                | Traceback (most recent call last):
                |   File "app.py", line 6, in handle
                | KeyError: 'amount'
                +------------------------------------
            Starting the consumer
            """, "KeyError: 'amount'");
    }

    @Test
    void aMessageOfDotNetFollowsItsHeading() throws IOException {
        String event = "fail: Shop.Worker[0]\n      Order # failed\n";

        assertMostFrequent(event, "Order 1 failed");
        assertMostFrequent(event + "      System.FormatException: Empty\n", "System.FormatException: Empty");
    }

    @Test
    void theNameOfALevelInAMessageIsNotAnError() throws IOException {
        assertEquals(
                List.of(),
                log("[10:00 INF] ERR is 0\n[info  ] ERROR is 0\nIt may fail: no error\n")
                        .recentErrors());
    }
}
