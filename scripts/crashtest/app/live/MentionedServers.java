package scripts.crashtest.app.live;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.crashtest.calls.ServerAddress;
import scripts.lib.clients.witness.WitnessProxy;

/** Finds the servers that the user has written into a command. */
final class MentionedServers {
    /**
     * The default ports of PostgreSQL, MySQL, Redis, MongoDB, SQL Server, Oracle, Cassandra, Elasticsearch and AMQP.
     */
    static final Set<Integer> DATABASE_PORTS = Set.of(5432, 3306, 6379, 27017, 1433, 1521, 9042, 9200, 5672);

    private static final Map<String, Integer> PORTS_BY_SCHEME = Map.ofEntries(
            Map.entry("http", 80),
            Map.entry("https", 443),
            Map.entry("postgres", 5432),
            Map.entry("postgresql", 5432),
            Map.entry("mysql", 3306),
            Map.entry("mariadb", 3306),
            Map.entry("sqlserver", 1433),
            Map.entry("redis", 6379),
            Map.entry("rediss", 6379),
            Map.entry("amqp", 5672),
            Map.entry("amqps", 5671),
            Map.entry("mongodb", 27017));

    private static final String HOST = "(?:\\[([0-9a-fA-F:.]+)]|(\\w[\\w.-]*+))";
    private static final Pattern URL = Pattern.compile("(jdbc:\\w+(?::\\w+)?|"
            + String.join("|", PORTS_BY_SCHEME.keySet()) + ")(?:\\+\\w+)?://(?:[^\\s/]*@)?" + HOST + "(\\S*)");
    private static final Pattern HOST_OPTION =
            Pattern.compile("(?:(?<!\\S)-h +|--host +|(?i:host)=)['\"]?" + HOST + "(?!:)");
    private static final Pattern PORT_OPTION =
            Pattern.compile("(?:(?<!\\S)-[pP] +|--port +|(?i:port)=)['\"]?(\\d{1,5})(?![\\w:.])");
    private static final Pattern SHELL_VARIABLE = Pattern.compile("\\$\\{?(\\w+)}?");

    private final String command;

    /** @param environment gives the values of the command's shell variables */
    MentionedServers(String command, Map<String, String> environment) {
        this.command = SHELL_VARIABLE
                .matcher(command)
                .replaceAll(name -> Matcher.quoteReplacement(
                        name.group(1).equals("KAFKA_BOOTSTRAP") ? "" : environment.getOrDefault(name.group(1), "")));
    }

    /** Returns the servers in the URLs of databases and APIs. These aren't Kafka brokers, whatever their ports are. */
    List<ServerAddress> inUrls() {
        List<ServerAddress> found = new ArrayList<>();
        for (MatchResult url : URL.matcher(command).results().toList()) {
            found.addAll(ServerAddress.findIn(url.group()));

            Integer port = PORTS_BY_SCHEME.get(url.group(1).replace("jdbc:", ""));
            if (port != null && !url.group(4).startsWith(":")) {
                found.add(new ServerAddress(hostOf(url, 2), port));
            }
        }
        return found;
    }

    /** Returns each HOST:PORT, and each host as in "-h HOST" with the command's ports or the databases' defaults. */
    List<ServerAddress> asAddresses() {
        List<Integer> given = PORT_OPTION
                .matcher(command)
                .results()
                .map(port -> Integer.valueOf(port.group(1)))
                .filter(port -> port <= WitnessProxy.MAX_PORT)
                .toList();
        List<Integer> all =
                Stream.concat(given.stream(), DATABASE_PORTS.stream()).toList();

        // Among variables, a port such as SERVER_PORT may have nothing to do with the host.
        Stream<ServerAddress> hosts = HOST_OPTION.matcher(command).results().flatMap(host -> {
            List<Integer> ports = host.group().startsWith("-") && !given.isEmpty() ? given : all;
            return ports.stream().map(port -> new ServerAddress(hostOf(host, 1), port));
        });
        return Stream.concat(ServerAddress.findIn(command).stream(), hosts).toList();
    }

    /** Returns the default port of the database that one of these words names, as in " spring data redis host ". */
    static Optional<String> usualPortOf(String words) {
        return Stream.of(words.replace(" pghost", " postgres ").split(" "))
                .filter(word -> PORTS_BY_SCHEME.containsKey(word) && !word.startsWith("http"))
                .map(word -> String.valueOf(PORTS_BY_SCHEME.get(word)))
                .findFirst();
    }

    private static String hostOf(MatchResult match, int firstGroup) {
        return match.group(firstGroup) == null ? match.group(firstGroup + 1) : match.group(firstGroup);
    }
}
