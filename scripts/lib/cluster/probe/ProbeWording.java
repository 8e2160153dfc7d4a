//RESOURCES probe-messages*.properties

package scripts.lib.cluster.probe;

import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.core.cli.Messages;

/**
 * Rewords the cells of a probe's table for a reader. The original texts are also in events and in piped tables, so they
 * don't change. A clause that isn't listed here, such as a broker's error message, stays as it is.
 */
public final class ProbeWording implements UnaryOperator<String> {
    private static final String CLAUSE_SEPARATOR = "; ";

    /** Maps a regular expression for a whole clause to the message that receives its groups. */
    private static final Map<String, String> KEYS = Map.ofEntries(
            Map.entry("QUESTION", "table.question"),
            Map.entry("NODE", "table.node"),
            Map.entry("ANSWER", "table.answer"),
            Map.entry("MS", "table.ms"),
            Map.entry("DETAIL", "table.detail"),
            Map.entry("ok", "table.ok"),
            Map.entry("fails", "table.fails"),
            Map.entry("hangs", "table.hangs"),
            Map.entry("not-asked", "table.not-asked"),
            Map.entry("no answer", "table.no-response"),
            Map.entry("validated only", "table.validated"),
            Map.entry("and deleted at the end", "table.deleted"),
            Map.entry("brokers (\\S+)", "table.brokers"),
            Map.entry("of these (\\S+) in fact silent", "table.silent"),
            Map.entry("(.+) topics, in-sync replicas (\\d+) of (\\d+)(?:: frozen metadata)", "table.stale-replicas"),
            Map.entry("(.+) topics, in-sync replicas (\\d+) of (\\d+)", "table.replicas"),
            Map.entry("of these (\\d+) on silent nodes: frozen metadata", "table.stale-silent-replicas"),
            Map.entry("of these (\\d+) on silent nodes", "table.silent-replicas"),
            Map.entry("active controller (\\d+), epoch (\\d+), (\\d+) of (\\d+) voters follow", "table.quorum"),
            Map.entry("joined, (\\d+) partitions assigned, committed", "table.joined"),
            Map.entry("sent", "table.sent"),
            Map.entry("nothing is confirmed", "table.unconfirmed"),
            Map.entry("up to the high watermark", "table.read"),
            Map.entry("the record acknowledged .* \\(offset (\\d+), high watermark (\\d+)\\).*", "table.invisible"),
            Map.entry("one record, committed", "table.committed"),
            Map.entry("an empty one", "table.empty"),
            Map.entry("answers", "table.responds"),
            Map.entry("whether it can commit, --all asks", "table.needs-all"),
            Map.entry("with (\\w+.*)", "table.error"));

    private final Messages messages;

    public ProbeWording(String language) {
        messages = Messages.of(language, "probe-messages");
    }

    @Override
    public String apply(String cell) {
        return Stream.of(cell.split(CLAUSE_SEPARATOR)).map(this::reword).collect(Collectors.joining(CLAUSE_SEPARATOR));
    }

    private String reword(String clause) {
        for (Map.Entry<String, String> rule : KEYS.entrySet()) {
            Matcher match = Pattern.compile(rule.getKey()).matcher(clause);
            if (match.matches()) {
                return messages.text(
                        rule.getValue(),
                        IntStream.rangeClosed(1, match.groupCount())
                                .mapToObj(match::group)
                                .toArray());
            }
        }
        return clause;
    }
}
