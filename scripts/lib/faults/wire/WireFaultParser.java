package scripts.lib.faults.wire;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;
import scripts.lib.faults.wire.WireFault.Kind;

/** Parses the text of a {@link WireFault}. The first word names the action, and the clauses may follow in any order. */
public final class WireFaultParser {
    /** {@link WireQueue} closes the connection if a request is held much longer, which would be a different fault. */
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);

    private static final int ORDINAL_SUFFIX_LENGTH = 2;

    private final String text;
    private final Deque<String> tokens;
    private final Set<String> parsedClauses = new HashSet<>();

    private Kind kind;
    private Set<ApiKeys> apis = Set.of();
    private String clientId;
    private Integer nodeId;
    private String topic;
    private Duration delay;
    private Errors error;
    private Duration initialDelay = Duration.ZERO;
    private Duration duration;
    private int everyNth = 1;
    private int maxHits = Integer.MAX_VALUE;

    private WireFaultParser(String text) {
        this.text = text.strip();
        tokens = new ArrayDeque<>(List.of(this.text.split("\\s+")));
    }

    /**
     * Parses a fault such as {@code swallow produce each 10th}.
     *
     * @throws Cli.Exit with {@link Cli#USAGE} if the text is invalid
     */
    public static WireFault parse(String text) {
        return new WireFaultParser(text).parse();
    }

    private WireFault parse() {
        kind = parseKind(tokens.remove());
        while (!tokens.isEmpty()) {
            parseClause(tokens.remove());
        }
        validate();

        var target = new WireFault.Target(apis, clientId, nodeId, topic);
        var schedule = new WireFault.Schedule(initialDelay, duration, everyNth, maxHits);
        return new WireFault(text, kind, target, schedule, delay, error);
    }

    private void validate() {
        if (kind == Kind.DELAY && delay == null) {
            throw invalid("A delay needs a duration, as in 'delay fetch by 200ms'");
        }
        if (kind == Kind.REFUSE && (error == null || apis.isEmpty())) {
            throw invalid(
                    "Specify both a request type and an error, as in 'refuse produce with NOT_LEADER_OR_FOLLOWER'");
        }
        if (kind == Kind.REFUSE && apis.stream().anyMatch(WireApis.AUTHENTICATION_APIS::contains)) {
            throw invalid("You can't use 'refuse' for authentication requests. Use 'drop' instead");
        }
        if (topic != null && !RequestTopics.APIS.containsAll(apis)) {
            throw invalid("You can use 'topic' only with produce, fetch and commit requests");
        }
        if (kind == Kind.SILENCE && !Collections.disjoint(parsedClauses, Set.of("request", "each", "times", "topic"))) {
            throw invalid(
                    "The 'silence' action affects all request types, and you can limit it only with 'client', 'node',"
                            + " 'after' and 'for'");
        }
    }

    private Kind parseKind(String token) {
        return Stream.of(Kind.values())
                .filter(candidate -> candidate.keyword.equals(token))
                .findFirst()
                .orElseThrow(() -> invalid("It must start with delay, drop, swallow, refuse or silence"));
    }

    /** Returns the words with which a wire fault can start. */
    public static List<String> keywords() {
        return Stream.of(Kind.values()).map(kind -> kind.keyword).distinct().toList();
    }

    private void parseClause(String token) {
        switch (token) {
            case "client" -> clientId = takeArgument(token, "a client ID, as in 'client app-1'");
            case "node" -> nodeId = parsePositiveInt(takeArgument(token, "a node ID, as in 'node 2'"));
            case "topic" -> topic = takeArgument(token, "a topic name, as in 'topic orders'");
            case "by" -> delay = parseDelay(takeArgument(token, "a duration, as in 'by 200ms'"));
            case "with" -> error = parseError(takeArgument(token, "an error, as in 'with NOT_LEADER_OR_FOLLOWER'"));
            case "for" -> duration = parseDuration(takeArgument(token, "a duration, as in 'for 30s'"));
            case "after" -> parseAfterClause(takeArgument(token, "a duration such as 10s, or by 'it is written'"));
            case "each" -> everyNth = parseOrdinal(takeArgument(token, "an ordinal number, as in 'each 10th'"));
            case "once" -> setMaxHits("1");
            default -> {
                if (token.matches("\\d+")) {
                    parseTimesClause(token);
                } else {
                    apis = parseApis(token);
                }
            }
        }
    }

    /**
     * Consumes the token after a keyword, and rejects a keyword that was already used.
     *
     * @param expected describes the argument in the error message
     */
    private String takeArgument(String keyword, String expected) {
        requireFirstUse(keyword);
        if (tokens.isEmpty()) {
            throw invalid("The keyword '" + keyword + "' must be followed by " + expected);
        }
        return tokens.remove();
    }

    private void requireFirstUse(String clause) {
        if (!parsedClauses.add(clause)) {
            throw invalid("It contains more than one '" + clause + "' clause");
        }
    }

    private Set<ApiKeys> parseApis(String token) {
        Set<ApiKeys> resolved = WireApis.resolve(token);
        if (resolved.isEmpty()) {
            throw invalid("'" + token + "' isn't a request type. Use produce, fetch, commit, metadata, heartbeat, join,"
                    + " login, or the name of a Kafka API, such as FindCoordinator");
        }

        requireFirstUse("request");
        return resolved;
    }

    /** Parses either {@code after 10s} or {@code after it is written}. */
    private void parseAfterClause(String token) {
        if (!token.equals("it")) {
            initialDelay = parseDuration(token);
            return;
        }

        String rest = tokens.poll() + " " + tokens.poll();
        if (kind != Kind.DROP || !rest.matches("is (written|answered)")) {
            throw invalid("You can use 'after it' only with 'drop', as in 'drop produce after it is written'");
        }
        kind = Kind.DROP_AFTER;

        // The fault may still have an "after" clause with a time.
        parsedClauses.remove("after");
    }

    private Duration parseDelay(String token) {
        if (kind != Kind.DELAY) {
            throw invalid("Only a 'delay' fault can have a 'by' clause");
        }

        Duration parsed = parseDuration(token);
        if (parsed.compareTo(MAX_DELAY) > 0) {
            throw invalid("A delay can't be longer than one minute");
        }
        return parsed;
    }

    /** Accepts both {@code 30s} and {@code 30 s}. */
    private Duration parseDuration(String token) {
        boolean unitFollows = !tokens.isEmpty() && tokens.peek().matches("(?i)ms|s|sec|m|min|h");
        try {
            Duration parsed = InputParser.parseDuration(unitFollows ? token + tokens.remove() : token);
            if (!parsed.isZero()) {
                return parsed;
            }
        } catch (TypeConversionException | ArithmeticException ignored) {
            // A malformed duration gets the same message as a duration of zero.
        }
        throw invalid("'" + token + "' isn't a valid duration. Use a positive value such as 500ms, 30s or 2m");
    }

    private Errors parseError(String token) {
        if (kind != Kind.REFUSE) {
            throw invalid("Only a 'refuse' fault can have a 'with' clause");
        }

        for (Errors candidate : Errors.values()) {
            if (candidate != Errors.NONE && candidate.name().equals(token)) {
                return candidate;
            }
        }
        throw invalid("'" + token + "' isn't a Kafka error. Use an error name such as NOT_LEADER_OR_FOLLOWER");
    }

    private int parseOrdinal(String token) {
        if (!token.matches("\\d+(st|nd|rd|th)")) {
            throw invalid("'" + token + "' isn't an ordinal number. Use a value such as 2nd or 10th");
        }
        return parsePositiveInt(token.substring(0, token.length() - ORDINAL_SUFFIX_LENGTH));
    }

    private void parseTimesClause(String count) {
        if (!"times".equals(tokens.poll())) {
            throw invalid("The number " + count + " must be followed by 'times', as in '3 times'");
        }
        setMaxHits(count);
    }

    private void setMaxHits(String count) {
        requireFirstUse("times");
        maxHits = parsePositiveInt(count);
    }

    private int parsePositiveInt(String token) {
        if (!token.matches("0*[1-9]\\d{0,8}")) {
            throw invalid("Use a whole number of at least 1 instead of '" + token + "'");
        }
        return Integer.parseInt(token);
    }

    private Cli.Exit invalid(String reason) {
        return new Cli.Exit(Cli.USAGE, "The fault '" + text + "' is invalid. " + reason + ".");
    }
}
