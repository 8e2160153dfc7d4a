package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import support.Recording;

/** Tests the tool that makes the README's animation. */
class RecordingTest {
    @Test
    void showsEachScreenAtItsTime() throws Exception {
        String svg = Recording.toSvg(List.of(
                new Recording.Screen(0, List.of("a < b & c")),
                new Recording.Screen(12, List.of("  indented", "", "another"))));

        NodeList texts = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(svg)))
                .getElementsByTagName("text");
        List<String> rows = IntStream.range(1, texts.getLength())
                .mapToObj(index -> texts.item(index).getTextContent())
                .toList();

        assertEquals(List.of("a < b & c", "  indented", "another"), rows);
        assertTrue(svg.contains("scroll 12.0s") && svg.contains("\n50.000% { transform"), svg);
    }
}
