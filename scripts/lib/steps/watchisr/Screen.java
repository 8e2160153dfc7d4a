package scripts.lib.steps.watchisr;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.kafka.AffectedPartition;
import scripts.lib.core.kafka.PartitionReplicas;

/** Fits the state on a terminal. Each table starts with its worst rows, and counts those that don't fit. */
final class Screen {
    /** These lines stay free for the latest changes, which scroll above the view. */
    private static final int NEWS_LINES = 3;

    /** On a short terminal, the tables take the lines for the changes too, until they have this many. */
    private static final int MIN_TABLE_LINES = 10;

    private final Snapshot now;
    private final Findings findings;
    private final int width;
    private final int height;
    private final List<String> lines = new ArrayList<>();

    Screen(Snapshot now, int width, int height) {
        this.now = now;
        this.width = width;
        this.height = height;
        findings = new Findings(now);
    }

    List<String> lines(long seconds) {
        ReplicaCounts total = now.total();
        findings.headlineText().ifPresent(this::addWrapped);
        lines.add(StateText.withoutDates(StateText.describeQuorum(now.quorum())) + " | watched " + seconds + " s");

        lines.add("in-sync replicas " + StateText.inSync(total) + " | URP " + total.underReplicated() + " | offline "
                + total.offline() + " of " + total.partitions());
        StateText.stillListed(now).ifPresent(lines::add);
        findings.notes().forEach(note -> addWrapped(note.text()));

        int free = height - lines.size();
        int room = Math.min(free, Math.max(free - NEWS_LINES, MIN_TABLE_LINES));
        List<String> nodes = nodeTable(findings.listed.isEmpty() ? room / 2 : (room + 2) / 3);
        room -= nodes.size();

        // In an incident, the partitions matter more than the topics' totals, unless those take little room.
        boolean showsTopics = findings.listed.isEmpty() || now.topics().size() < room / 3;
        List<String> topics = showsTopics ? topicTable(findings.listed.isEmpty() ? room : room / 2) : List.of();

        lines.addAll(partitionTable(findings.listed, width, room - topics.size()));
        lines.addAll(nodes);
        lines.addAll(topics);
        return lines;
    }

    private void addWrapped(String text) {
        TerminalWidth.wrap(Output.printable(text), width)
                .lines()
                .forEach(line -> lines.addAll(Table.split(line, width)));
    }

    static List<String> partitionTable(List<AffectedPartition> affected, int width, int maxLines) {
        var rows = affected.stream().map(partition -> {
            int leader = partition.replicas().leader();
            int minIsr = partition.replicas().minIsr();
            String named = leader + (partition.liveIsr().contains(leader) ? "" : " (down)");
            String unnamed = partition.replicas().isOnline() ? "unknown" : "none";
            return List.of(
                    partition.name(),
                    partition.state().label(),
                    leader < 0 ? unnamed : named,
                    StateText.commas(partition.liveIsr()),
                    minIsr == PartitionReplicas.UNKNOWN_MIN_ISR ? "?" : String.valueOf(minIsr));
        });
        var header = List.of("TOPIC-PARTITION", "STATE", "LEADER", "ISR", "MIN");
        return new Table("partition", header, rows.limit(Math.max(0, maxLines)).toList(), affected.size())
                .fit(width, maxLines);
    }

    private List<String> nodeTable(int maxLines) {
        List<Integer> ids = new ArrayList<>(now.allNodes());
        if (ids.size() >= maxLines) {
            ids.sort(Comparator.comparing(id -> now.responds(id) && !now.isFenced(id)));
        }

        Map<Integer, Integer> isrs = now.isrs();
        List<List<String>> rows = new ArrayList<>();
        for (int id : ids) {
            String up = now.alive() ? "up" : "up (frozen)";
            String unfenced = now.responds(id) ? up : "unfenced";
            String absent = now.isFenced(id) ? "fenced" : "-";
            rows.add(List.of(
                    String.valueOf(id),
                    now.describePort(id),
                    now.brokers().contains(id) ? unfenced : absent,
                    String.valueOf(isrs.getOrDefault(id, 0)),
                    id == now.controller() ? "active controller" : ""));
        }
        return new Table("node", List.of("NODE", "PORT", "BROKER", "IN ISRS", ""), rows, rows.size())
                .fit(width, maxLines);
    }

    private List<String> topicTable(int maxLines) {
        Map<String, ReplicaCounts> counts = now.countsByTopic();
        var rows = now.topicsWorstFirst().stream().limit(Math.max(0, maxLines)).map(name -> {
            ReplicaCounts topic = counts.get(name);
            String inSync = topic.partitions() == 0 ? "no such topic" : StateText.inSync(topic);
            return List.of(name, inSync, String.valueOf(topic.underReplicated()), String.valueOf(topic.offline()));
        });
        return new Table("topic", List.of("TOPIC", "IN SYNC", "URP", "OFFLINE"), rows.toList(), counts.size())
                .fit(width, maxLines);
    }

    public static String paint(String line) {
        String red = "\\b(refuses?( acks=all)?|silent|fenced|quorum( is)? lost|(?<=is |are )(down|offline)|no leader"
                + "|under min ISR|[Nn]o active controller|offline [1-9]\\d*)\\b";
        String green = "\\b(answers|up(?! .frozen)|(?<![Nn]o )active controller)\\b";
        String yellow = "\\b(frozen|URP [1-9]\\d*)\\b";
        return line.replaceAll(red, "\033[31m$1\033[m")
                .replaceAll(green, "\033[32m$1\033[m")
                .replaceAll(yellow, "\033[33m$1\033[m");
    }
}
