package compatibility;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The result of one command.
 *
 * @param files the text of each file that the command wrote, by name
 */
record Output(int exitCode, String stdout, Map<String, String> files) {
    Facts facts(Precision precision) throws IOException {
        Facts facts = new Facts();
        facts.add("exit code", exitCode);
        addStdout(facts, precision);

        for (Map.Entry<String, String> file : files.entrySet()) {
            addFile(facts, precision, file.getKey(), file.getValue());
        }
        return facts;
    }

    private void addStdout(Facts facts, Precision precision) throws IOException {
        List<String> events = stdout.lines().filter(Output::isEvent).toList();
        List<String> text = stdout.lines().filter(line -> !isEvent(line)).toList();
        new JsonFacts(facts, precision, "").add(events);
        new TextFacts(facts, precision).add(text);

        if (!events.isEmpty()) {
            facts.add("stdout", text.stream().allMatch(String::isBlank) ? "only JSON" : "JSON and text");
        }
    }

    private static void addFile(Facts facts, Precision precision, String name, String text) throws IOException {
        facts.add("files", name);

        JsonFacts json = new JsonFacts(facts, precision, name + " ");
        if (name.endsWith(".json")) {
            json.add(List.of(text));
        } else if (name.endsWith(".jsonl")) {
            json.add(text.lines().filter(line -> !line.isBlank()).toList());
        }
    }

    /** A watch writes spaces between events to find out whether its reader has exited. */
    private static boolean isEvent(String line) {
        return line.stripLeading().startsWith("{\"");
    }
}
