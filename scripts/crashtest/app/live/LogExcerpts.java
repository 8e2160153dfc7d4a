package scripts.crashtest.app.live;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.logs.Colors;
import scripts.crashtest.logs.LogErrors;
import scripts.crashtest.logs.LogFile;

/** Remembers how long the logs were at each fault, so that it can later quote the lines about one record. */
final class LogExcerpts {
    private static final int MAX_LINES = 5;

    /** The sizes of the logs just before the input record with this index was fed. */
    private final NavigableMap<Integer, Map<LogFile, Long>> sizesByInput = new ConcurrentSkipListMap<>();

    private final Supplier<List<LogFile>> logs;

    LogExcerpts(Supplier<List<LogFile>> logs) {
        this.logs = logs;
    }

    void mark(int nextInput) {
        sizesByInput.put(nextInput, logs.get().stream().collect(Collectors.toMap(log -> log, LogFile::size)));
    }

    Evidence.LogExcerpt quote(int input, String id) {
        var before = sizesByInput.floorEntry(input);
        var after = sizesByInput.higherEntry(input);
        Map<LogFile, Long> ends = after == null ? Map.of() : after.getValue();
        Pattern wholeId = Pattern.compile("(?<!\\d)" + Pattern.quote(id) + "(?!\\d)");

        List<String> lines = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (LogFile log : logs.get()) {
            long start = before == null ? 0 : before.getValue().getOrDefault(log, 0L);
            log.lines(start, Long.MAX_VALUE)
                    .filter(wholeId.asPredicate().and(line -> !line.isBlank()))
                    .limit(MAX_LINES - lines.size())
                    .map(Colors::remove)
                    .map(log::toShown)
                    .forEach(lines::add);
            if (before != null) {
                LogErrors.in(log.lines(start, ends.getOrDefault(log, Long.MAX_VALUE))).stream()
                        .filter(error -> !error.isWarning())
                        .limit(1)
                        .forEach(error -> errors.add(log.toShown(error.message())));
            }
        }
        return new Evidence.LogExcerpt(input, lines, errors.stream().findFirst());
    }
}
