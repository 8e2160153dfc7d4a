package scripts.lib.cluster.probe;

import java.util.*;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;

/** Prints the answers, with one line for all nodes that gave the same one. */
public final class ProbeTable {
    private ProbeTable() {}

    /** Returns the table in the form that pipes and files get. */
    public static List<String> lines(List<ProbeAnswer> answers) {
        return lines(answers, UnaryOperator.identity());
    }

    /** @param wording rewords the headings, the outcomes and the details */
    public static List<String> lines(List<ProbeAnswer> answers, UnaryOperator<String> wording) {
        Map<List<Object>, List<ProbeAnswer>> alike = new LinkedHashMap<>();
        for (ProbeAnswer answer : answers) {
            List<Object> key = List.of(answer.question(), answer.result(), answer.isInvisible());
            alike.computeIfAbsent(key, k -> new ArrayList<>()).add(answer);
        }
        Object[] headings = Stream.of("QUESTION", "NODE", "ANSWER", "MS", "DETAIL")
                .map(wording)
                .toArray();
        List<String> lines = new ArrayList<>(List.of(line(headings)));
        alike.values().forEach(same -> lines.add(row(same, wording)));
        return lines;
    }

    private static String row(List<ProbeAnswer> same, UnaryOperator<String> wording) {
        ProbeAnswer first = same.get(0);
        String nodes = commas(
                same.stream().map(ProbeAnswer::node).filter(node -> node > 0).toList());
        long slowest = same.stream().mapToLong(ProbeAnswer::ms).max().orElse(0);
        return line(
                first.question(),
                nodes.isEmpty() ? "-" : nodes,
                wording.apply(first.outcome().toString()),
                first.outcome() == ProbeAnswer.Outcome.NOT_ASKED ? "-" : "" + slowest,
                Cli.printable(wording.apply(detail(first))));
    }

    private static String line(Object... cells) {
        return String.format(Locale.ROOT, "%-17s %-7s %-10s %8s  %s", cells).stripTrailing();
    }

    private static String detail(ProbeAnswer answer) {
        return Stream.of(reason(answer), invisibility(answer))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static String reason(ProbeAnswer answer) {
        if (answer.outcome() != ProbeAnswer.Outcome.FAILS) return answer.detail();
        String detail = answer.detail().isEmpty() ? "" : ": " + answer.detail();
        return "with " + answer.error() + detail;
    }

    private static String invisibility(ProbeAnswer answer) {
        ProbeAnswer.Offsets offsets = answer.offsets();
        String where = "(offset " + offsets.acknowledged() + ", high watermark " + offsets.highWatermark() + ")";
        return answer.isInvisible()
                ? "the record acknowledged with acks=1 is above it " + where + ": acknowledged and invisible"
                : "";
    }

    static String commas(Collection<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
