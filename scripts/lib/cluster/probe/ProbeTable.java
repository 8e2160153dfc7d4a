package scripts.lib.cluster.probe;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;

/** Prints the answers, with one line for all nodes that gave the same one. */
public final class ProbeTable {
    private final Messages messages;

    private ProbeTable(Messages messages) {
        this.messages = messages;
    }

    /** Returns the table in English. */
    public static List<String> lines(List<ProbeAnswer> answers) {
        return new ProbeTable(ProbeDetail.ENGLISH).format(answers);
    }

    /** Returns the table for a reader of this language. */
    public static List<String> lines(List<ProbeAnswer> answers, String language) {
        return new ProbeTable(Messages.of(language, "probe-messages")).format(answers);
    }

    private List<String> format(List<ProbeAnswer> answers) {
        Map<List<Object>, List<ProbeAnswer>> alike = new LinkedHashMap<>();
        for (ProbeAnswer answer : answers) {
            List<Object> key = List.of(answer.question(), answer.result(), answer.isInvisible());
            alike.computeIfAbsent(key, k -> new ArrayList<>()).add(answer);
        }

        Object[] headings = Stream.of("QUESTION", "NODE", "ANSWER", "MS", "DETAIL")
                .map(this::label)
                .toArray();
        List<String> lines = new ArrayList<>(List.of(line(headings)));
        alike.values().forEach(same -> lines.add(row(same)));
        return lines;
    }

    /** The name of a heading or an outcome is also the key of its message. */
    private String label(String name) {
        return messages.text("table." + name.toLowerCase(Locale.ROOT));
    }

    private String row(List<ProbeAnswer> same) {
        ProbeAnswer first = same.get(0);
        String nodes = ProbeDetail.commas(same.stream()
                .map(ProbeAnswer::node)
                .filter(node -> node != ProbeAnswer.NO_NODE)
                .toList());
        long slowest = same.stream().mapToLong(ProbeAnswer::ms).max().orElse(0);
        return line(
                first.question(),
                nodes.isEmpty() ? "-" : nodes,
                label(first.outcome().toString()),
                first.outcome() == ProbeAnswer.Outcome.NOT_ASKED ? "-" : "" + slowest,
                Cli.printable(describe(first)));
    }

    private static String line(Object... cells) {
        return String.format(Locale.ROOT, "%-17s %-7s %-10s %8s  %s", cells).stripTrailing();
    }

    private String describe(ProbeAnswer answer) {
        List<ProbeDetail> details = new ArrayList<>();
        details.add(
                answer.outcome() == ProbeAnswer.Outcome.FAILS
                        ? new ProbeDetail.Failure(answer.error(), answer.detail())
                        : answer.result().detail());
        if (answer.isInvisible()) {
            details.add(new ProbeDetail.Invisible(
                    answer.offsets().acknowledged(), answer.offsets().highWatermark()));
        }

        return details.stream()
                .map(detail -> detail.describe(messages))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
