package scripts.lib.cluster.logs;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the timestamp of each log line. The timestamp may be anywhere in the line: in Kafka's format, after a prefix
 * from Compose, kubectl or journald, or in a JSON or CSV field. Unix timestamps are also supported. A timestamp
 * without a time zone is treated as UTC. A line without a timestamp gets the time of the previous line.
 *
 * <p>A date such as {@code 01/02/2026} may start with either the month or the day. Only a number above 12 settles this,
 * and it may appear late in the log. This class therefore keeps one clock for each interpretation, and a third clock
 * that ignores such dates.
 */
final class LogTime {
    /** The time of a line according to each of the three clocks. */
    record Moment(LogClock.Moment fallback, LogClock.Moment monthFirst, LogClock.Moment dayFirst) {}

    private static final String TIME_OF_DAY =
            "(?<time>\\d{1,2}:\\d\\d:\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?(?:[ \\u00a0\\u202f]?(?<amPm>[AP])M\\b)?";

    /** Matches Kafka's {@code 2026-12-20 10:00:02,123} and ISO 8601 timestamps. */
    private static final Pattern YEAR_FIRST =
            Pattern.compile("(?<date>\\d{4}[-/]\\d\\d[-/]\\d\\d)[T ]" + TIME_OF_DAY + "(?<zone>Z|[+-]\\d\\d:?\\d\\d)?");

    /**
     * Matches journald's {@code Dec 20 10:00:02}, Kibana's {@code Dec 20, 2026 @ 10:00:02}, and {@code 20 Dec 2026
     * 10:00:02}.
     */
    private static final Pattern NAMED_MONTH =
            Pattern.compile("\\b(?:(?<dayBefore>\\d{1,2}) )?(?<month>[A-Z][a-z]{2})(?: +(?<dayAfter>\\d{1,2}),?)?"
                    + "(?: (?<year>\\d{4}),?)?(?: @)? " + TIME_OF_DAY);

    /** Ten digits of seconds are followed by three, six or nine digits for smaller units, or by a decimal fraction. */
    private static final String UNIX_TIME =
            "(?<seconds>\\d{10})(?<subseconds>(?:\\d{3}){0,3})(?:\\.(?<decimals>\\d{1,9}))?(?!\\d)";

    private static final Pattern UNIX_TIME_IN_JSON = Pattern.compile(
            "\"@?(?:time(?:stamp|millis)?|ts|tsNs|epochSecond|date|__REALTIME_TIMESTAMP)\" ?: ?\"?" + UNIX_TIME,
            Pattern.CASE_INSENSITIVE);
    private static final Pattern NANOS_IN_JSON = Pattern.compile("\"nanoOfSecond\" ?: ?(\\d{1,9})");
    private static final Pattern UNIX_TIME_IN_COLUMN =
            Pattern.compile("(?:^|[\\[,;\t])\"?" + UNIX_TIME + "(?=\"?(?:[,;\t ]|$))");

    /** Matches the format of browsers and spreadsheets, such as {@code 12/21/2026, 1:00:10 AM}. */
    private static final Pattern YEAR_LAST =
            Pattern.compile("(?<![\\d/])(?<first>\\d{1,2})/(?<second>\\d{1,2})/(?<year>\\d{4}),? " + TIME_OF_DAY);

    private static final Pattern TIME_ONLY = Pattern.compile("(?<![\\d:.-])" + TIME_OF_DAY + "(?![\\d:])");

    private static final List<String> MONTHS =
            List.of("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec");
    private static final int NANOSECOND_DIGITS = 9;

    private final LocalDate latestDate;

    /** This clock is used unless the log shows whether its dates start with the month or with the day. */
    private final LogClock fallbackClock = new LogClock();

    private final LogClock monthFirstClock = new LogClock();
    private final LogClock dayFirstClock = new LogClock();
    private final List<LogClock> allClocks = List.of(fallbackClock, monthFirstClock, dayFirstClock);

    private boolean requiresMonthFirst;
    private boolean requiresDayFirst;

    /** @param latestDate a date without a year, as journald prints it, is assumed to be no later than this date */
    LogTime(LocalDate latestDate) {
        this.latestDate = latestDate;
    }

    /** Parses the timestamp of the next line. */
    void read(String line) {
        try {
            boolean hasDate = readYearFirst(line)
                    || readNamedMonth(line)
                    || readUnixTime(UNIX_TIME_IN_JSON, line)
                    || readUnixTime(UNIX_TIME_IN_COLUMN, line)
                    || readYearLast(line);
            if (!hasDate) {
                readTimeOnly(line);
            }
        } catch (DateTimeException ignored) {
            // A line with an invalid date, such as 0000-00-00, is treated as a line without a timestamp.
        }
    }

    private boolean readYearFirst(String line) {
        Matcher match = YEAR_FIRST.matcher(line);
        if (!match.find()) {
            return false;
        }

        String zone = Objects.requireNonNullElse(match.group("zone"), "Z");
        LocalDate date = LocalDate.parse(match.group("date").replace('/', '-'));
        setAllClocks(date.atTime(parseTimeOfDay(match)).toInstant(ZoneOffset.of(zone)));
        return true;
    }

    private boolean readNamedMonth(String line) {
        Matcher match = NAMED_MONTH.matcher(line);
        if (!match.find()) {
            return false;
        }

        String day = match.group("dayAfter") != null ? match.group("dayAfter") : match.group("dayBefore");
        int month = MONTHS.indexOf(match.group("month")) + 1;
        if (day == null || month == 0) {
            return false;
        }

        MonthDay date = MonthDay.of(month, Integer.parseInt(day));
        int year = match.group("year") == null ? inferYear(date) : Integer.parseInt(match.group("year"));
        setAllClocks(date.atYear(year).atTime(parseTimeOfDay(match)).toInstant(ZoneOffset.UTC));
        return true;
    }

