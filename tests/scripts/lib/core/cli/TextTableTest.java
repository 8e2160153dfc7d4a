package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests how a table adapts to the available width. */
class TextTableTest {
    private static final List<List<String>> ROWS = List.of(
            List.of("#", "FAULT", "AT", "CONTROLLER"),
            List.of("1", "kill node 3", "12:00:10.000", "2 epoch 4, +2.00 s"),
            List.of("2", "kill node 2", "12:00:40.000", "-"),
            List.of("3", "stop node 1", "12:01:10.000", "3 epoch 9, +0.13 s"));

    @Test
    void keepsLayoutOfTableThatFits() {
        String table = TextTable.of(ROWS, 2);
        int width = table.lines().mapToInt(String::length).max().orElseThrow();

        assertEquals(table, TextTable.of(ROWS, 2, width));
        assertNotEquals(table, TextTable.of(ROWS, 2, width - 1));
    }

    @Test
    void transposesTableThatIsTooWide() {
        assertEquals("""
            #           1                   2
            FAULT       kill node 3         kill node 2
            AT          12:00:10.000        12:00:40.000
            CONTROLLER  2 epoch 4, +2.00 s  -

            #           3
            FAULT       stop node 1
            AT          12:01:10.000
            CONTROLLER  3 epoch 9, +0.13 s
            """, TextTable.of(ROWS, 2, 47));
    }

    @Test
    void keepsEveryCellAtAnyWidth() {
        Set<String> cells = ROWS.stream().flatMap(List::stream).collect(Collectors.toSet());

        for (int width = 10; width < 90; width++) {
            String table = TextTable.of(ROWS, 2, width);
            for (String cell : cells) {
                assertTrue(table.contains(cell), cell + " is missing at width " + width + "\n" + table);
            }
        }
    }
}
