package scripts.lib.cluster.network;

import java.io.IOException;
import java.nio.file.*;
import java.util.*;

/**
 * What the links' process is to do, a line each: "node 1 29192 29193" names a node and its ports, "cut 1 3" and "slow 2
 * 3 200" what happens to a link. kill-node writes "off 2" for a node that is cut off from everybody, and "alone 2" for
 * one that clients still reach. The process copies the file when it has done what is in it.
 *
 * @param delays of the links that are slow, in milliseconds
 * @param off nodes that nobody reaches, clients included, and that reach nobody
 * @param alone nodes that only clients reach
 */
public record LinkRules(
        SortedMap<Integer, List<Integer>> ports,
        SortedSet<Link> cuts,
        SortedMap<Link, Integer> delays,
        Set<Integer> off,
        Set<Integer> alone) {
    /** Is in the cluster's folder, and has the files. */
    public static final String FOLDER = "links";

    public static final String FILE = "rules";
    public static final String DONE = "applied";

    /** Returns what leaves all links whole. */
    public static LinkRules of(SortedMap<Integer, List<Integer>> ports) {
        return new LinkRules(ports, new TreeSet<>(), new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
    }

    /** Reads what happens to the links of the cluster in a folder now; nothing if it has none. */
    public static Optional<LinkRules> ofCluster(Path dataDir) throws IOException {
        Path file = dataDir.resolve(FOLDER).resolve(FILE);
        return Files.isRegularFile(file) ? Optional.of(parse(Files.readString(file))) : Optional.empty();
    }

    public static LinkRules parse(String text) {
        LinkRules rules = of(new TreeMap<>());
        for (String line : text.lines().toList()) {
            String[] words = line.split(" ");
            List<Integer> numbers =
                    Arrays.stream(words).skip(1).map(Integer::valueOf).toList();
            switch (words[0]) {
                case "node" -> rules.ports.put(numbers.get(0), numbers.subList(1, numbers.size()));
                case "cut" -> rules.cuts.add(new Link(numbers.get(0), numbers.get(1)));
                case "slow" -> rules.delays.put(new Link(numbers.get(0), numbers.get(1)), numbers.get(2));
                case "off" -> rules.off.add(numbers.get(0));
                case "alone" -> rules.alone.add(numbers.get(0));
                default -> throw new IllegalArgumentException(line);
            }
        }
        return rules;
    }

    /** Returns these rules with links cut that were whole or slow. */
    public LinkRules cut(Collection<Link> links) {
        LinkRules changed = heal(links);
        changed.cuts.addAll(links);
        return changed;
    }

    /** Returns these rules with links that are slow, and not cut. */
    public LinkRules slow(Collection<Link> links, int delayMs) {
        LinkRules changed = heal(links);
        links.forEach(link -> changed.delays.put(link, delayMs));
        return changed;
    }

    /** Returns these rules with links that are neither. */
    public LinkRules heal(Collection<Link> links) {
        LinkRules changed = parse(text());
        changed.cuts.removeAll(links);
        changed.delays.keySet().removeAll(links);
        return changed;
    }

    /** Returns these rules with the ports of other nodes. */
    public LinkRules with(SortedMap<Integer, List<Integer>> newPorts) {
        return new LinkRules(newPorts, cuts, delays, off, alone);
    }

    /** Returns the text that stands for it. */
    public String text() {
        StringJoiner text = new StringJoiner("\n", "", "\n");
        ports.forEach((node, all) -> text.add("node " + node + " " + words(all)));
        cuts.forEach(link -> text.add("cut " + link.from() + " " + link.to()));
        delays.forEach((link, ms) -> text.add("slow " + link.from() + " " + link.to() + " " + ms));
        off.forEach(node -> text.add("off " + node));
        alone.forEach(node -> text.add("alone " + node));
        return text.toString();
    }

    private static String words(List<Integer> numbers) {
        return String.join(" ", numbers.stream().map(String::valueOf).toList());
    }

    /** Returns whether nothing passes. */
    public boolean isCut(Link link) {
        boolean isBetweenNodes = link.from() != Link.CLIENTS;
        return cuts.contains(link)
                || off.contains(link.from())
                || off.contains(link.to())
                || isBetweenNodes && (alone.contains(link.from()) || alone.contains(link.to()));
    }

    /** Returns by how much a request is late, in milliseconds. */
    int delay(Link link) {
        return delays.getOrDefault(link, 0);
    }

    /** Returns what an event of a link says; a node that is cut off has events of its own. */
    public Object[] event(Link link) {
        String state = delays.containsKey(link) ? "slow" : "up";
        if (cuts.contains(link)) {
            state = "cut";
        }
        Integer delay = state.equals("slow") ? delays.get(link) : null;
        return new Object[] {"from", link.from(), "to", link.to(), "state", state, "delayMs", delay};
    }

    /** Returns the rows of a table of the links that are cut or slow; none if all are whole. */
    public List<List<String>> table() {
        List<List<String>> rows = new ArrayList<>();
        if (!broken().isEmpty()) {
            rows.add(List.of("LINK", "STATE"));
        }
        for (Link link : broken()) {
            String state = cuts.contains(link) ? "cut" : "slow by " + delay(link) + " ms";
            rows.add(List.of(link.toString(), state));
        }
        return rows;
    }

    /** Returns who opens connections to a node: the clients, and the other nodes. */
    Set<Integer> callers(int node) {
        Set<Integer> callers = new TreeSet<>(ports.keySet());
        callers.remove(node);
        callers.add(Link.CLIENTS);
        return callers;
    }

    /** Returns the links between nodes that are cut or slow. */
    public SortedSet<Link> broken() {
        SortedSet<Link> broken = new TreeSet<>(cuts);
        broken.addAll(delays.keySet());
        return broken;
    }
}
