package scripts.lib.teaching.mystery;

import java.time.*;
import java.util.*;
import java.util.regex.*;
import java.util.stream.*;

/** What is asked, in this order, and whether an answer is right. */
enum Question {
    WHAT {
        @Override
        List<String> choices() {
            return Stream.of(MysteryFault.values())
                    .map(riddle -> "riddle." + riddle)
                    .toList();
        }
    },
    NODES {
        @Override
        boolean isUnderstood(String typed) {
            return !numbers(typed).isEmpty();
        }

        @Override
        boolean isRight(String typed, MysteryFacts facts, long lost) {
            return numbers(typed).equals(facts.nodes());
        }
    },
    TIME {
        @Override
        boolean isUnderstood(String typed) {
            return time(typed).isPresent();
        }

        @Override
        boolean isRight(String typed, MysteryFacts facts, long lost) {
            LocalTime began = LocalTime.ofInstant(facts.began(), ZoneOffset.UTC);
            long apart =
                    Duration.between(began, time(typed).orElseThrow()).abs().toSeconds();
            return Math.min(apart, Duration.ofDays(1).toSeconds() - apart) <= TOLERANCE_SECONDS;
        }
    },
    LOST {
        @Override
        List<String> choices() {
            return List.of("lost.yes", "lost.no");
        }
    },
    REMEDY {
        @Override
        List<String> choices() {
            return Stream.of(Remedy.values()).map(remedy -> "remedy." + remedy).toList();
        }
    };

    /** How far the answer may be from the moment of the fault. */
    static final int TOLERANCE_SECONDS = 10;

    private static final Pattern CLOCK = Pattern.compile("([01]?\\d|2[0-3]):([0-5]\\d):([0-5]\\d)");

    /** Returns the keys of what there is to choose from; none where the answer is free. */
    List<String> choices() {
        return List.of();
    }

    /** Returns whether it is an answer, right or wrong. */
    boolean isUnderstood(String typed) {
        return typed.matches("\\d{1,2}")
                && Integer.parseInt(typed) >= 1
                && Integer.parseInt(typed) <= choices().size();
    }

    /** Returns whether an answer that is understood is right. @param lost acknowledged records that were not found */
    boolean isRight(String typed, MysteryFacts facts, long lost) {
        return choices().get(Integer.parseInt(typed) - 1).equals(solution(facts, lost));
    }

    /** Returns the key of the right choice. */
    String solution(MysteryFacts facts, long lost) {
        return switch (this) {
            case WHAT -> "riddle." + facts.riddle();
            case LOST -> lost > 0 ? "lost.yes" : "lost.no";
            case REMEDY -> "remedy." + facts.remedy(lost);
            default -> throw new IllegalStateException(this + " has no choices");
        };
    }

    /** Returns the nodes of "2", "kafka02", "1 and 3" or "1->3". */
    static Set<Integer> numbers(String typed) {
        return Pattern.compile("\\d{1,6}")
                .matcher(typed)
                .results()
                .map(number -> Integer.valueOf(number.group()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Optional<LocalTime> time(String typed) {
        Matcher clock = CLOCK.matcher(typed);
        if (!clock.find()) {
            return Optional.empty();
        }
        return Optional.of(LocalTime.of(
                Integer.parseInt(clock.group(1)), Integer.parseInt(clock.group(2)), Integer.parseInt(clock.group(3))));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
