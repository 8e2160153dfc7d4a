package scripts.lib.teaching.grade;

import java.util.List;

/** The files of a run that are looked at. */
final class RunFiles {
    static final String EVENTS = "events.jsonl", VERDICT = "verdict.json", LEDGER = "ledger.jsonl";
    static final String LOAD_LEDGER = "load-ledger.jsonl", NOTEBOOK = "notebook.md", JUPYTER = "notebook.ipynb";
    static final String PAGE = "report.html";

    /** What nobody has a reason to change after the run. */
    static final List<String> RECORDED =
            List.of(VERDICT, EVENTS, LEDGER, "consumers.jsonl", LOAD_LEDGER, "ledger-witness.jsonl", "perf.hlog");

    /**
     * Where a student may write an answer, or which may be drawn anew. They may also lie beside runs, as a page of
     * several does, so that they make a folder a run only if there is none in it.
     */
    static final List<String> EDITED = List.of(NOTEBOOK, JUPYTER, PAGE);

    /** One of these makes a folder a run. */
    static final List<String> SIGNS = List.of(EVENTS, VERDICT, LEDGER);

    private RunFiles() {}
}
