package scripts.crashtest.report;

import java.util.List;
import scripts.crashtest.checks.Finding;
import scripts.lib.analysis.report.Html;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.core.events.EventFields;

/** A part of the result that a family of faults adds. No text in it is escaped, except in the HTML. */
public interface Section extends Finding {
    /** Returns the headings and the rows for the terminal. */
    List<List<String>> table();

    /** Returns the lines below the table. */
    List<String> legend();

    List<Html> html();

    void addTo(EventFields json);

    default void addTo(JUnitReport junit) {}

    default boolean isLeftAligned(int column) {
        return true;
    }

    /** Returns true if the table has a row for each fault, so that the general one may add nothing. */
    default boolean coversAllFaults() {
        return false;
    }
}
