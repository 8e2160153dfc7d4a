package scripts.lib.analysis.outage;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;

/**
 * One figure against its SLO. It is a cell of the {@link SloTable}, and a JUnit test case.
 *
 * @param objective names the limit and the client, as in "stall=8s, producer"
 * @param counts the further columns of the row, by their headings
 * @param text explains a result other than PASS
 */
public record SloCell(
        Row row, String column, String objective, Range range, Result result, Map<String, Long> counts, String text) {
    /**
     * @param subject is the same in every run, as in "fault 1"
     * @param number is empty unless the row is about one fault
     */
    public record Row(String subject, Optional<Integer> number, String title, List<Integer> nodes) {}

    public void addTo(JUnitReport junit, String advice) {
        String name = objective + (row.number.isPresent() ? " (" + row.title + ")" : "");
        var testCase = new JUnitReport.TestCase("outages." + row.subject, name);
        switch (result) {
            case PASS -> junit.addResult(testCase, null);
            case INCOMPLETE -> junit.addError(testCase, text);
            case FAIL -> junit.addResult(testCase, text + " " + advice);
        }
    }
}
