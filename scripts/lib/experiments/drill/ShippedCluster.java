package scripts.lib.experiments.drill;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import scripts.lib.cluster.embedded.BrokerProperties;
import scripts.lib.cluster.runtime.ClusterRequest;
import scripts.lib.core.cli.Cli;

/** Derives the embedded nodes and their settings from the files that the user ships with brokers and controllers. */
public final class ShippedCluster {
    static final String TOPIC_FACTOR = "default.replication.factor";
    static final String OFFSETS_FACTOR = "offsets.topic.replication.factor";
    static final String MIN_ISR = "min.insync.replicas";

    /** A larger quorum also survives the loss of one voter, and elects no faster. */
    private static final int USUAL_VOTERS = 3;

    private static final String KAFKAS_MIN_ISR = "1";

    /** The factors that exceeded the number of brokers, as NAME=VALUE. */
    final List<String> lowered = new ArrayList<>();

    private final ShippedFile broker;
    private final ShippedFile controller;
    private final Map<String, String> typed;
    private final boolean isDedicated;

    /** @param typed the settings of --broker-property, which take precedence over both files */
    public ShippedCluster(ShippedFile broker, ShippedFile controller, Map<String, String> typed) {
        this.broker = broker;
        this.controller = controller;
        this.typed = typed;
        isDedicated = controller.path().isPresent() || broker.roles().equals(List.of("broker"));

        Cli.require(
                !broker.roles().equals(List.of("controller")),
                "The file of --broker-config has process.roles=controller. Pass it to --controller-config.");
        Cli.require(
                !controller.roles().contains("broker")
                        && !(isDedicated && broker.roles().contains("controller")),
                "--controller-config is for dedicated controllers, but process.roles in your files says otherwise. Pass"
                        + " the file of combined nodes to --broker-config alone.");
    }

    private int voters() {
        return Math.min(USUAL_VOTERS, controller.voters().orElse(broker.voters().orElse(USUAL_VOTERS)));
    }

    public void requireSpareVoter() {
        Cli.require(
                voters() == USUAL_VOTERS,
                "controller.quorum.voters lists fewer than three voters, so the loss of one stops the quorum, and the"
                        + " drill can't pass. To test the other settings with three voters, remove that line.");
    }

    /** Returns the scenario's request, with the roles and the voters of the files. */
    public ClusterRequest topology(ClusterRequest declared) {
        int voters = voters();
        boolean declaresRoles = declared.brokers() != null || declared.controllers() != null;
        if (isDedicated) {
            Cli.require(
                    declared.nodes() == null,
                    "Your files describe dedicated controllers, but the scenario has 'set nodes', which starts combined"
                            + " nodes. Write 'set brokers' instead.");
            return new ClusterRequest(
                    null,
                    declared.brokers(),
                    Objects.requireNonNullElse(declared.controllers(), voters),
                    declared.kafka());
        }
        boolean isSmall = voters < USUAL_VOTERS && declared.nodes() == null && !declaresRoles;
        return isSmall ? new ClusterRequest(voters, null, null, declared.kafka()) : declared;
    }

    boolean hasDefaultControllers() {
        return isDedicated && controller.path().isEmpty();
    }

    /** Returns true if the files choose a factor, which the topics of an existing cluster wouldn't get. */
    public boolean hasFactor() {
        return broker.applied().keySet().stream().anyMatch(ShippedCluster::isFactor);
    }

    private static boolean isFactor(String name) {
        return name.endsWith(".replication.factor");
    }

    /** Returns the replication factor of the lab's topics, if the user has chosen one. */
    public OptionalInt topicReplicas(int brokers) {
        Optional<String> factor = Optional.ofNullable(ofBrokers().get(TOPIC_FACTOR));
        return factor.stream()
                .filter(value -> value.strip().matches("[1-9]\\d{0,3}"))
                .mapToInt(value -> Math.min(brokers, Integer.parseInt(value.strip())))
                .findFirst();
    }

    private Map<String, String> ofBrokers() {
        Map<String, String> settings = new TreeMap<>(broker.applied());
        if (broker.path().isPresent()) {
            // The lab's own value would be a setting that the user doesn't ship.
            settings.putIfAbsent(MIN_ISR, KAFKAS_MIN_ISR);
        }
        settings.putAll(BrokerProperties.withRole(BrokerProperties.BROKER, typed));
        return settings;
    }

    /**
     * Since Kafka 4.1, a new cluster takes its min ISR from the controllers, but an older one from the brokers.
     * Controllers without their own value get the brokers', with which the result can't be better than in either.
     */
    private Map<String, String> ofControllers() {
        Map<String, String> settings = new TreeMap<>(controller.applied());
        settings.putIfAbsent(MIN_ISR, ofBrokers().getOrDefault(MIN_ISR, KAFKAS_MIN_ISR));
        return settings;
    }

    public BrokerProperties properties(int brokers) {
        Map<String, String> ofBrokers = ofBrokers();
        lowered.clear();
        List.copyOf(ofBrokers.keySet()).stream()
                .filter(name -> isFactor(name) && ofBrokers.get(name).matches("\\d{1,4}"))
                .filter(name -> name.equals(TOPIC_FACTOR) || !typed.containsKey(name))
                .forEach(name -> lowerFactor(ofBrokers, name, brokers));

        Map<String, String> values = new LinkedHashMap<>();
        ofBrokers.forEach((name, value) -> addUnlessTyped(values, BrokerProperties.BROKER, name, value));
        if (isDedicated) {
            ofControllers().forEach((name, value) -> addUnlessTyped(values, BrokerProperties.CONTROLLER, name, value));
        }

        BrokerProperties properties = new BrokerProperties();
        properties.values.putAll(values);
        properties.values.putAll(typed);
        return properties;
    }

    private void addUnlessTyped(Map<String, String> values, String role, String name, String value) {
        if (!typed.containsKey(name) && !typed.containsKey(role + name)) {
            values.put(isDedicated ? role + name : name, value);
        }
    }

    /** Fewer replicas give the same result only if the loss of one has the same effect on writes. */
    private void lowerFactor(Map<String, String> settings, String name, int brokers) {
        int factor = Integer.parseInt(settings.get(name));
        if (factor <= brokers) {
            return;
        }

        // The lab's clients don't use the other internal topics, which have their own min ISR.
        String minIsr = name.equals(TOPIC_FACTOR) || name.equals(OFFSETS_FACTOR)
                ? settings.getOrDefault(MIN_ISR, "0").strip()
                : "0";
        int needed = minIsr.matches("\\d{1,4}") ? Integer.parseInt(minIsr) : 0;
        Cli.require(
                needed < brokers || needed >= factor,
                "With " + name + "=" + factor + " and " + MIN_ISR + "=" + minIsr
                        + ", writes survive the loss of a broker,"
                        + " but they wouldn't with the lab's " + brokers + " replicas. To keep that margin, add"
                        + " --broker-property " + MIN_ISR + "=" + Math.max(1, brokers - 1) + ".");
        lowered.add(name + "=" + factor);
        settings.put(name, String.valueOf(brokers));
    }

    /** Returns every setting that the user has chosen for any node. */
    public Map<String, String> chosen() {
        Map<String, String> settings = new TreeMap<>(controller.applied());
        settings.putAll(broker.applied());
        typed.forEach((name, value) -> settings.put(name.substring(name.indexOf(':') + 1), value));
        return settings;
    }
}
