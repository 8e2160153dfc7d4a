package toolkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Output;
import support.Repository;

/** Checks the files that must follow {@link Output#VERSION}. */
class VersionTest {
    @ParameterizedTest
    @CsvSource({"docs/upgrading.md, '## '", "examples/spring-boot-service/pom.xml, <kraft-lab.version>"})
    void namesThisVersion(String file, String prefix) throws Exception {
        assertTrue(Files.readString(Repository.ROOT.resolve(file)).contains(prefix + Output.VERSION));
    }
}
