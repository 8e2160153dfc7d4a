package scripts.crashtest.faults;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import scripts.lib.faults.model.ApplicationFault;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultSite;
import scripts.lib.faults.model.FaultTexts;
import scripts.lib.faults.model.Injection;
import scripts.lib.faults.model.ScenarioLine;

/** A fault that has a fixed step, and returns once it is over. */
public final class StageFault extends ApplicationFault {
    public interface Action {
        void run(Stage stage) throws Exception;
    }

    /** The step in a scenario, such as "feed backlog". */
    public final String step;

    private final String title;

    private final Action action;
    private final Predicate<ScenarioLine> claims;

    /** The second word of the step must tell this fault from the others with its keyword. */
    public StageFault(String step, String title, Action action) {
        this(step, title, line -> line.peek().equals(step.split(" ", -1)[1]), action);
    }

    /** @param claims decides between this fault and the others with its keyword */
    public StageFault(String step, String title, Predicate<ScenarioLine> claims, Action action) {
        super(step.substring(0, step.indexOf(' ')), step.replace(' ', '-'));
        this.step = step;
        this.title = title;
        this.claims = claims;
        this.action = action;
    }

    @Override
    public Optional<String> fixedStep() {
        return Optional.of(step);
    }

    @Override
    public boolean claims(ScenarioLine line) {
        return claims.test(line);
    }

    @Override
    public Fault.Request parse(ScenarioLine line) {
        Stream.of(step.split(" ")).skip(1).forEach(word -> line.takeWord(word, step));
        return Fault.Request.of(this, null);
    }

    @Override
    public String title(FaultTexts texts, Fault.Request request) {
        return title;
    }

    @Override
    public Injection inject(FaultSite site, Fault.Request request) throws Exception {
        action.run(site.require(Stage.class));
        return Injection.onClient();
    }
}
