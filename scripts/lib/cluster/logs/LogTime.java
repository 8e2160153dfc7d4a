package scripts.lib.cluster.logs;

import java.time.*;
import java.time.format.DateTimeFormatter;
import java.util.*;
import java.util.regex.*;

/**
 * Finds the time in each line of a log, wherever it stands: as Kafka prints it, after what Compose, kubectl or journald
 * put before the line, in JSON or CSV, also as seconds since 1970. A time without a zone is taken to be UTC. A line
 * without a time has that of the line before.
 *
 * <p>Dates such as {@code 12/21/2026} have the month or the day first. Only a number above 12 says which, and it may
 * come late. So there is a clock for either reading, and one that leaves such dates out.
 */
final class LogTime {
    /** When a line was written, by each of the clocks. */
    record Moment(LogClock.Moment undated, LogClock.Moment monthFirst, LogClock.Moment dayFirst) {}

    private static final String CLOCK =
            "(?<clock>\\d{1,2}:\\d\\d:\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?(?:[ \\u00a0\\u202f]?(?<half>[AP])M\\b)?";
    private static final Pattern FULL =
            Pattern.compile("(?<date>\\d{4}[-/]\\d\\d[-/]\\d\\d)[T ]" + CLOCK + "(?<zone>Z|[+-]\\d\\d:?\\d\\d)?");
    /** As in {@code Dec 20 10:00:02} of journald, {@code Dec 20, 2026 @ 10:00:02} of Kibana, {@code 20 Dec 2026}. */
    private static final Pattern NAMED_MONTH = Pattern.compile(
            "\\b(?:(?<before>\\d{1,2}) )?(?<month>[A-Z][a-z]{2})(?: +(?<after>\\d{1,2}),?)?(?: (?<year>\\d{4}),?)?"
                    + "(?: @)? " + CLOCK);
    /** Seconds since 1970 and their fraction: three, six or nine more digits, or what follows a point. */
    private static final String SINCE_1970 = "(\\d{10})((?:\\d{3}){0,3})(?:\\.(\\d{1,9}))?(?!\\d)";

    private static final Pattern IN_JSON = Pattern.compile(
            "\"@?(?:time(?:stamp|millis)?|ts|tsNs|epochSecond|date|__REALTIME_TIMESTAMP)\" ?: ?\"?" + SINCE_1970,
            Pattern.CASE_INSENSITIVE);
    private static final Pattern NANOS = Pattern.compile("\"nanoOfSecond\" ?: ?(\\d{1,9})");
    private static final Pattern IN_COLUMN =
            Pattern.compile("(?:^|[\\[,;\t])\"?" + SINCE_1970 + "(?=\"?(?:[,;\t ]|$))");
    /** As browsers and spreadsheets print it: {@code 12/21/2026, 1:00:10 AM}. */
    private static final Pattern SLASHED =
            Pattern.compile("(?<![\\d/])(?<first>\\d{1,2})/(?<second>\\d{1,2})/(?<year>\\d{4}),? " + CLOCK);

    private static final Pattern TIME_ALONE = Pattern.compile("(?<![\\d:.-])" + CLOCK + "(?![\\d:])");
    private static final List<String> MONTHS =
            List.of("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec");

    private final LocalDate today;
    private final LogClock undated = new LogClock();
    private final LogClock monthFirst = new LogClock();
    private final LogClock dayFirst = new LogClock();
    /** Whether a date was read that can only have the month first, and one that can only have the day first. */
    private boolean needsMonthFirst;

    private boolean needsDayFirst;

    /** @param today the latest day that a time without a year can have, as in the lines of journald */
    LogTime(LocalDate today) {
        this.today = today;
    }

    /** Takes the next line. One whose date cannot be is taken to have none. */
    void read(String line) {
        try {
            find(line);
        } catch (DateTimeException impossible) {
            // as in 0000-00-00
        }
    }

    private void find(String line) {
        Matcher full = FULL.matcher(line);
        if (full.find()) {
            String zone = Objects.requireNonNullElse(full.group("zone"), "Z");
            LocalDate date = LocalDate.parse(full.group("date").replace('/', '-'));
            set(date.atTime(clock(full)).toInstant(ZoneOffset.of(zone)));
        } else if (!findNamedMonth(line)
                && !findNumber(IN_JSON, line)
                && !findNumber(IN_COLUMN, line)
                && !findSlashed(line)) {
            Matcher alone = TIME_ALONE.matcher(line);
            if (!undated.hasDate() && alone.find()) {
                set(clock(alone));
            }
        }
    }

