package scripts.lib.clients.group;

import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import java.util.concurrent.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;

/** Tests what becomes of a consumer in a process of its own, without a cluster. */
class MemberProcessTest {
    @ParameterizedTest
    @CsvSource({"PLAINTEXT, true", "SASL_PLAINTEXT, true", "SSL, false", "sasl_ssl, false"})
    void onlyAMemberWithoutTlsIsLimitedToC1(String protocol, boolean isLimited) {
        assertEquals(isLimited, MemberProcess.jvmOptions(protocol).contains("-XX:TieredStopAtLevel=1"));
    }

    /** A client's log may be as long, with the options that JAVA_TOOL_OPTIONS has. */
    @Test
    void aMemberThatWritesMoreThanAPipeHoldsGoesOn() throws Exception {
        String option = "--" + "x".repeat(100_000);
        CompletableFuture<Cli.Exit> failed = new CompletableFuture<>();
        MemberProcess member = new MemberProcess("m-1", "PLAINTEXT", List.of(option), event -> {}, failed::complete);
        try {
            Cli.Exit exit = failed.get(120, TimeUnit.SECONDS);
            assertEquals(2, exit.code);
            assertTrue(exit.getMessage().startsWith("Member m-1 exited unexpectedly. "), exit.getMessage());
            assertTrue(exit.getMessage().contains(option));
        } finally {
            member.kill();
        }
    }
}
