package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PreloaderTest {
    @ParameterizedTest
    @CsvSource({
        "-v, true",
        "--verbose, true",
        "--verb, true",
        "-hv, true",
        "@arguments, true",
        "--interval, false",
        "events, false"
    })
    void staysOffIfAnArgumentMightEnableLogging(String argument, boolean mayEnableLogging) {
        assertEquals(mayEnableLogging, Preloader.mayEnableLogging("--json", argument));
    }
}