    private boolean findSlashed(String line) {
        Matcher slashed = SLASHED.matcher(line);
        if (!slashed.find()) {
            return false;
        }
        LocalTime clock = clock(slashed);
        Optional<LocalDate> american = date(slashed, "first", "second");
        Optional<LocalDate> european = date(slashed, "second", "first");
        needsMonthFirst |= american.isPresent() && european.isEmpty();
        needsDayFirst |= european.isPresent() && american.isEmpty();
        undated.set(clock);
        set(monthFirst, american, clock);
        set(dayFirst, european, clock);
        return true;
    }

    private static Optional<LocalDate> date(Matcher slashed, String month, String day) {
        try {
            return Optional.of(LocalDate.of(
                    Integer.parseInt(slashed.group("year")),
                    Integer.parseInt(slashed.group(month)),
                    Integer.parseInt(slashed.group(day))));
        } catch (DateTimeException impossible) {
            return Optional.empty();
        }
    }

    private static void set(LogClock to, Optional<LocalDate> date, LocalTime clock) {
        date.ifPresentOrElse(day -> to.set(day.atTime(clock).toInstant(ZoneOffset.UTC)), () -> to.set(clock));
    }

    private boolean findNamedMonth(String line) {
        Matcher named = NAMED_MONTH.matcher(line);
        if (!named.find()) {
            return false;
        }
        String day = Objects.requireNonNullElse(named.group("after"), named.group("before"));
        int month = MONTHS.indexOf(named.group("month")) + 1;
        if (day == null || month == 0) {
            return false;
        }
        MonthDay date = MonthDay.of(month, Integer.parseInt(day));
        int year = date.atYear(today.getYear()).isAfter(today) ? today.getYear() - 1 : today.getYear();
        if (named.group("year") != null) {
            year = Integer.parseInt(named.group("year"));
        }
        set(date.atYear(year).atTime(clock(named)).toInstant(ZoneOffset.UTC));
        return true;
    }

    private boolean findNumber(Pattern pattern, String line) {
        Matcher number = pattern.matcher(line);
        if (!number.find()) {
            return false;
        }
        Matcher nanos = NANOS.matcher(line);
        String fraction = nanos.find()
                ? "0".repeat(9 - nanos.group(1).length()) + nanos.group(1)
                : number.group(2) + Objects.requireNonNullElse(number.group(3), "");
        int nano = Integer.parseInt((fraction + "0".repeat(9)).substring(0, 9));
        set(Instant.ofEpochSecond(Long.parseLong(number.group(1)), nano));
        return true;
    }

    private static LocalTime clock(Matcher found) {
        String clock = found.group("clock");
        String fraction = found.group("fraction");
        LocalTime time =
                LocalTime.parse((clock.length() < 8 ? "0" : "") + clock + (fraction == null ? "" : "." + fraction));
        if (found.group("half") == null) {
            return time;
        }
        return time.withHour(time.getHour() % 12 + (found.group("half").equals("P") ? 12 : 0));
    }

    private void set(Instant at) {
        for (LogClock each : List.of(undated, monthFirst, dayFirst)) {
            each.set(at);
        }
    }

    private void set(LocalTime clock) {
        for (LogClock each : List.of(undated, monthFirst, dayFirst)) {
            each.set(clock);
        }
    }

    /** Returns the clock that reads dates as this log means them, as far as that is known. */
    private LogClock clock() {
        if (needsMonthFirst == needsDayFirst) {
            return undated;
        }
        return needsMonthFirst ? monthFirst : dayFirst;
    }

    /** Returns when the last line was written, if the log has its oldest line first. */
    Instant now() {
        return clock().now().inOrder();
    }

    /** Returns when the last line was written; null: no line so far had a time. */
    Moment moment() {
        return isKnown() ? new Moment(undated.now(), monthFirst.now(), dayFirst.now()) : null;
    }

    /** Returns the time that a line has now that the log was read: before the first time, it is that one. */
    Instant at(Moment moment) {
        LogClock clock = clock();
        if (moment == null) {
            return clock.at(null);
        }
        if (clock == undated) {
            return clock.at(moment.undated);
        }
        return clock.at(clock == monthFirst ? moment.monthFirst : moment.dayFirst);
    }

    /** Returns whether the log has its newest line first, as Kibana and Loki export it. */
    boolean isNewestFirst() {
        return clock().isNewestFirst();
    }

    /** Returns whether any line had a time. */
    boolean isKnown() {
        return undated.isKnown();
    }

    /** Returns how to write times between these two: with the date if they are not of one day. */
    String format(Instant first, Instant last, Instant at) {
        if (!isKnown()) {
            return "";
        }
        boolean isOneDay = !clock().hasDate() || LogClock.day(first).equals(LogClock.day(last));
        String pattern = isOneDay ? "HH:mm:ss.SSS" : "yyyy-MM-dd HH:mm:ss.SSS";
        return DateTimeFormatter.ofPattern(pattern).withZone(ZoneOffset.UTC).format(at);
    }
}
