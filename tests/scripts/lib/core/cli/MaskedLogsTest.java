package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Lab;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.RunningProgram;
import support.TestCluster;

/** Tests the masking of the logs on their way to the run directory. */
class MaskedLogsTest {
    private static final String TOKEN = "Zebra-42-lamp";

    private final Lab lab = new Lab();
    private final StringWriter err = new StringWriter();

    @TempDir
    Path directory;

    private CapturedLog open(String... options) {
        lab.common.configure(lab, new PrintWriter(err), event -> {}, List.of(options));
        return lab.common.logs.open(directory.resolve("log"));
    }

    private CapturedLog openWithToken() {
        return open("--producer-command=TOKEN=" + TOKEN + " app");
    }

    private static void print(CapturedLog log, String text) throws IOException {
        Files.writeString(log.original(), text, StandardOpenOption.APPEND);
    }

    private static void awaitCopy(CapturedLog log, String expected) throws Exception {
        TestCluster.await("the masked copy", () -> Files.size(log.path()) >= expected.length());
        assertEquals(expected, Files.readString(log.path()));
    }

    /** Replaces a file's contents with the masked text. */
    static void mask(Secrets secrets, Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        try (OutputStream out = Files.newOutputStream(file)) {
            LogMasker masker = new LogMasker(secrets, List.of());
            masker.copy(bytes, out);
            masker.finish(out);
        }
    }

    @AfterEach
    void closeLogs() {
        lab.common.logs.close();
    }

