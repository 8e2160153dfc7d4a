package scripts.lib.crashtest.checks;

import java.util.List;
import java.util.stream.Stream;
import scripts.lib.crashtest.history.Evidence;

/** Puts the symptoms of a failed start into words. */
public final class Clues {
    private Clues() {}

    public static List<String> aboutPorts(Evidence.Symptoms symptoms) {
        return Stream.concat(
                        symptoms.closedKafkaPorts().stream().limit(1).map(Clues::aboutKafkaPort),
                        symptoms.closedPorts().stream().map(Clues::aboutPort))
                .toList();
    }

    private static String aboutKafkaPort(int port) {
        return "The application's log says that it looked for Kafka on the closed local port " + port
                + ". Add --listen " + port + ", or make it connect to $KAFKA_BOOTSTRAP.";
    }

    private static String aboutPort(int port) {
        return "The application's log says that the local port " + port + " refused a connection. If it needs that"
                + " server, start it yourself, or with --companion.";
    }

    public static String aboutUnused(String dependency) {
        return "The proxy of the dependency " + dependency + " got no connection. Pass {" + dependency
                + "} to the application in place of the server's own address.";
    }
}
