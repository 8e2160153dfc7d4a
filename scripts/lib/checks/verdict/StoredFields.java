package scripts.lib.checks.verdict;

import java.util.stream.Stream;
import scripts.lib.core.events.EventFields;

/**
 * Builds the event of a verdict, which docs/reference/events.md specifies. Each verdict adds its fields in their
 * released order, so that the output of two releases can be compared as text.
 */
public final class StoredFields {
    private final CheckResult result;
    private final Findings<?> findings;
    private final EventFields fields = new EventFields();

    public StoredFields(Verdict<?> verdict) {
        result = verdict.checkResult();
        findings = verdict.outcome().findings();
        fields.with("verdict", result.result().word());
    }

    public StoredFields with(String name, Object value) {
        fields.with(name, value);
        return this;
    }

    public StoredFields parts() {
        return with(result.check().partsField, result.subject().parts());
    }

    public StoredFields counts(Count... counts) {
        Stream.of(counts).forEach(count -> with(count.field, result.count(count)));
        return this;
    }

    public StoredFields findings() {
        findings.counts().forEach((kind, count) -> with(kind.field(), count));
        return this;
    }

    public StoredFields doubts() {
        return with("incomplete", result.incomplete());
    }

    public StoredFields partitions() {
        return with("partitions", findings.partitions());
    }

    public StoredFields examples() {
        return with("examples", findings.examples());
    }

    public EventFields toEvent() {
        return fields;
    }
}
