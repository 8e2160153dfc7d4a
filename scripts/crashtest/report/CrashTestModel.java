package scripts.crashtest.report;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import scripts.lib.analysis.report.OwnPage;
import scripts.lib.analysis.report.ReportPage;
import scripts.lib.core.events.Event;

/** Collects the events of a crash test for its report. */
public final class CrashTestModel implements OwnPage {
    private final Timeline timeline = new Timeline();
    private final Function<Event, List<Section>> sectionReader;

    private Optional<CrashResult> result = Optional.empty();

    /** @param sectionReader finds the families' sections in a stored verdict */
    public CrashTestModel(Function<Event, List<Section>> sectionReader) {
        this.sectionReader = sectionReader;
    }

    @Override
    public boolean accept(Event event) {
        switch (event.type()) {
            case "app-progress" -> timeline.onProgress(event);
            case "app-instance" -> timeline.onInstance(event);
            case "crash-test-verdict" ->
                result = result.or(() -> Optional.of(ResultJson.read(event, sectionReader.apply(event))));
            default -> {
                return false;
            }
        }
        return true;
    }

    /**
     * Replaces the stored result with the one from the history. Returns the stored last line if the verdict or
     * a finding differs. Another wording isn't another result.
     */
    public Optional<String> replaceResult(CrashResult judged) {
        Optional<CrashResult> stored = result;
        result = Optional.of(
                judged.withRepeatCommand(judged.repeatCommand().or(() -> stored.flatMap(CrashResult::repeatCommand))));
        return stored.filter(earlier -> !earlier.agreesWith(judged)).map(CrashResult::sentence);
    }

    @Override
    public boolean isPresent() {
        return result.isPresent();
    }

    @Override
    public String sentence() {
        return result.orElseThrow().sentence();
    }

    @Override
    public String html(String runName) throws IOException {
        return new CrashTestPage(runName, result.orElseThrow(), timeline)
                .html(ReportPage.resources("colours.css", "crash-test.css"));
    }
}
