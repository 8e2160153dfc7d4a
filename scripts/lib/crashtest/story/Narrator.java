package scripts.lib.crashtest.story;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.Evidence;

/** Turns the events of a record's life into the lines of its story. */
public final class Narrator {
    private static final int MAX_LINES = 20;
    private static final int KEPT_LAST_LINES = 6;

    private final List<Story.Line> lines = new ArrayList<>();
    private final boolean hasSeveralInstances;
    private boolean isDelivered;
    private boolean isCrashTold;
    private Optional<Story.Line> latest = Optional.empty();
    private int repetitions;

    public Narrator(RecordLife life) {
        hasSeveralInstances = life.events.stream()
                        .mapToInt(RecordLife.Event::instance)
                        .filter(instance -> instance > 0)
                        .distinct()
                        .count()
                > 1;
    }

    /** Tells a life whose calls have no numbers. */
    public static List<Story.Line> tell(RecordLife life) {
        Narrator narrator = new Narrator(life);
        life.events.forEach(event -> narrator.add(event, "", ""));
        return narrator.lines();
    }

    /** @param result replaces the usual words for a call's result, unless it is empty */
    public void add(RecordLife.Event event, String number, String result) {
        switch (event.kind()) {
            case DELIVERY -> {
                String receiver = hasSeveralInstances ? " to instance " + event.instance() : "";
                addLine(Story.Line.remark("Kafka delivered the record" + receiver + (isDelivered ? " again." : ".")));
                isDelivered = true;
            }
            case RESPONSE -> addLine(Story.Line.remark(event.text()));
            case RESTART -> addRestart(event);
            case CALL -> {
                String caller = hasSeveralInstances ? " (instance " + event.instance() + ")" : "";
                addLine(new Story.Line(number, event.text() + caller, result.isEmpty() ? describe(event) : result));
                isCrashTold |= result.startsWith("crashed");
            }
        }
    }

    private static String describe(RecordLife.Event call) {
        if (!call.remark().isEmpty()) {
            return call.remark();
        }
        return call.result() == Evidence.CallResult.DONE ? "done" : "failed";
    }

    private void addRestart(RecordLife.Event event) {
        String ending = switch (event.text()) {
            case "crashed" -> "was killed";
            case "stopped", "killed" -> "got SIGTERM";
            case Entry.Instance.EXITED -> "exited";
            default -> "stopped working";
        };
        String subject = hasSeveralInstances ? "Instance " + event.instance() : "The application";
        addLine(Story.Line.remark((isCrashTold ? "" : subject + " " + ending + ". ") + "After the restart:"));
        isCrashTold = false;
    }

    private void addLine(Story.Line line) {
        repetitions = latest.equals(Optional.of(line)) ? repetitions + 1 : 1;
        latest = Optional.of(line);
        if (repetitions == 1) {
            lines.add(line);
        } else if (!line.result().isEmpty()) {
            lines.set(
                    lines.size() - 1,
                    new Story.Line(line.number(), line.text(), line.result() + ", " + repetitions + " times"));
        }
    }

    /** Leaves out the middle of a long story. */
    public List<Story.Line> lines() {
        List<Story.Line> told = new ArrayList<>(lines);
        if (latest.filter(line -> line.text().endsWith(":")).isPresent()) {
            told.add(Story.Line.remark("Nothing more happened to the record."));
        }
        if (told.size() > MAX_LINES) {
            List<Story.Line> middle = told.subList(MAX_LINES - KEPT_LAST_LINES - 1, told.size() - KEPT_LAST_LINES);
            Story.Line gap = Story.Line.remark("... " + middle.size() + " further lines ...");
            middle.clear();
            middle.add(gap);
        }
        return told;
    }
}
