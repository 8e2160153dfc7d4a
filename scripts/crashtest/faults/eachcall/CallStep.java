package scripts.crashtest.faults.eachcall;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.EnumWords;
import scripts.lib.faults.model.ApplicationFault;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultSite;
import scripts.lib.faults.model.FaultTexts;
import scripts.lib.faults.model.Injection;
import scripts.lib.faults.model.ScenarioLine;
import scripts.lib.faults.model.Typos;

/** The step "inject FAULT at CALL". */
final class CallStep extends ApplicationFault {
    static final CallStep INSTANCE = new CallStep();
    static final String WHOLE_TABLE = "inject every fault at each call";

    private static final String KEYWORD = "inject";
    private static final String EVERY = "every";
    private static final String EXAMPLE = "inject error at db: COMMIT";

    private CallStep() {
        super(KEYWORD, "fault-at-call");
    }

    static String text(CallFault fault, String call) {
        return KEYWORD + " " + EnumWords.of(fault) + " at " + call;
    }

    @Override
    public Fault.Request parse(ScenarioLine line) {
        String word = line.take("a fault, as in '" + EXAMPLE + "'");
        if (word.equals(EVERY)) {
            line.takeWord("fault", WHOLE_TABLE);
        } else if (CallFault.named(word).isEmpty()) {
            List<String> words =
                    Stream.of(CallFault.values()).map(EnumWords::of).toList();
            throw line.error("'" + word + "' isn't a fault at a call." + Typos.suggest(word, words) + " Use "
                    + String.join(", ", words) + " or 'every fault'.");
        }

        line.takeWord("at", EXAMPLE);
        String call = line.isAtEnd() ? "" : line.takeText();
        if (!call.equals(Selection.EACH_CALL)
                && !Selection.POSITION.matcher(call).matches()
                && !call.matches("\\S+: .+")) {
            throw line.error(
                    "'at' must be followed by 'each call', a number as in 'call 2', or a name from the table as"
                            + " in 'db: COMMIT'.");
        }
        return Fault.Request.of(this, word).withText(call);
    }

    static Selection selectionOf(Fault.Request request) {
        return new Selection(
                CallFault.named(request.target()).map(List::of).orElse(List.of(CallFault.values())),
                request.text(),
                false);
    }

    @Override
    public String title(FaultTexts texts, Fault.Request request) {
        String fault =
                request.target().equals(EVERY) ? "faults" : request.target().replace('-', ' ');
        return fault.substring(0, 1).toUpperCase(Locale.ROOT) + fault.substring(1) + " at " + request.text();
    }

    @Override
    public Injection inject(FaultSite site, Fault.Request request) throws Exception {
        new TableRun(site.require(Stage.class), selectionOf(request)).run();
        return Injection.onClient();
    }
}
