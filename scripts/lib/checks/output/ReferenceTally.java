package scripts.lib.checks.output;

/** A tally that is compared with that of a reference run, which has the same input but no faults. */
public interface ReferenceTally<T extends ReferenceTally<T>> extends OutputTally {
    /** Starts the description of a line from --output-command. No topic name contains a space. */
    String SINK = "the line ";

    /** Differences are attributed correctly only if both runs have the same periods. */
    Differences compareWith(T reference);

    /** Returns an empty tally of the same kind. */
    T newTally();
}
