package scripts.lib.faults.wire;

import java.time.Duration;
import java.util.*;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;
import scripts.lib.faults.wire.WireFault.Kind;

/** Reads a fault word by word: what is done comes first, the rest in any order. */
public final class WireFaultParser {
    /** What is held for longer ends its connection: a longer delay would be another fault. */
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(1);

    private final String text;
    private final Deque<String> words;
    private final Set<String> parts = new HashSet<>();

    private Kind kind;
    private Set<ApiKeys> apis = Set.of();
    private String client;
    private Integer node;
    private Duration delay;
    private Errors error;
    private Duration after = Duration.ZERO;
    private Duration lasting;
    private int each = 1;
    private int times = Integer.MAX_VALUE;

    private WireFaultParser(String text) {
        this.text = text.strip();
        words = new ArrayDeque<>(List.of(this.text.split("\\s+")));
    }

    /** Reads a fault such as "swallow produce each 10th". What is not understood ends the script with 2. */
    public static WireFault parse(String text) {
        return new WireFaultParser(text).parse();
    }

    private WireFault parse() {
        kind = kind(words.remove());
        while (!words.isEmpty()) {
            part(words.remove());
        }
        if (kind == Kind.DELAY && delay == null) {
            throw wrong("delay needs a time, as in 'delay fetch by 200ms'");
        }
        if (kind == Kind.REFUSE && (error == null || apis.isEmpty())) {
            throw wrong("refuse needs a request and an error, as in 'refuse produce with NOT_LEADER_OR_FOLLOWER'");
        }
        if (kind == Kind.REFUSE && apis.stream().anyMatch(WireApis.LOGIN::contains)) {
            throw wrong("a login cannot be refused, only dropped");
        }
        if (kind == Kind.SILENCE && !Collections.disjoint(parts, Set.of("request", "each", "times"))) {
            throw wrong("silence is for everything that passes: only 'client', 'node', 'after' and 'for' limit it");
        }
        var target = new WireFault.Target(apis, client, node);
        return new WireFault(text, kind, target, new WireFault.Schedule(after, lasting, each, times), delay, error);
    }

    private Kind kind(String word) {
        return switch (word) {
            case "delay" -> Kind.DELAY;
            case "drop" -> Kind.DROP;
            case "swallow" -> Kind.SWALLOW;
            case "refuse" -> Kind.REFUSE;
            case "silence" -> Kind.SILENCE;
            default -> throw wrong("it begins with delay, drop, swallow, refuse or silence");
        };
    }

    private void part(String word) {
        switch (word) {
            case "client" -> client = next(word, "a client id, as in 'client app-1'");
            case "node" -> node = number(next(word, "a number, as in 'node 2'"));
            case "by" -> delay = delay(next(word, "a time, as in 'by 200ms'"));
            case "with" -> error = error(next(word, "an error, as in 'with NOT_LEADER_OR_FOLLOWER'"));
            case "for" -> lasting = duration(next(word, "a time, as in 'for 30s'"));
            case "after" -> after(next(word, "a time, as in 'after 10s', or 'it is written'"));
            case "each" -> each = ordinal(next(word, "a number, as in 'each 10th'"));
            case "once" -> times("1");
            default -> {
                if (word.matches("\\d+")) {
                    countedTimes(word);
                } else {
                    apis = apis(word);
                }
            }
        }
    }

    /** Takes the word after another, which can be there only once. */
    private String next(String word, String needed) {
        addPart(word);
        if (words.isEmpty()) {
            throw wrong("'" + word + "' needs " + needed);
        }
        return words.remove();
    }

    private void addPart(String part) {
        if (!parts.add(part)) {
            throw wrong("it has '" + part + "' twice");
        }
    }

    private Set<ApiKeys> apis(String word) {
        Set<ApiKeys> named = WireApis.named(word);
        if (named.isEmpty()) {
            throw wrong("'" + word + "' is not a request; use produce, fetch, commit, metadata, heartbeat, join, login,"
                    + " or Kafka's own name, such as FindCoordinator");
        }
        addPart("request");
        return named;
    }

    private void after(String word) {
        if (!word.equals("it")) {
            after = duration(word);
            return;
        }
        String rest = words.poll() + " " + words.poll();
        if (kind != Kind.DROP || !rest.matches("is (written|answered)")) {
            throw wrong("'after it' is for 'drop produce after it is written' alone");
        }
        kind = Kind.DROP_AFTER;
        parts.remove("after"); // a time may follow
    }

    private Duration delay(String word) {
        if (kind != Kind.DELAY) {
            throw wrong("'by' is for delay alone");
        }
        Duration time = duration(word);
        if (time.compareTo(LONGEST_DELAY) > 0) {
            throw wrong("a delay is one minute at most");
        }
        return time;
    }

    private Duration duration(String word) {
        boolean isInTwoWords = !words.isEmpty() && words.peek().matches("(?i)ms|s|sec|m|min|h");
        try {
            Duration time = InputParser.duration(isInTwoWords ? word + words.remove() : word);
            if (!time.isZero()) {
                return time;
            }
        } catch (TypeConversionException | ArithmeticException e) {
            // Said below.
        }
        throw wrong("'" + word + "' is not a time such as 500ms, 30s or 2m");
    }

    private Errors error(String word) {
        if (kind != Kind.REFUSE) {
            throw wrong("'with' is for refuse alone");
        }
        return Arrays.stream(Errors.values())
                .filter(e -> e != Errors.NONE && e.name().equals(word))
                .findFirst()
                .orElseThrow(() -> wrong("'" + word + "' is not an error of Kafka's, such as NOT_LEADER_OR_FOLLOWER"));
    }

    private int ordinal(String word) {
        if (!word.matches("\\d+(st|nd|rd|th)")) {
            throw wrong("'" + word + "' is not a number such as 2nd or 10th");
        }
        return number(word.substring(0, word.length() - 2));
    }

    private void countedTimes(String number) {
        if (!"times".equals(words.poll())) {
            throw wrong("'" + number + "' is followed by 'times', as in '3 times'");
        }
        times(number);
    }

    private void times(String number) {
        addPart("times");
        times = number(number);
    }

    private int number(String word) {
        if (!word.matches("0*[1-9]\\d{0,8}")) {
            throw wrong("'" + word + "' is not a number from 1 on");
        }
        return Integer.parseInt(word);
    }

    private Cli.Exit wrong(String why) {
        return new Cli.Exit(2, "The fault '" + text + "' is not understood: " + why + ".");
    }
}
