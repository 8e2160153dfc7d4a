package scripts.lib.experiments.crashpoint;

import java.util.List;
import java.util.stream.Stream;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.InputPacing;
import scripts.lib.experiments.app.SessionFault;
import scripts.lib.experiments.drain.AppDrain;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultSite;
import scripts.lib.faults.model.FaultTexts;
import scripts.lib.faults.model.ScenarioLine;

/** The step "crash app at each call". */
public final class CrashPointFault extends SessionFault {
    public static final String STEP = "crash app at each call";
    public static final List<Fault> ALL = List.of(new CrashPointFault());

    private CrashPointFault() {
        super("crash", "crash-app-at-each-call");
    }

    @Override
    public boolean claims(ScenarioLine line) {
        return line.hasRemaining("at") || line.hasRemaining("each");
    }

    @Override
    public Fault.Request parse(ScenarioLine line) {
        Stream.of(STEP.split(" ")).skip(1).forEach(word -> line.takeWord(word, STEP));
        return Fault.Request.of(this, null);
    }

    @Override
    public String title(FaultTexts texts, Fault.Request request) {
        return "Crash before each call";
    }

    @Override
    public int reservedRecords() {
        return CrashPoints.USUAL_RECORDS;
    }

    @Override
    protected void run(AppSession session, FaultSite site) throws Exception {
        try {
            new CrashPoints(session, site.require(AppDrain.class), site.require(InputPacing.class)).run();
        } finally {
            session.callGate = call -> true;
        }
    }
}
