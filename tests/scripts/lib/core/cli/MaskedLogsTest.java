package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Lab;

/** Tests the masking of the logs at the end of a run. */
class MaskedLogsTest {
    private final StringWriter err = new StringWriter();

    @TempDir
    Path directory;

    private CapturedLogs logsOfLab(Path log, String... options) {
        Lab lab = new Lab();
        lab.common.configure(lab, new PrintWriter(err), event -> {}, List.of(options));
        lab.common.logs.add(() -> List.of(directory.resolve("missing.log"), log));
        return lab.common.logs;
    }

    @Test
    void aRecordsIdStaysEvenIfItIsThePassword() throws Exception {
        Path log = Files.writeString(directory.resolve("log"), "order-7 stored\nlogin with order-7\n");
        var permissions = Files.getPosixFilePermissions(log);

        logsOfLab(log, "--producer-command=PASSWORD=order-7 app", "--stored=(\\S+) stored")
                .mask();

        assertEquals("order-7 stored\nlogin with ***\n", Files.readString(log));
        assertEquals(permissions, Files.getPosixFilePermissions(log));
        assertEquals("", err.toString());
    }

    @Test
    void anInterruptDoesNotPreventMaskingAndNoBlockEndsInsideASecret() throws Exception {
        Path log = Files.writeString(directory.resolve("log"), "Zebra-42-lamp\n".repeat(20_000) + "Zebra-42-lamp");
        CapturedLogs logs = logsOfLab(log, "--producer-command=TOKEN=Zebra-42-lamp app");

        Thread.currentThread().interrupt();
        logs.mask();

        assertTrue(Thread.interrupted());
        assertEquals("***\n".repeat(20_000) + "***", Files.readString(log));
    }

    @Test
    void aLogThatStaysUnmaskedIsWholeAndIsNamed() throws Exception {
        Path log = Files.writeString(directory.resolve("log"), "Zebra-42-lamp\n");
        CapturedLogs logs = logsOfLab(log, "--producer-command=TOKEN=Zebra-42-lamp app");

        logs.giveUpAfter(Duration.ZERO);
        logs.mask();

        assertEquals("Zebra-42-lamp\n", Files.readString(log));
        assertTrue(err.toString().contains("cannot mask the passwords in " + log), err.toString());
        assertEquals(List.of("log"), List.of(directory.toFile().list()));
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
