package scripts.lib.faults.wire;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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

        var target = new WireFault.Target(apis, clientId, nodeId);
        var schedule = new WireFault.Schedule(initialDelay, duration, everyNth, maxHits);
        return new WireFault(text, kind, target, schedule, delay, error);
    }

    private void validate() {
        if (kind == Kind.DELAY && delay == null) {
            throw invalid("delay needs a time, as in 'delay fetch by 200ms'");
        }
        if (kind == Kind.REFUSE && (error == null || apis.isEmpty())) {
            throw invalid("refuse needs a request and an error, as in 'refuse produce with NOT_LEADER_OR_FOLLOWER'");
        }
        if (kind == Kind.REFUSE && apis.stream().anyMatch(WireApis.AUTHENTICATION_APIS::contains)) {
            throw invalid("a login cannot be refused, only dropped");
        }
        if (kind == Kind.SILENCE && !Collections.disjoint(parsedClauses, Set.of("request", "each", "times"))) {
            throw invalid("silence is for everything that passes: only 'client', 'node', 'after' and 'for' limit it");
        }
    }

    private Kind parseKind(String token) {
        return switch (token) {
            case "delay" -> Kind.DELAY;
            case "drop" -> Kind.DROP;
            case "swallow" -> Kind.SWALLOW;
            case "refuse" -> Kind.REFUSE;
            case "silence" -> Kind.SILENCE;
            default -> throw invalid("it begins with delay, drop, swallow, refuse or silence");
        };
    }

    private void parseClause(String token) {
        switch (token) {
            case "client" -> clientId = takeArgument(token, "a client id, as in 'client app-1'");
            case "node" -> nodeId = parsePositiveInt(takeArgument(token, "a number, as in 'node 2'"));
            case "by" -> delay = parseDelay(takeArgument(token, "a time, as in 'by 200ms'"));
            case "with" -> error = parseError(takeArgument(token, "an error, as in 'with NOT_LEADER_OR_FOLLOWER'"));
            case "for" -> duration = parseDuration(takeArgument(token, "a time, as in 'for 30s'"));
            case "after" -> parseAfterClause(takeArgument(token, "a time, as in 'after 10s', or 'it is written'"));
            case "each" -> everyNth = parseOrdinal(takeArgument(token, "a number, as in 'each 10th'"));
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
            throw invalid("'" + keyword + "' needs " + expected);
        }
        return tokens.remove();
    }

    private void requireFirstUse(String clause) {
        if (!parsedClauses.add(clause)) {
            throw invalid("it has '" + clause + "' twice");
        }
    }

    private Set<ApiKeys> parseApis(String token) {
        Set<ApiKeys> resolved = WireApis.resolve(token);
        if (resolved.isEmpty()) {
            throw invalid("'" + token + "' is not a request; use produce, fetch, commit, metadata, heartbeat, join,"
                    + " login, or Kafka's own name, such as FindCoordinator");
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
            throw invalid("'after it' is for 'drop produce after it is written' alone");
        }
        kind = Kind.DROP_AFTER;

        // The fault may still have an "after" clause with a time.
        parsedClauses.remove("after");
    }

    private Duration parseDelay(String token) {
        if (kind != Kind.DELAY) {
            throw invalid("'by' is for delay alone");
        }

        Duration parsed = parseDuration(token);
        if (parsed.compareTo(MAX_DELAY) > 0) {
            throw invalid("a delay is one minute at most");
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
        throw invalid("'" + token + "' is not a time such as 500ms, 30s or 2m");
    }

    private Errors parseError(String token) {
        if (kind != Kind.REFUSE) {
            throw invalid("'with' is for refuse alone");
        }

        for (Errors candidate : Errors.values()) {
            if (candidate != Errors.NONE && candidate.name().equals(token)) {
                return candidate;
            }
        }
        throw invalid("'" + token + "' is not an error of Kafka's, such as NOT_LEADER_OR_FOLLOWER");
    }

    private int parseOrdinal(String token) {
        if (!token.matches("\\d+(st|nd|rd|th)")) {
            throw invalid("'" + token + "' is not a number such as 2nd or 10th");
        }
        return parsePositiveInt(token.substring(0, token.length() - ORDINAL_SUFFIX_LENGTH));
    }

    private void parseTimesClause(String count) {
        if (!"times".equals(tokens.poll())) {
            throw invalid("'" + count + "' is followed by 'times', as in '3 times'");
        }
        setMaxHits(count);
    }

    private void setMaxHits(String count) {
        requireFirstUse("times");
        maxHits = parsePositiveInt(count);
    }

    private int parsePositiveInt(String token) {
        if (!token.matches("0*[1-9]\\d{0,8}")) {
            throw invalid("'" + token + "' is not a number from 1 on");
        }
        return Integer.parseInt(token);
    }

    private Cli.Exit invalid(String reason) {
        return new Cli.Exit(Cli.USAGE, "The fault '" + text + "' is not understood: " + reason + ".");
    }
}
