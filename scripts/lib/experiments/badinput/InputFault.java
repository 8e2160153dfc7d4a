package scripts.lib.experiments.badinput;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.InputPacing;
import scripts.lib.experiments.app.SessionFault;
import scripts.lib.experiments.feed.InputPlan;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultSite;
import scripts.lib.faults.model.FaultTexts;
import scripts.lib.faults.model.ScenarioLine;

/** The steps that change the input: "feed tombstone" and the other bad records, "feed backlog" and "add partitions". */
public final class InputFault extends SessionFault {
    private interface Action {
        void run(AppSession session, FaultSite site) throws Exception;
    }

    private static final List<InputFault> BAD_RECORDS = Stream.of(BadRecordKind.values())
            .map(kind -> new InputFault(
                    "feed", kind.words, kind.title, (session, site) -> new BadRecordRun(session).feed(kind)))
            .toList();
    private static final InputFault BACKLOG = new InputFault(
            "feed",
            "backlog",
            "Backlog during a downtime",
            (session, site) -> Downtime.buildBacklog(session, site.require(InputPacing.class)));
    private static final InputFault PARTITIONS = new InputFault(
            "add",
            "partitions",
            "New partitions",
            (session, site) -> Downtime.addPartitions(session, site.require(InputPacing.class)));

    public static final List<InputFault> ALL =
            Stream.concat(BAD_RECORDS.stream(), Stream.of(BACKLOG, PARTITIONS)).toList();

    private final String words;
    private final String title;
    private final Action action;

    private InputFault(String keyword, String words, String title, Action action) {
        super(keyword, (keyword + " " + words).replace(' ', '-'));
        this.words = words;
        this.title = title;
        this.action = action;
    }

    public static List<String> badRecordSteps() {
        return BAD_RECORDS.stream().map(InputFault::step).toList();
    }

    public static List<String> downtimeSteps() {
        return List.of(BACKLOG.step(), PARTITIONS.step());
    }

    private String step() {
        return keyword() + " " + words;
    }

    @Override
    public boolean claims(ScenarioLine line) {
        return line.peek().startsWith("partition");
    }

    @Override
    public Fault.Request parse(ScenarioLine line) {
        List<InputFault> candidates = ALL.stream()
                .filter(fault -> fault.keyword().equals(line.keyword))
                .toList();
        String typed = line.isAtEnd() ? "" : line.takeText();
        String choices =
                candidates.stream().map(fault -> "'" + fault.step() + "'").collect(Collectors.joining(", "));
        return candidates.stream()
                .filter(fault -> fault.words.equals(typed))
                .findFirst()
                .map(fault -> Fault.Request.of(fault, null))
                .orElseThrow(() -> line.error(
                        "'" + (line.keyword + " " + typed).strip() + "' isn't a step. Use " + choices + "."));
    }

    @Override
    public String title(FaultTexts texts, Fault.Request request) {
        return title;
    }

    @Override
    public Optional<String> whyInapplicable(AppSession session) {
        InputPlan plan = session.setup.plan();
        if (plan.isHttp()
                && (!BAD_RECORDS.contains(this)
                        || words.equals(BadRecordKind.KEYLESS.words)
                        || words.equals(BadRecordKind.TOMBSTONE.words))) {
            return Optional.of("the input isn't a Kafka topic");
        }
        if (words.equals(BadRecordKind.LARGE.words)
                && !plan.isHttp()
                && plan.topics().get(0).schema().isPresent()) {
            return Optional.of("the input's schema has no field for padding");
        }
        return this == PARTITIONS ? Downtime.whyPartitionsAreFixed(session) : Optional.empty();
    }

    @Override
    protected void run(AppSession session, FaultSite site) throws Exception {
        action.run(session, site);
    }
}
