package compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import support.TestCluster.Run;

/** Compares a candidate with a baseline. */
final class Comparison {
    private final Release baseline;
    private final Release candidate;
    private final Path workDirectory;
    private int runCount;

    Comparison(Release baseline, Release candidate, Path workDirectory) {
        this.baseline = baseline;
        this.candidate = candidate;
        this.workDirectory = workDirectory;
    }

    List<Difference> compareOptions() throws ReflectiveOperationException {
        List<Difference> differences = new ArrayList<>();
        for (String command : baseline.commands()) {
            String origin = Situation.OPTIONS + ": " + command;
            if (candidate.commands().contains(command)) {
                Facts newOptions = OptionFacts.of(candidate.model(command));
                differences.addAll(OptionFacts.of(baseline.model(command)).missingFrom(newOptions, origin));
            } else {
                differences.add(new Difference(origin, "command", Difference.NOTHING));
            }
        }
        return differences;
    }

    /**
     * Runs a case with the baseline and then with the candidate. They can't run concurrently, because their Kafka
     * clients would register the same MBeans.
     *
     * @param placeholders the value of each placeholder other than {@code {out}} and {@code {unique}}
     */
    List<Difference> compare(Situation situation, Case testCase, Map<String, String> placeholders) throws Exception {
        List<Output> oldOutputs = run(baseline, testCase, placeholders);
        List<Output> newOutputs = run(candidate, testCase, placeholders);

        List<Difference> differences = new ArrayList<>();
        for (int i = 0; i < oldOutputs.size(); i++) {
            String origin = situation + ": " + testCase.commandLines().get(i);
            differences.addAll(compare(origin, testCase, oldOutputs.get(i), newOutputs.get(i)));
        }
        return differences;
    }

    static List<Difference> compare(String origin, Case testCase, Output oldOutput, Output newOutput)
            throws IOException {
        int exitCode = oldOutput.exitCode();
        if (exitCode == newOutput.exitCode() && exitCode != testCase.exitCode()) {
            return List.of(new Difference(
                    origin + ": exit code of both releases", "expected " + testCase.exitCode(), "" + exitCode));
        }

        Facts oldFacts = oldOutput.facts(testCase.precision());
        oldFacts.removeIf(testCase::ignores);
        return oldFacts.missingFrom(newOutput.facts(testCase.precision()), origin);
    }

    private List<Output> run(Release release, Case testCase, Map<String, String> placeholders) throws Exception {
        List<Output> outputs = new ArrayList<>();
        for (String line : testCase.commandLines()) {
            // The name is as long as its placeholder, so that replacing it keeps the columns of a table aligned.
            String unique = "run" + (10_000 + ++runCount);
            Path out = Files.createDirectory(workDirectory.resolve(unique));
            Map<String, String> values = new TreeMap<>(placeholders);
            values.put("{out}", out.toString());
            values.put("{unique}", unique);

            Run run = release.run(
                    expand(line, values),
                    text -> testCase.interruptAt().filter(text::contains).isPresent());
            UnaryOperator<String> normalize = text -> text.replace(unique, "{unique}");
            outputs.add(new Output(run.code(), normalize.apply(run.out()), readFiles(out, normalize)));
        }
        return outputs;
    }

    /** Splits the line before it replaces the placeholders, because a path may contain spaces. */
    static List<String> expand(String line, Map<String, String> placeholders) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        placeholders.forEach((placeholder, value) -> words.replaceAll(word -> word.replace(placeholder, value)));
        return words;
    }

    private static Map<String, String> readFiles(Path directory, UnaryOperator<String> normalize) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = directory.relativize(file).toString();
                texts.put(name, normalize.apply(new String(Files.readAllBytes(file), UTF_8)));
            }
        }
        return texts;
    }
}
