package scripts.lib.analysis.report;

import java.util.Collection;
import java.util.Map;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.LoadVerdict;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.transactions.TransactionVerdict;
import scripts.lib.checks.verdict.Verdict;

/**
 * Gives a running lab the same {@link Headline} that its report will derive from the events. It takes the verdicts from
 * memory, so that the lab can print its result even if the events couldn't be written.
 */
public final class CompletedChecks {
    private static final Map<Class<?>, Verdicts.Check> CHECKS_BY_TYPE = Map.of(
            DeliveryVerdict.class, Verdicts.Check.DELIVERY,
            LoadVerdict.class, Verdicts.Check.LOAD,
            ProcessingVerdict.class, Verdicts.Check.PROCESSING,
            ConsumerVerdict.class, Verdicts.Check.CONSUMERS,
            ReportedVerdict.class, Verdicts.Check.WORD,
            TransactionVerdict.class, Verdicts.Check.TRANSACTIONS);

    private final RunModel run = new RunModel(false);

    /** @param unchecked sentences about the traffic that no check covers */
    public CompletedChecks(String scenario, Collection<String> unchecked) {
        run.setup = Map.of("scenario", scenario);
        run.unchecked.addAll(unchecked);
    }

    /** Add the verdicts in the order in which their checks ran. */
    public void add(Verdict<?> verdict) {
        run.verdicts.append(
                CHECKS_BY_TYPE.get(verdict.getClass()), verdict.fields().asMap());
    }

    public void add(ReplicaVerdict verdict) {
        run.verdicts.append(
                Verdicts.Check.REPLICAS,
                Map.of("verdict", verdict.verdict(), "replicas", verdict.replicas(), "same", verdict.same()));
    }

    public void addExpectation(String condition, boolean isMet) {
        run.expectations.merge(condition, isMet, Boolean::logicalAnd);
    }

    public Headline headline(String language) {
        return Headline.ofCompleted(run, ReportTranslator.of(language));
    }
}
