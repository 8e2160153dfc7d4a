package scripts.crashtest.faults.eachcall;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.util.Guarantee;

class CallTableTest {
    @ParameterizedTest
    @EnumSource(Fate.class)
    void theTableFitsIntoAHundredColumns(Fate fate) {
        List<CallTable.Cell> cells = Stream.of(CallFault.values())
                .map(fault ->
                        new CallTable.Cell(fault, Optional.of("1"), fate, 120, Optional.of(Gap.NOT_REACHED), List.of()))
                .toList();
        var row = new CallTable.Row(20, "orders-database", "INSERT INTO " + "x".repeat(200) + ".invoices ...", cells);

        List<List<String>> table = new CallTable(List.of(row), Guarantee.EXACTLY_ONCE).table();

        String text = TextTable.of(table, table.get(0).size());
        assertTrue(text.lines().allMatch(line -> line.length() <= 100), text);
        assertTrue(text.contains("20 o") && text.contains(".invoices "), text);
    }
}
