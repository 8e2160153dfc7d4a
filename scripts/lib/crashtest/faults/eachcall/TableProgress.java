package scripts.lib.crashtest.faults.eachcall;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import scripts.lib.crashtest.faults.Stage;
import scripts.lib.crashtest.history.History;
import scripts.lib.crashtest.history.Period;

/** Shows the results of a table's cells as soon as they are known. */
final class TableProgress {
    private final Stage stage;
    private final List<String> column = new ArrayList<>();
    private boolean hasFailed;

    TableProgress(Stage stage) {
        this.stage = stage;
    }

    /** Call this once the application is done with the cell's record. */
    void endCell(CallFault fault, int number, String call, int input) {
        History history = stage.journal().history().get();
        Period period = history.periods().get(history.periods().size() - 1);
        Fates fates = new Fates(history);
        Fate fate = fates.of(input, fault);

        if (fate.fails(history.header.guarantee())) {
            hasFailed = true;
            String place = "call " + number + " (" + call + ")" + CellStory.describeSite(history, period, number);
            stage.journal().messages().accept("  " + CellStory.headline(history.inputs.id(input), fault, fate, place));
        }
        if (period.all(TestedCell.class).stream()
                .noneMatch(cell ->
                        cell.input().equals(Optional.of(input)) && cell.gap().isPresent())) {
            column.add(fate.inCell(fates.copies(input)));
        }
    }

    void endColumn(CallFault fault) {
        if (!column.isEmpty()) {
            stage.journal().messages().accept("  " + fault.heading() + ": " + String.join(", ", column));
        }
        column.clear();
    }

    /** Returns true if no further cell should be tested. */
    boolean isOver() {
        return hasFailed && stage.plan().limits().failsFast();
    }
}