    private int inferYear(MonthDay date) {
        int year = latestDate.getYear();
        return date.atYear(year).isAfter(latestDate) ? year - 1 : year;
    }

    private boolean readUnixTime(Pattern pattern, String line) {
        Matcher match = pattern.matcher(line);
        if (!match.find()) {
            return false;
        }

        setAllClocks(Instant.ofEpochSecond(Long.parseLong(match.group("seconds")), parseNanos(match, line)));
        return true;
    }

    private static int parseNanos(Matcher unixTime, String line) {
        Matcher separateField = NANOS_IN_JSON.matcher(line);
        if (separateField.find()) {
            return Integer.parseInt(separateField.group(1));
        }

        String fraction = unixTime.group("subseconds") + Objects.requireNonNullElse(unixTime.group("decimals"), "");
        String padded = fraction + "0".repeat(NANOSECOND_DIGITS);
        return Integer.parseInt(padded.substring(0, NANOSECOND_DIGITS));
    }

    private boolean readYearLast(String line) {
        Matcher match = YEAR_LAST.matcher(line);
        if (!match.find()) {
            return false;
        }

        LocalTime timeOfDay = parseTimeOfDay(match);
        Optional<LocalDate> monthFirstDate = parseDate(match, "first", "second");
        Optional<LocalDate> dayFirstDate = parseDate(match, "second", "first");
        requiresMonthFirst |= monthFirstDate.isPresent() && dayFirstDate.isEmpty();
        requiresDayFirst |= dayFirstDate.isPresent() && monthFirstDate.isEmpty();

        fallbackClock.set(timeOfDay);
        setClock(monthFirstClock, monthFirstDate, timeOfDay);
        setClock(dayFirstClock, dayFirstDate, timeOfDay);
        return true;
    }

    private static Optional<LocalDate> parseDate(Matcher match, String monthGroup, String dayGroup) {
        try {
            return Optional.of(LocalDate.of(
                    Integer.parseInt(match.group("year")),
                    Integer.parseInt(match.group(monthGroup)),
                    Integer.parseInt(match.group(dayGroup))));
        } catch (DateTimeException invalid) {
            return Optional.empty();
        }
    }

    private void readTimeOnly(String line) {
        Matcher match = TIME_ONLY.matcher(line);
        if (!fallbackClock.hasDate() && match.find()) {
            LocalTime timeOfDay = parseTimeOfDay(match);
            allClocks.forEach(clock -> clock.set(timeOfDay));
        }
    }

    private static LocalTime parseTimeOfDay(Matcher match) {
        String text = match.group("time");
        if (text.length() < "HH:mm:ss".length()) {
            text = "0" + text;
        }
        if (match.group("fraction") != null) {
            text += "." + match.group("fraction");
        }
        LocalTime time = LocalTime.parse(text);

        String amPm = match.group("amPm");
        if (amPm == null) {
            return time;
        }
        return time.withHour(time.getHour() % 12 + (amPm.equals("P") ? 12 : 0));
    }

    private static void setClock(LogClock clock, Optional<LocalDate> date, LocalTime timeOfDay) {
        if (date.isPresent()) {
            clock.set(date.get().atTime(timeOfDay).toInstant(ZoneOffset.UTC));
        } else {
            clock.set(timeOfDay);
        }
    }

    private void setAllClocks(Instant time) {
        allClocks.forEach(clock -> clock.set(time));
    }

    /** Returns the clock that fits the dates that have been read so far. */
    private LogClock bestClock() {
        if (requiresMonthFirst == requiresDayFirst) {
            return fallbackClock;
        }
        return requiresMonthFirst ? monthFirstClock : dayFirstClock;
    }

    /** Returns all possible times of the line that was read last, or null if no line has had a timestamp yet. */
    Moment currentMoment() {
        if (!hasTimestamps()) {
            return null;
        }
        return new Moment(fallbackClock.current(), monthFirstClock.current(), dayFirstClock.current());
    }

    /**
     * Returns the time that matches the log's order and date format. Call this after the last line has been read.
     *
     * @param moment null for a line that precedes the first timestamp; such a line gets that timestamp
     */
    Instant resolve(Moment moment) {
        LogClock clock = bestClock();
        if (moment == null) {
            return clock.resolve(null);
        }
        if (clock == fallbackClock) {
            return clock.resolve(moment.fallback);
        }
        return clock.resolve(clock == monthFirstClock ? moment.monthFirst : moment.dayFirst);
    }

    /** Returns true if the log lists its newest line first, as exports from Kibana and Loki do. */
    boolean isNewestFirst() {
        return bestClock().isNewestFirst();
    }

    /** Returns true if at least one line had a timestamp. */
    boolean hasTimestamps() {
        return fallbackClock.hasTimestamps();
    }

    /**
     * Formats a time, with its date only if {@code logStart} and {@code logEnd} are on different days. Returns an empty
     * string if the log has no timestamps.
     */
    String format(Instant logStart, Instant logEnd, Instant time) {
        if (!hasTimestamps()) {
            return "";
        }

        boolean isSameDay = LogClock.utcDate(logStart).equals(LogClock.utcDate(logEnd));
        String pattern = isSameDay || !bestClock().hasDate() ? "HH:mm:ss.SSS" : "yyyy-MM-dd HH:mm:ss.SSS";
        return DateTimeFormatter.ofPattern(pattern).withZone(ZoneOffset.UTC).format(time);
    }
}
