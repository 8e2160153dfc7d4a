package scripts.lib.faults.model;

/** A family of faults that only crash-test knows. That command has no notebook, and speaks only English. */
public abstract class ApplicationFault extends Fault {
    protected ApplicationFault(String keyword, String name) {
        super(name, keyword, Effect.CLIENT);
    }

    @Override
    public abstract String title(FaultTexts texts, Fault.Request request);

    @Override
    protected final String messageKey(String part) {
        return part + "." + AppFault.APP;
    }
}
