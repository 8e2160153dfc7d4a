package scripts.lib.experiments.app;

import java.util.Optional;
import scripts.lib.faults.model.ApplicationFault;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultSite;
import scripts.lib.faults.model.Injection;

/** A fault that feeds its own records and restarts the application itself. Its step returns once it is over. */
public abstract class SessionFault extends ApplicationFault {
    protected SessionFault(String keyword, String name) {
        super(keyword, name);
    }

    /** Returns why the fault must be skipped, in a clause that can follow "because". */
    public Optional<String> whyInapplicable(AppSession session) {
        return Optional.empty();
    }

    /** Returns how many records of an input file the fault needs besides its period's share. */
    public int reservedRecords() {
        return 0;
    }

    protected abstract void run(AppSession session, FaultSite site) throws Exception;

    @Override
    public final Injection inject(FaultSite site, Fault.Request request) throws Exception {
        run(site.require(AppSession.class), site);
        return Injection.onClient();
    }
}