    @Test
    void linesArriveDuringTheRunButAnUnfinishedOneWaits() throws Exception {
        CapturedLog log = openWithToken();

        print(log, "first " + TOKEN + "\nsecond Zebra-4");
        awaitCopy(log, "first ***\n");
        print(log, "2-lamp\n");
        awaitCopy(log, "first ***\nsecond ***\n");

        assertEquals(List.of("log"), List.of(directory.toFile().list()));
        assertEquals("first " + TOKEN + "\nsecond " + TOKEN + "\n", Files.readString(log.original()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        Connecting to postgresql://shop:Tr7@kq/Z@db:5432/shop | Connecting to postgresql://shop:***@db:5432/shop
        redis://:Tr7kq@db                                     | redis://:***@db
        DB_PASSWORD=Tr7;kq&Z                                  | DB_PASSWORD=***
        {"user": "shop", "password": "Tr7 \\"kq", "port": 1}   | {"user": "shop", "password": "***", "port": 1}
        {'passwd': b'Tr7 kq'}                                 | {'passwd': b'***'}
        Server=db;Pwd=Tr7kq                                   | Server=db;Pwd=***
        password: Tr7kq is set                                | password: *** is set
        Driver=x;PWD=Tr7kq;UID=shop                           | Driver=x;PWD=***;UID=shop
        + psql --password Tr7kq shop                          | + psql --password *** shop
        postgres://me@corp:Tr7kq@db/shop                      | postgres://me@corp:***@db/shop
        db_pass => 'Tr7kq'                                    | db_pass => '***'
        user=a,password=Tr7kq,id=17                           | user=a,password=***,id=17
        {"hasPassword":true,"id":"17"} password= id=17        | {"hasPassword":true,"id":"17"} password= id=17
        ws://db:80?id=17&to=a@b ws://[::1]:80/a@b             | ws://db:80?id=17&to=a@b ws://[::1]:80/a@b
        ssl.key.password = null                               | ssl.key.password = null
        PWD=/srv PASSWORD_FILE=/run/db ws://db:80/a@b         | PWD=/srv PASSWORD_FILE=/run/db ws://db:80/a@b
        """)
    void aPasswordThatNoOptionRevealedIsMaskedInItsPlace(String line, String expected) throws Exception {
        CapturedLog log = openWithToken();

        print(log, line + "\n");

        awaitCopy(log, expected + "\n");
    }

    @Test
    void aProgramThatTruncatesItsOutputDoesNotRevealTheEndOfASecret() throws Exception {
        CapturedLog log = openWithToken();
        print(log, "up\n");
        awaitCopy(log, "up\n");

        // The lock keeps the copier from seeing the empty file.
        synchronized (log) {
            Files.writeString(log.original(), TOKEN + "\n");
        }

        awaitCopy(log, "up\n***\n");
    }

    @Test
    void aClearedLogContainsOnlyTheLatestOutput() throws Exception {
        CapturedLog log = openWithToken();
        print(log, "old\nrest");
        awaitCopy(log, "old\n");

        log.clear();
        print(log, "new " + TOKEN);
        lab.common.logs.close();

        assertEquals("new ***", Files.readString(log.path()));
    }

    @Test
    void aRecordsIdStaysEvenIfItIsThePassword() throws Exception {
        CapturedLog log = open("--producer-command=PASSWORD=order-7 app", "--stored=(\\S+) stored");

        print(log, "order-7 stored\nlogin with order-7\n");
        lab.common.logs.close();

        assertEquals("order-7 stored\nlogin with ***\n", Files.readString(log.path()));
        assertEquals("", err.toString());
    }

    @Test
    void anInterruptDoesNotPreventMaskingAndNoBlockEndsInsideASecret() throws Exception {
        CapturedLog log = openWithToken();
        print(log, (TOKEN + "\n").repeat(100_000) + TOKEN);

        Thread.currentThread().interrupt();
        lab.common.logs.close();

        assertTrue(Thread.interrupted());
        assertEquals("***\n".repeat(100_000) + "***", Files.readString(log.path()));
        assertFalse(Files.exists(log.original()));
    }

    @ParameterizedTest
    @ValueSource(strings = {TOKEN, "password=postgres"})
    void anEndlessLineArrivesInPiecesThatDoNotSplitASecret(String secret) throws Exception {
        CapturedLog log = open("--producer-command=TOKEN=" + TOKEN + " PGPASSWORD=postgres app");

        print(log, (secret + " ").repeat(300_000));
        TestCluster.await("a piece of the line", () -> Files.size(log.path()) > 0);
        lab.common.logs.close();

        String masked = secret.replaceFirst("[^=]+$", "*** ");
        assertTrue(masked.repeat(300_000).equals(Files.readString(log.path())), "The line has changed.");
    }

    @Test
    void aLogThatIsCutShortIsMaskedAndIsNamed() throws Exception {
        CapturedLog log = openWithToken();

        lab.common.logs.giveUpAfter(Duration.ZERO);
        synchronized (log) {
            print(log, (TOKEN + "\n").repeat(100_000));
        }
        lab.common.logs.close();

        assertEquals(Set.of("***"), Set.copyOf(Files.readAllLines(log.path())));
        TestCluster.await("the warning", () -> err.toString().contains(log.path() + " lacks the end of the output"));
        assertFalse(Files.exists(log.original()));
    }

    @Test
    void aChildThatOutlivesTheProgramIsCapturedToo() throws Exception {
        Path go = directory.resolve("go");
        String line = "TOKEN=" + TOKEN + "; (until [ -e '" + go + "' ]; do sleep 0.05; done; echo child $TOKEN) &"
                + " echo parent $TOKEN";
        CapturedLog log = open("--producer-command=" + line, "-b=127.0.0.1:1");

        var program = new RunningProgram(
                new ProgramCommand("--producer-command", line), Map.of("bootstrap", ""), lab.common, log.path());
        try {
            TestCluster.await(
                    "the parent's exit", () -> program.unexpectedExit().isPresent());
            assertEquals("parent ***", program.unexpectedExit().orElseThrow().lastLine(lab.common.secrets));

            Files.createFile(go);
            awaitCopy(log, "parent ***\nchild ***\n");
        } finally {
            program.stop();
        }
    }

    /** If the time grew with the square of the length, each of these lines would take hours. */
    @ParameterizedTest
    @ValueSource(strings = {"key=1 to postgres ", "postgres", "'\\ "})
    void aVeryLongLineDoesNotHang(String piece) {
        Secrets secrets = ProgramSecrets.in(List.of(), Map.of("PGPASSWORD", "postgres", "TOKEN", "postgres 'x!"));
        String line = "postgres" + piece.repeat(500_000);

        assertEquals(line, assertTimeoutPreemptively(Duration.ofMinutes(1), () -> secrets.hide(line)));
    }
}
