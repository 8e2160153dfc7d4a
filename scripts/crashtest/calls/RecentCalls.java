package scripts.crashtest.calls;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tells operations from values in any API. A word that names an operation recurs in a good part of the calls with one
 * label, and a value such as a customer's name doesn't. This class is thread-safe.
 */
final class RecentCalls {
    private static final int MAX_NAMES = 128;
    private static final int MAX_CALLS_PER_NAME = 128;

    /** A word is common if at least one of this many calls has it. */
    private static final int RARITY = 16;

    private final Map<String, Deque<Set<String>>> wordsByName = new HashMap<>();

    synchronized void add(Call call) {
        if (wordsByName.size() == MAX_NAMES && !wordsByName.containsKey(call.name())) {
            return;
        }

        Deque<Set<String>> calls = wordsByName.computeIfAbsent(call.name(), name -> new ArrayDeque<>());
        calls.add(call.words());
        if (calls.size() > MAX_CALLS_PER_NAME) {
            calls.remove();
        }
    }

    /** Returns true if the calls have the same name, and differ only in rare words. */
    synchronized boolean areAlike(Call first, Call second) {
        if (!first.name().equals(second.name())) {
            return false;
        }

        Deque<Set<String>> calls = wordsByName.getOrDefault(first.name(), new ArrayDeque<>());
        Set<String> firstWords = first.words();
        Set<String> secondWords = second.words();
        return Stream.concat(firstWords.stream(), secondWords.stream())
                .filter(word -> firstWords.contains(word) != secondWords.contains(word))
                .allMatch(word ->
                        calls.stream().filter(words -> words.contains(word)).count() * RARITY < calls.size());
    }
}
