package compatibility;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The result of one command.
 *
 * @param files the text of each file that the command wrote, by name
 */
record Output(int exitCode, String stdout, String stderr, Map<String, String> files) {
    private static final Pattern REPORT_DATA = Pattern.compile("<script [^>]*id=\"data\">([^<]*)");

    Facts facts(Precision precision) throws IOException {
        Facts facts = new Facts();
        facts.add("exit code", exitCode);
        addStdout(facts, precision);

        // Programs don't depend on the wording of stderr, but some commands print their figures there.
        if (precision == Precision.EXACT) {
            Precision.numbersIn(stderr).forEach(number -> facts.add(TextFacts.NUMBERS_IN_SENTENCES, number));
        }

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

        // The structure of the HTML report's data is internal, so only its numbers are compared.
        Matcher reportData = REPORT_DATA.matcher(text);
        if (precision == Precision.EXACT && reportData.find()) {
            String data = reportData.group(1).replace(',', ' ');
            Precision.numbersIn(data).forEach(number -> facts.add(name + " numbers", number));
        }
    }

    /** A watch writes spaces between events to find out whether its reader has exited. */
    private static boolean isEvent(String line) {
        return line.stripLeading().startsWith("{\"");
    }
}
