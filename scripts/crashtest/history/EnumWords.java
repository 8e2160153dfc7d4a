package scripts.crashtest.history;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Spells the constants of an enum as scenarios, histories and JSON do, as in "lost-response". */
public final class EnumWords {
    private EnumWords() {}

    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static <T extends Enum<?>> Optional<T> find(T[] constants, Object word) {
        return Stream.of(constants)
                .filter(constant -> of(constant).equals(word))
                .findFirst();
    }
}
