package scripts.crashtest.app.live;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.crashtest.app.config.ActiveSettings;
import scripts.crashtest.app.config.Setting;
import scripts.crashtest.calls.ServerAddress;

/** Finds the servers to which a program's settings say that it will send data. */
final class ConfiguredServers {
    /** Stands for the port of a host whose settings don't name one. */
    static final int UNKNOWN_PORT = 0;

    /** The following patterns match a name whose words are in small letters, each with a space on both sides. */
    private static final Pattern GETS_NO_RECORDS =
            Pattern.compile("^ (app )?(management|info|support|contact(?! points)|public) | ("
                    + "otel|otlp|(open)?telemetry|trac(ing|es?|er)|zipkin|jaeger|metrics?|statsd|prometheus|graphite"
                    + "|datadog|dd|sentry|new ?relic|apm|loki|logging|log handler|logstash|splunk|grafana|micrometer"
                    + "|honeycomb|pyroscope|sonar|docs?|documentation|springdoc|swagger|open ?api|licen[cs]e|terms"
                    + "|help|home ?page|website|wiki|readme|links?|runbook|bugs|example|cors|allowed|origins?|redirect"
                    + "|advertised|issuer|jwks?|namespace|proxy|mirror"
                    + "|(support|contact|logo|image|icon|privacy|frontend|download|update|dashboard|repository) ur[li]"
                    + ") ");

    /** These are the usual ports of Loki, OpenTelemetry, StatsD, Datadog, Zipkin and Jaeger. */
    static final Set<Integer> TELEMETRY_PORTS = Set.of(3100, 4317, 4318, 8125, 8126, 9411, 14250, 14268);

    private static final String HOST_WORDS = "\\w*host(s|name|addr)?|host name|servers?|addr(ess|esses)?|nodes|points";
    private static final Pattern HOST_NAME = Pattern.compile(".* (" + HOST_WORDS + ") ");
    private static final Pattern ADDRESS_NAME =
            Pattern.compile(".* (" + HOST_WORDS + "|ur[li]s?|endpoints?|dsn|api|base|webhook|service|target|sink"
                    + "|post|patch|fetch|urlopen|uri create) ");

    private static final Pattern DATABASE_NAME = Pattern.compile(
            " (db|database|pghost(addr)?|postgres(ql)?|mysql|mariadb|redis|valkey|mongo(db)?|cassandra|rabbitmq) ");

    /** An application that works with crash-test takes this address from $KAFKA_BOOTSTRAP instead. */
    private static final Pattern OWN_BROKER_NAME =
            Pattern.compile("( (app|kafka|consumer|producer))* (kafka|bootstrap|brokers?)( \\w+)? ");

    private static final Pattern DATABASE_URL =
            Pattern.compile("((jdbc|r2dbc|vertx-reactive):\\S*|postgres(ql)?|mysql|mariadb|rediss?|amqps?|mongodb)"
                    + "(\\+\\w+)?:(//|@).*");
    private static final Pattern WEB_URL = Pattern.compile("https?://\\S+");
    private static final Pattern DOCUMENT_URL =
            Pattern.compile("//(docs?|wiki)\\.|/(docs?|wiki)\\b|\\.(html?|xsd|md|pdf)\\b|#|/v1/(traces|metrics|logs)");

    private static final String IP = "(?:\\d{1,3}(?:\\.\\d{1,3}){3}|\\[[\\p{XDigit}:.]+])";
    private static final String HOST = "(?:" + IP + "|[A-Za-z][\\w.-]*)";
    private static final Pattern HOST_AND_PORT = Pattern.compile(HOST + ":\\d{1,5}");

    /** Matches a URL with any scheme and a port, or the address in a data source name of Go's MySQL driver. */
    private static final Pattern OTHER_URL =
            Pattern.compile("(?:\\w+://(?:[^/]*@)?|[^/]*@tcp\\()(" + HOST + ":\\d{1,5})\\b.*");

    private static final Pattern PLAINLY_A_SERVER = Pattern.compile("^(\\w+://)?" + IP + "|^https?://[^/]+:\\d+");

    /** PostgreSQL and ODBC accept a list such as "host=db port=5432 dbname=shop". */
    private static final Pattern HOST_PARAMETER =
            Pattern.compile("(?i)(?:^|[ ;])(?:host|server)=(" + HOST + ")(?=[ ;]|$)(?:.*\\bport=(\\d{1,5})\\b)?");

    private static final Pattern SEPARATOR = Pattern.compile("[._]");

    private final ActiveSettings settings;
    private final Map<ServerAddress, String> sources = new LinkedHashMap<>();

    private ConfiguredServers(ActiveSettings settings) {
        this.settings = settings;
    }

