package scripts.lib.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import scripts.lib.crashtest.history.Evidence;

/** Puts the symptoms of a failed start into words. */
public final class Clues {
    private Clues() {}

    public static List<String> aboutPorts(Evidence.Symptoms symptoms) {
        List<String> clues = new ArrayList<>();
        if (!symptoms.closedKafkaPorts().isEmpty()) {
            clues.add(aboutKafkaPort(symptoms.closedKafkaPorts().get(0)));
        } else if (symptoms.foundNoBroker()) {
            clues.add("The application found no broker, and never connected to the proxy. Make it connect to"
                    + " $KAFKA_BOOTSTRAP. If its address is fixed, pass that port, as in --listen 9092.");
        }
        symptoms.closedPorts().forEach(port -> clues.add(aboutPort(port)));
        return clues;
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
