package scripts.crashtest.app.container;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import scripts.lib.core.cli.Cli;

/**
 * The parts of a "docker run" command.
 *
 * @param options those that "docker create" must get, each followed by its value
 * @param arguments the words after the image
 */
public record DockerRun(String program, List<Setting> options, String image, List<String> arguments) {
    /** An option of "docker run". Its value is empty if it takes none. */
    public record Setting(String name, Optional<String> value) {}

    private static final Pattern PROGRAM = Pattern.compile("(.*[/\\\\])?docker(\\.exe)?");
    private static final String SHORT_FLAGS = "ditPq";
    private static final Set<String> LONG_FLAGS = Set.of(
            "--detach",
            "--disable-content-trust",
            "--help",
            "--init",
            "--interactive",
            "--no-healthcheck",
            "--oom-kill-disable",
            "--privileged",
            "--publish-all",
            "--quiet",
            "--read-only",
            "--rm",
            "--sig-proxy",
            "--tty",
            "--use-api-socket");

    /** crash-test itself attaches to the container, restarts it and removes it. */
    private static final Set<String> IGNORED = Set.of(
            "-a",
            "--attach",
            "-d",
            "--detach",
            "--detach-keys",
            "-i",
            "--interactive",
            "--restart",
            "--rm",
            "--sig-proxy",
            "-t",
            "--tty");

    /** Returns nothing for another command. Throws {@link Cli.Exit} if the image is missing. */
    public static Optional<DockerRun> parse(List<String> words) {
        int start = words.size() > 1 && words.get(1).equals("container") ? 2 : 1;
        if (words.size() <= start
                || !PROGRAM.matcher(words.get(0)).matches()
                || !words.get(start).equals("run")) {
            return Optional.empty();
        }

        Deque<String> rest = new ArrayDeque<>(words.subList(start + 1, words.size()));
        List<Setting> options = new ArrayList<>();
        while (!rest.isEmpty() && rest.peek().startsWith("-")) {
            String word = rest.remove();
            if (word.equals("--")) {
                break;
            }
            options.addAll(word.startsWith("--") ? List.of(readLong(word, rest)) : readShort(word, rest));
        }
        Cli.require(!rest.isEmpty(), "'docker run' needs an image, as in '-- docker run shop:latest'.");

        options.removeIf(option -> IGNORED.contains(option.name));
        return Optional.of(new DockerRun(words.get(0), options, rest.remove(), List.copyOf(rest)));
    }

    private static Setting readLong(String word, Deque<String> rest) {
        String[] parts = word.split("=", 2);
        if (parts.length == 2) {
            return new Setting(parts[0], Optional.of(parts[1]));
        }
        return new Setting(word, LONG_FLAGS.contains(word) ? Optional.empty() : Optional.ofNullable(rest.poll()));
    }

    /** Several letters can share a dash, and the last one can have its value attached, as in -itp8080:80. */
    private static List<Setting> readShort(String word, Deque<String> rest) {
        List<Setting> options = new ArrayList<>();
        for (int i = 1; i < word.length(); i++) {
            String name = "-" + word.charAt(i);
            String attached = word.substring(i + 1);
            if (SHORT_FLAGS.indexOf(word.charAt(i)) < 0 || attached.startsWith("=")) {
                String value = attached.isEmpty() ? rest.poll() : attached.replaceFirst("^=", "");
                options.add(new Setting(name, Optional.ofNullable(value)));
                break;
            }
            options.add(new Setting(name, Optional.empty()));
        }
        return options;
    }

    /** Returns the first value of an option that has one of these names. */
    public Optional<String> value(String... names) {
        return options.stream()
                .filter(option -> List.of(names).contains(option.name))
                .flatMap(option -> option.value.stream())
                .findFirst();
    }

    /** @param ownOptions come first, so that the user's options take precedence */
    List<String> toCreateCommand(List<String> ownOptions, UnaryOperator<String> expand) {
        List<String> command = new ArrayList<>(List.of(program, "create"));
        command.addAll(ownOptions);
        options.forEach(option -> command.add(
                option.name + option.value.map(expand).map("="::concat).orElse("")));
        command.add(image);
        arguments.stream().map(expand).forEach(command::add);
        return command;
    }
}
