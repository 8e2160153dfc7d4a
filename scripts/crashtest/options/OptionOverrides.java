package scripts.crashtest.options;

import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lets an option on the command line replace the same one from an argument file. */
record OptionOverrides(List<Occurrence> occurrences) {
    /** The values of these options have the form NAME=VALUE, and each name is a setting of its own. */
    private static final Set<String> NAMED_SETTINGS = Set.of("--dependency", "--broker-property", InputSource.PRELOAD);

    /** These options can be repeated only because each input has its own. */
    private static final Set<String> INPUT_DETAILS =
            Set.of(InputSource.VALUE, InputSource.FILE, InputSource.KEY, InputSource.SCHEMA, InputSource.HEADER);

    /**
     * An option with its value, or a word that isn't an option.
     *
     * @param words the arguments as they were written
     */
    record Occurrence(Optional<OptionSpec> option, String value, List<String> words, boolean isFromFile) {
        /**
         * Takes an option's value from the following arguments, unless it is attached with an equals sign. An unknown
         * option takes a value too, so that no error quotes that value as a stray word or as the name of a file.
         */
        static Occurrence read(String first, ListIterator<String> following, CommandSpec command, boolean isFromFile) {
            String[] parts = first.split("=", 2);
            Optional<OptionSpec> option =
                    Optional.ofNullable(command.optionsMap().get(parts[0]));
            boolean takesValue = option.map(spec -> spec.arity().min() > 0).orElseGet(() -> isValueNext(following));
            if (parts.length == 1 && takesValue && following.hasNext()) {
                String value = following.next();
                return new Occurrence(option, value, List.of(first, value), isFromFile);
            }
            return new Occurrence(option, parts[parts.length - 1], List.of(first), isFromFile);
        }

        private static boolean isValueNext(ListIterator<String> following) {
            if (!following.hasNext()) {
                return false;
            }

            String next = following.next();
            following.previous();
            return !next.startsWith("-");
        }

        String name() {
            return option.map(OptionSpec::longestName).orElse("");
        }
    }

    /** An overriding option takes the place of the one from the file, because the order of the inputs matters. */
    List<String> arguments() {
        List<Occurrence> result = new ArrayList<>(occurrences);
        for (Occurrence typed : occurrences) {
            Optional<Occurrence> replaced = result.stream()
                    .filter(other -> other.isFromFile && !typed.isFromFile && areSameSetting(typed, other))
                    .findFirst();
            if (replaced.isPresent()) {
                result.remove(typed);
                result.set(result.indexOf(replaced.get()), typed);
            }
        }
        return result.stream().flatMap(occurrence -> occurrence.words.stream()).toList();
    }

    private boolean areSameSetting(Occurrence typed, Occurrence other) {
        if (typed.option.isEmpty() || !typed.name().equals(other.name())) {
            return false;
        }
        if (NAMED_SETTINGS.contains(typed.name())) {
            return nameBefore("=", typed).equals(nameBefore("=", other));
        }
        if (INPUT_DETAILS.contains(typed.name())) {
            boolean isHeader = typed.name().equals(InputSource.HEADER);
            return hasOneTarget(typed) && (!isHeader || nameBefore(":", typed).equals(nameBefore(":", other)));
        }
        if (typed.name().equals(InputSource.TOPIC) && !hasOneTarget(typed)) {
            return false; // Moving the input would separate it from its own options.
        }
        return !typed.option.get().isMultiValue() || typed.value.equals(other.value);
    }

    private static String nameBefore(String separator, Occurrence occurrence) {
        return occurrence.value.split(separator, 2)[0].strip();
    }

    /** With several inputs, the position of such an option says which input it describes. */
    private boolean hasOneTarget(Occurrence detail) {
        Stream<Occurrence> targets = occurrences.stream()
                .filter(other -> other.name().equals(InputSource.TOPIC)
                        || (other.name().equals(InputSource.PRELOAD)
                                && detail.name().equals(InputSource.SCHEMA)));
        return targets.map(Occurrence::value).distinct().count() <= 1;
    }
}
