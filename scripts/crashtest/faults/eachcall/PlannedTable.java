package scripts.crashtest.faults.eachcall;

import java.util.List;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Op;

/**
 * The rows and the columns that a step will test. The entries of the cells follow, column by column.
 *
 * @param calls the names that select the calls in a scenario, such as "db: COMMIT (2)"
 * @param numbers the position of each of them among the calls for one record
 * @param whole true if the step asked for every fault at each call
 */
@Op("call-table")
public record PlannedTable(List<String> calls, List<Integer> numbers, List<String> faults, boolean whole)
        implements Entry {}
