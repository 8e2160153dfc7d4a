package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;

/** Puts the symptoms of an application that didn't work into words, and says which option fixes each. */
public final class Clues {
    private Clues() {}

    static List<Finding> check(History history) {
        List<String> clues = new ArrayList<>();
        history.last(Evidence.Symptoms.class).ifPresent(symptoms -> {
            symptoms.missingTopics().forEach(topic -> clues.add(aboutMissing(topic, symptoms.askedForInput())));

            // After the first period, the dependencies have their own check, and a fault may have closed a port.
            if (history.periods().size() <= 1) {
                clues.addAll(aboutPorts(symptoms));
            }
            if (!history.has(Entry.PeriodEnd.class)) {
                symptoms.unusedDependencies().forEach(name -> clues.add(aboutUnused(name)));
            }
        });
        return clues.stream().<Finding>map(Finding.Clue::new).toList();
    }

    private static String aboutMissing(String topic, boolean hasAskedForInput) {
        return "The application asked for the topic " + topic + ", which doesn't exist. "
                + (hasAskedForInput
                        ? "If it writes its results there, add --output " + topic + "."
                        : "It never asked for the topic of --input. If it reads this one instead, pass --input " + topic
                                + ".")
                + " Otherwise, add --create-topic " + topic + ".";
    }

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
