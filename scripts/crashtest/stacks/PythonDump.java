package scripts.crashtest.stacks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the dump that Python's faulthandler prints at SIGABRT. */
public final class PythonDump {
    private static final Pattern THREAD = Pattern.compile("(Current thread|Thread) 0x\\p{XDigit}+ .*");
    private static final Pattern FRAME = Pattern.compile(" {2}File \"(.+)\", line (\\d{1,9}) in (.+)");
    private static final Pattern LIBRARY = Pattern.compile("/(site|dist)-packages/|/lib(64)?/python\\d|^<");

    /** The first rule that matches a thread's library frames applies. */
    private static final List<Map.Entry<Pattern, Set<Wait>>> LIBRARY_RULES = List.of(
            rule("/(asyncio|gevent|eventlet|trio|twisted|uvloop)/", Wait.UNKNOWN),
            rule("/kafka/producer/\\w+\\.py:(get|flush)\\b", Wait.KAFKA_WRITE),
            rule("/kafka/consumer/group\\.py:commit\\b", Wait.KAFKA_COMMIT),
            rule("/kafka/consumer/|socketserver\\.py:serve_forever|readinto \\S+:handle_one_request", Wait.INPUT),
            rule("/kafka/|/monitor\\.py:", Wait.NOTHING),
            rule(
                    "socket\\.py:readinto|ssl\\.py:(read|recv)|/(redis|pymysql|psycopg\\w*|sqlalchemy|django/db"
                            + "|pymongo|grpc|httpcore|mysql)/",
                    Wait.DEPENDENCY));

    /** A client that is written in C has no frames, so only the application's own line shows what it calls. */
    private static final List<Map.Entry<Pattern, Set<Wait>>> SOURCE_RULES = List.of(
            rule("\\.(commit_transaction|send_offsets_to_transaction)\\(", Wait.KAFKA_WRITE, Wait.KAFKA_COMMIT),
            rule("\\.flush\\(", Wait.KAFKA_WRITE),
            rule("\\.commit\\([^)]", Wait.KAFKA_COMMIT),
            rule("\\.commit\\(", Wait.KAFKA_COMMIT, Wait.DEPENDENCY),
            rule("\\.(execute\\w*|rollback|callproc|copy_\\w+)\\(|^\\s*with ", Wait.DEPENDENCY),
            rule("(?i)(produc|writ|publish)\\w*\\.poll\\(", Wait.UNKNOWN),
            rule("\\.(poll|consume)\\(", Wait.INPUT),
            rule("\\bsleep\\(", Wait.NOTHING));

    private record Frame(String file, int line, String function) {
        boolean isOwn() {
            return !LIBRARY.matcher(file).find();
        }

        String source() {
            try (Stream<String> lines = Files.lines(Path.of(file), ISO_8859_1)) {
                return lines.skip(Math.max(0, line - 1)).findFirst().orElse("").replaceFirst("\\s#.*", "");
            } catch (IOException | UncheckedIOException | InvalidPathException unreadable) {
                return "";
            }
        }
    }

    private PythonDump() {}

    private static Map.Entry<Pattern, Set<Wait>> rule(String text, Wait... waits) {
        return Map.entry(Pattern.compile(text), Set.of(waits));
    }

    /** The lines may be mixed with other output of the application. */
    public static List<ThreadState> read(List<String> lines) {
        List<List<Frame>> stacks = new ArrayList<>();
        for (String line : lines) {
            Matcher frame = FRAME.matcher(line);
            if (THREAD.matcher(line).matches()) {
                stacks.add(new ArrayList<>());
            } else if (frame.matches() && !stacks.isEmpty()) {
                stacks.getLast().add(new Frame(frame.group(1), Integer.parseInt(frame.group(2)), frame.group(3)));
            }
        }
        return stacks.stream().map(PythonDump::describe).toList();
    }

    private static ThreadState describe(List<Frame> frames) {
        Optional<Frame> own = frames.stream().filter(Frame::isOwn).findFirst();
        String inner = frames.stream()
                .takeWhile(frame -> !frame.isOwn())
                .map(frame -> frame.file + ":" + frame.function)
                .collect(Collectors.joining(" "));
        Optional<Set<Wait>> waits = inner.isEmpty()
                ? own.flatMap(frame -> match(SOURCE_RULES, frame.source()))
                : match(LIBRARY_RULES, inner);
        return new ThreadState(
                waits.orElse(Set.of(own.isPresent() ? Wait.UNKNOWN : Wait.NOTHING)),
                own.map(frame -> new File(frame.file).getName() + ":" + frame.line));
    }

    private static Optional<Set<Wait>> match(List<Map.Entry<Pattern, Set<Wait>>> rules, String text) {
        return rules.stream()
                .filter(rule -> rule.getKey().matcher(text).find())
                .findFirst()
                .map(Map.Entry::getValue);
    }
}
