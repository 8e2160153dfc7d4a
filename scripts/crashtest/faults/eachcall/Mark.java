package scripts.crashtest.faults.eachcall;

/** Something else that happened in a cell. A mark doesn't change the verdict. */
enum Mark {
    RESTARTED("+R", "The application exited or stopped working, and crash-test restarted it."),
    DEAD_LETTERED("+D", "The record was stored, and also went to a dead-letter topic."),
    WRITTEN_TWICE("+W", "A write to a dependency may have taken effect twice, which this run couldn't check."),
    REPEATED_LATER("+L", "The record was repeated only after a later fault.");

    final String symbol;
    final String meaning;

    Mark(String symbol, String meaning) {
        this.symbol = symbol;
        this.meaning = meaning;
    }
}
