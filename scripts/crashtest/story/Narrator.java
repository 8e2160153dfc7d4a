package scripts.crashtest.story;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import scripts.crashtest.story.TraceEvent.Arrival;
import scripts.crashtest.story.TraceEvent.Attempt;
import scripts.crashtest.story.TraceEvent.Boundary;
import scripts.crashtest.story.TraceEvent.Delivery;
import scripts.crashtest.story.TraceEvent.Disappearance;
import scripts.crashtest.story.TraceEvent.Response;
import scripts.crashtest.story.TraceEvent.Restart;
import scripts.crashtest.story.TraceEvent.Sigterm;

/** Turns a trace into the lines of a story. */
public final class Narrator {
    private static final int MAX_LINES = 20;

    private final RecordTrace trace;
    private final Optional<String> hitResult;
    private final boolean hasSeveralInstances;
    private final Set<String> told = new HashSet<>();

    /** The instance whose call is held until its crash, or 0. */
    private int heldInstance;

    /** @param hitResult stands beside the call that a fault has hit, in place of the words for its outcome */
    public Narrator(RecordTrace trace, Optional<String> hitResult) {
        this.trace = trace;
        this.hitResult = hitResult;
        hasSeveralInstances = trace.events().stream()
                        .map(TraceEvent::instance)
                        .filter(number -> number > 0)
                        .distinct()
                        .count()
                > 1;
    }

    public List<Story.Line> tell() {
        List<TraceEvent> events = trace.events().stream()
                .filter(event -> !(event instanceof Boundary || event instanceof TraceEvent.ThreadDump))
                .map(event -> event instanceof Attempt attempt ? attempt.withoutConnection() : event)
                .toList();

        List<Story.Line> lines = new ArrayList<>();
        int repetitions = 1;
        for (int index = 0; index < events.size(); index++) {
            TraceEvent event = events.get(index);
            if (event instanceof Attempt
                    && index + 1 < events.size()
                    && events.get(index + 1).equals(event)) {
                repetitions++;
            } else {
                lines.add(
                        event instanceof Attempt attempt
                                ? describe(attempt, repetitions)
                                : Story.Line.remark(describe(event)));
                repetitions = 1;
            }
        }
        if (!events.isEmpty() && events.getLast() instanceof Restart) {
            lines.add(Story.Line.remark("Nothing more happened to the record."));
        }
        return Story.shorten(lines, MAX_LINES, count -> "... " + count + " further lines ...");
    }

    private Story.Line describe(Attempt attempt, int repetitions) {
        String remark = attempt.instance() == heldInstance && attempt.commitsRecord() ? ", before the crash" : "";
        if (attempt.outcome() == TraceEvent.Outcome.DISCARDED) {
            heldInstance = attempt.instance();
        }

        return new Story.Line(
                attempt.usual().map(call -> String.valueOf(call.number())).orElse(""),
                attempt.name() + (hasSeveralInstances ? " (instance " + attempt.instance() + ")" : ""),
                hitResult.filter(text -> attempt.isHit()).orElse(attempt.outcome().text)
                        + (repetitions > 1 ? ", " + repetitions + " times" : remark));
    }

    private String describe(TraceEvent event) {
        String subject = hasSeveralInstances ? "Instance " + event.instance() : "The application";
        if (event instanceof Delivery) {
            return onceOrAgain(
                    "Kafka delivered the record", hasSeveralInstances ? " to instance " + event.instance() : "");
        } else if (event instanceof Arrival arrival) {
            return onceOrAgain(
                    (arrival.isTombstone() ? "A tombstone" : "The record") + " appeared in " + arrival.output(), "");
        } else if (event instanceof Disappearance removal) {
            return "The record disappeared from " + removal.output() + ".";
        } else if (event instanceof TraceEvent.GaveUp gaveUp) {
            return subject + " gave up on the call after " + gaveUp.describeWait() + ".";
        } else if (event instanceof Restart restart) {
            heldInstance = 0;
            return subject + " " + restart.ending().text + ". After the restart:";
        } else if (event instanceof Response response) {
            return switch (response.outcome()) {
                case ACKNOWLEDGED -> "The application accepted the request.";
                case FAILED -> "The application rejected the request.";
                case INDETERMINATE -> "The request got no response.";
            };
        }
        return event instanceof Sigterm
                ? subject + " got SIGTERM."
                : "The application began to fetch at a later offset.";
    }

    private String onceOrAgain(String fact, String detail) {
        return fact + detail + (told.add(fact) ? "." : " again.");
    }
}
