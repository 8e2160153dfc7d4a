package scripts.lib.faults.model;

/** A family of faults that only crash-test knows. That command has no notebook, and speaks only English. */
public abstract class ApplicationFault extends Fault {
    private final String keyword;

    protected ApplicationFault(String keyword, String name) {
        super(name, Effect.CLIENT);
        this.keyword = keyword;
    }

    @Override
    public final String keyword() {
        return keyword;
    }

    @Override
    public abstract String title(FaultTexts texts, Fault.Request request);

    @Override
    protected final String messageKey(String part) {
        return part + "." + AppFault.APP;
    }
}
