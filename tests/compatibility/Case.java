package compatibility;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One or more command lines that each release runs in order. {@link Cases} lists the placeholders in them.
 *
 * @param exitCode the expected exit code of each command line; it exposes a case that fails equally in both releases
 * @param ignored the subjects whose facts depend on timing
 * @param interruptAt the text after which a command that runs until Ctrl-C is interrupted
 */
record Case(
        List<String> commandLines,
        Precision precision,
        int exitCode,
        List<Wildcard> ignored,
        Optional<String> interruptAt) {

    static Case of(Precision precision, String... commandLines) {
        return new Case(List.of(commandLines), precision, 0, List.of(), Optional.empty());
    }

    Case exits(int code) {
        return new Case(commandLines, precision, code, ignored, interruptAt);
    }

    Case ignoring(String... subjects) {
        List<Wildcard> all = Stream.concat(ignored.stream(), Stream.of(subjects).map(Wildcard::new))
                .toList();
        return new Case(commandLines, precision, exitCode, all, interruptAt);
    }

    Case interruptedAt(String text) {
        return new Case(commandLines, precision, exitCode, ignored, Optional.of(text));
    }

    /** Returns a case that runs the command lines, and then runs them again with {@code --json}. */
    Case alsoAsJson() {
        Stream<String> asJson = commandLines.stream().map(line -> line + " --json");
        return new Case(
                Stream.concat(commandLines.stream(), asJson).toList(), precision, exitCode, ignored, interruptAt);
    }

    List<String> commands() {
        return commandLines.stream().map(line -> line.split(" ")[0]).toList();
    }

    boolean ignores(String subject) {
        return ignored.stream().anyMatch(pattern -> pattern.matches(subject));
    }
}