    /** Returns each server with the words that say where it is configured, such as "db.url in config.yaml". */
    static Map<ServerAddress, String> in(ActiveSettings settings) {
        ConfiguredServers found = new ConfiguredServers(settings);
        for (Setting setting : settings.used()) {
            if (!found.isDisabled(setting)) {
                String profile = setting.profiles()
                        .map(name -> ", for the active profile " + name)
                        .orElse("");
                found.add(found.serversOf(setting), setting.name() + " in " + setting.place() + profile);
            }
        }
        for (Setting variable : settings.inherited()) {
            found.add(
                    found.serversOf(variable).filter(server -> isDatabase(variable, server)),
                    variable.name() + " in " + variable.place());
        }
        for (Setting literal : settings.literals()) {
            found.add(
                    found.serversOf(literal).filter(server -> !KafkaAddresses.isUsualPort(server.port())),
                    literal.place());
        }
        return found.sources;
    }

    private void add(Stream<ServerAddress> servers, String source) {
        servers.filter(server -> !TELEMETRY_PORTS.contains(server.port()))
                .forEach(server -> sources.putIfAbsent(server, source));
    }

    /** "billing.enabled" may turn off "billing.api.url". */
    private boolean isDisabled(Setting setting) {
        return SEPARATOR
                .matcher(setting.name())
                .results()
                .map(separator -> Setting.keyOf(setting.name().substring(0, separator.start()) + "enabled"))
                .anyMatch(key -> settings.valueOf(key).equals(Optional.of("false")));
    }

    private static boolean isDatabase(Setting variable, ServerAddress server) {
        return DATABASE_URL.matcher(variable.value()).matches()
                || namesDatabase(wordsOf(variable.name()), variable.value())
                || MentionedServers.DATABASE_PORTS.contains(server.port());
    }

    /** A web address with such a name is likelier to offer a download. */
    private static boolean namesDatabase(String words, String value) {
        return DATABASE_NAME.matcher(words).find() && !WEB_URL.matcher(value).matches();
    }

    private Stream<ServerAddress> serversOf(Setting setting) {
        String value = setting.value();
        if (DATABASE_URL.matcher(value).matches()) {
            return inUrl(value.replaceFirst("^(r2dbc|vertx-reactive):(pool:)?", "jdbc:"));
        }

        String words = wordsOf(setting.name());
        if ((GETS_NO_RECORDS.matcher(words).find() && !namesDatabase(words, value))
                || OWN_BROKER_NAME.matcher(words).matches()) {
            return Stream.empty();
        }

        Matcher parameters = HOST_PARAMETER.matcher(value);
        if (parameters.find()) {
            return at(parameters.group(1), Optional.ofNullable(parameters.group(2)));
        }
        return Stream.of(value.split(","))
                .map(item ->
                        item.replaceAll("^\\s*(\\[\\s*)?[\"']|[\"']\\s*]?$", "").strip())
                .flatMap(item -> serversOf(setting.name(), words, item));
    }

    private Stream<ServerAddress> serversOf(String name, String words, String item) {
        boolean isServer = ADDRESS_NAME.matcher(words).matches()
                || PLAINLY_A_SERVER.matcher(item).find();
        if (WEB_URL.matcher(item).matches()) {
            return isServer && !DOCUMENT_URL.matcher(item).find() ? inUrl(item) : Stream.empty();
        }
        Matcher otherUrl = OTHER_URL.matcher(item);
        if (otherUrl.matches()) {
            return ServerAddress.findIn(otherUrl.group(1)).stream();
        }
        if (HOST_AND_PORT.matcher(item).matches()) {
            return ServerAddress.findIn(item).stream()
                    .filter(server -> isServer
                            || MentionedServers.DATABASE_PORTS.contains(server.port())
                            || KafkaAddresses.isUsualPort(server.port()));
        }
        if (item.matches(HOST) && HOST_NAME.matcher(words).matches()) {
            String portKey = Setting.keyOf(name).replaceFirst("(host(s|name|addr)?|server|addr(ess)?)$", "") + "port";
            return at(item, settings.valueOf(portKey).or(() -> MentionedServers.usualPortOf(words)));
        }
        return Stream.empty();
    }

    /** The user's name and the path may look like addresses too. */
    private static Stream<ServerAddress> inUrl(String url) {
        String start = url.replaceFirst(":@(//)?", "://")
                .replaceFirst("//[^/]*@", "//")
                .replaceFirst("(//[^/?;]*).*", "$1");
        List<ServerAddress> servers = new MentionedServers(start, Map.of()).inUrls();
        String host = start.replaceFirst(".*//", "");
        return servers.isEmpty() && host.matches(HOST) ? at(host, Optional.empty()) : servers.stream();
    }

    /** A port such as {db.port} belongs to a proxy. */
    private static Stream<ServerAddress> at(String host, Optional<String> port) {
        return port
                .map(number -> ServerAddress.findIn(host + ":" + number))
                .orElse(List.of(new ServerAddress(host.replaceAll("[\\[\\]]", ""), UNKNOWN_PORT)))
                .stream();
    }

    private static String wordsOf(String name) {
        String spaced = name.replaceAll("(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", " ");
        return (" " + spaced + " ").replaceAll("[^A-Za-z]+", " ").toLowerCase(Locale.ROOT);
    }
}
