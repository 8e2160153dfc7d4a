package scripts.crashtest.stacks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the dump that HotSpot prints at SIGQUIT. */
public final class JvmDump {
    private static final String LAST_LINE = "JNI global ref";

    private static final Pattern FRAME = Pattern.compile("\\tat ([^(]+)\\((?:[^()]*/)?([^()/]*)\\)");
    private static final Pattern SOURCE_LINE = Pattern.compile("[\\w$-]+\\.\\w+:\\d+");

    private static final Pattern LIBRARY = Pattern.compile("(java|javax|jakarta|jdk|sun|kotlin|kotlinx|scala|clojure"
        + "|groovy|reactor|akka|okhttp3|okio|retrofit2|feign|redis|oracle|cats|fs2|zio|picocli|brave|datadog"
        + "|com\\.(sun|newrelic|zaxxer|mysql|mongodb|google|fasterxml|amazonaws|microsoft|datastax|arjuna)"
        + "|org\\.(apache|springframework|hibernate|postgresql|mariadb|jboss|eclipse|glassfish|aspectj|codehaus|jooq"
        + "|jdbi|mybatis|redisson|elasticsearch|opensearch|slf4j|gradle|quartz|wildfly|axonframework|jetbrains)"
        + "|io\\.(micronaut|quarkus|smallrye|vertx|netty|grpc|lettuce|agroal|confluent|micrometer|opentelemetry"
        + "|reactivex|undertow|helidon|ktor|dropwizard|javalin|github\\.resilience4j)"
        + "|net\\.(bytebuddy|jodah|javacrumbs)|dev\\.(failsafe|jbang)|software\\.amazon|co\\.elastic)\\.");

    /** The dump shows neither a virtual thread nor a callback while it waits. */
    private static final Pattern HIDES_WORK = Pattern.compile("VirtualThread|Read-Poller|Carrying"
            + " virtual|io\\.netty\\.|kotlinx\\.coroutines|akka\\.|pekko\\.|cats\\.effect|zio\\.|reactor\\.");

    private static final Pattern FUTURE =
            Pattern.compile("(CompletableFuture|FutureTask)\\.(get|join)\\b|BlockingSingleSubscriber|ThreadlessExecutor"
                    + "|UniBlockingAwait");

    /** These frames call the application for a record, a request or a scheduled task. */
    private static final Pattern HANDLER =
            Pattern.compile("springframework\\.kafka\\.listener|streams\\.processor|reactive\\.messaging"
                    + "|micronaut\\.configuration\\.kafka|camel\\.processor|HttpServlet|httpserver"
                    + "|ScheduledMethodRunnable");

    /** The first rule that matches a thread's library frames applies. */
    private static final List<Map.Entry<Pattern, Set<Wait>>> RULES = List.of(
            rule("TransactionalRequestResult\\.await", Wait.KAFKA_WRITE, Wait.KAFKA_COMMIT),
            rule("FutureRecordMetadata\\.get|KafkaProducer\\.flush", Wait.KAFKA_WRITE),
            rule("Consumer\\.commitSync", Wait.KAFKA_COMMIT),
            rule("Kafka(Share)?Consumer\\.poll|ServerSocket(ChannelImpl)?\\.accept", Wait.INPUT),
            rule("DefaultServerMonitor", Wait.NOTHING),
            rule("Socket(\\$Socket)?InputStream\\.read|NioSocketImpl\\.read|HttpClientImpl\\.send\\b", Wait.DEPENDENCY),
            rule("Thread\\.(sleep|join)", Wait.NOTHING));

    /** @param source is the file and the line, or something like "Native Method" */
    private record Frame(String method, String source) {
        boolean mayBeOwn() {
            return !LIBRARY.matcher(method).lookingAt()
                    && !method.matches(".*(\\$\\$|_Subclass|_ClientProxy|\\$Intercepted).*")
                    && SOURCE_LINE.matcher(source).matches();
        }

        /** Returns up to two parts of the package's name. */
        List<String> rootPackage() {
            List<String> parts = List.of(method.split("\\.", -1));
            return parts.subList(0, Math.clamp(parts.size() - 2, 0, 2));
        }
    }

    private JvmDump() {}

    private static Map.Entry<Pattern, Set<Wait>> rule(String frames, Wait... waits) {
        return Map.entry(Pattern.compile(frames), Set.of(waits));
    }

    public static boolean isComplete(List<String> lines) {
        return lines.stream().anyMatch(line -> line.startsWith(LAST_LINE));
    }

    /** The lines may be mixed with other output of the application. */
    public static List<ThreadState> read(List<String> lines) {
        List<ThreadState> threads = new ArrayList<>();
        List<Frame> frames = new ArrayList<>();
        for (String line : lines) {
            Matcher frame = FRAME.matcher(line);
            if (frame.matches()) {
                frames.add(new Frame(frame.group(1), frame.group(2)));
            } else if (line.startsWith("\"") || line.startsWith(LAST_LINE)) {
                threads.add(describe(frames));
                frames = new ArrayList<>();
            }
        }

        if (lines.stream().anyMatch(HIDES_WORK.asPredicate())) {
            threads.add(ThreadState.of(Wait.UNKNOWN, Optional.empty()));
        }
        return threads;
    }

    /** No list knows every library. If the other frames come from several packages, any of them may be a library's. */
    private static ThreadState describe(List<Frame> frames) {
        List<Frame> own = frames.stream().filter(Frame::mayBeOwn).toList();
        Optional<String> line = own.stream()
                .findFirst()
                .map(Frame::source)
                .filter(source ->
                        own.stream().map(Frame::rootPackage).distinct().count() == 1);
        String inner = frames.stream()
                .takeWhile(frame -> !frame.mayBeOwn())
                .map(Frame::method)
                .collect(Collectors.joining(" "));

        for (var rule : RULES) {
            if (rule.getKey().matcher(inner).find()) {
                return new ThreadState(rule.getValue(), line);
            }
        }

        // Outside a handler, a thread may wait for a future that lasts as long as the application.
        if (FUTURE.matcher(inner).find()) {
            boolean isInHandler = frames.stream().map(Frame::method).anyMatch(HANDLER.asPredicate());
            return ThreadState.of(isInHandler ? Wait.FUTURE : Wait.UNKNOWN, line);
        }
        return ThreadState.of(own.isEmpty() ? Wait.NOTHING : Wait.UNKNOWN, line);
    }
}
