package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A dashboard's rows move whenever its headline changes, and the page tests must still click the intended one. */
@Tag("browser")
class BrowserClickTest {
    /** The first event of the given type moves another button under the pointer. */
    private static final String MOVING_PAGE = """
        <button id="other" style="height: 100px" hidden>Other</button><br>
        <button id="wanted">Wanted</button>
        <script>
          const clicked = [];
          document.addEventListener('click', event => clicked.push(event.target.id));
          addEventListener('%s', () => { other.hidden = false; }, { once: true });
        </script>
        """;

    @Test
    void aClickReachesOnlyItsElementWhileThePageMoves(@TempDir Path directory) throws Exception {
        try (Browser browser = new Browser()) {
            for (String event : List.of("mousemove", "mousedown")) {
                Path page = Files.writeString(directory.resolve(event + ".html"), MOVING_PAGE.formatted(event));
                browser.load(page.toUri().toString());

                browser.click("#wanted");

                assertEquals(List.of("wanted"), browser.js("return clicked"), event);
            }
        }
    }
}
