package scripts.lib.experiments.matrix;

/** What a run is worth as evidence of an anomaly, or of none; each constant proves more than the one before. */
enum Proof {
    UNFINISHED,
    NOTHING_PROMISED,
    CHECKED
}
