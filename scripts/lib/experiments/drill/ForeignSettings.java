package scripts.lib.experiments.drill;

import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import scripts.lib.core.cli.ClientFile;

/** Recognizes the settings of other clients and of frameworks, in which Kafka's names mean something else. */
final class ForeignSettings {
    /** @param settings matches a whole setting in the form NAME=VALUE */
    private record Owner(String name, Pattern settings) {
        Owner(String name, String settings) {
            this(name, Pattern.compile("(?s)(" + settings + ").*"));
        }
    }

    private static final List<Owner> OWNERS = List.of(
            new Owner("Spring", "spring\\."),
            new Owner("Quarkus", "(%[\\w,-]+\\.)?(quarkus|mp\\.messaging)\\."),
            new Owner(
                    "librdkafka",
                    "(message\\.(timeout.ms|send.max.retries|max.bytes|copy.max.bytes)|receive.message.max.bytes"
                        + "|socket\\.(timeout.ms|keepalive.enable|nagle.disable|max.fails|blocking.max.ms"
                        + "|(send|receive).buffer.bytes)|request.required.acks|compression.(codec|level)"
                        + "|batch.num.messages|max.in.flight|partitioner|sticky.partitioning.linger.ms"
                        + "|enable\\.(gapless.guarantee|auto.offset.store|partition.eof|ssl.certificate.verification)"
                        + "|fetch\\.(wait.max.ms|error.backoff.ms|message.max.bytes|queue.backoff.ms)"
                        + "|metadata.broker.list|coordinator.query.interval.ms|statistics.interval.ms"
                        + "|auto.commit.enable|delivery.report.only.error|log_level|log.connection.close"
                        + "|sasl\\.(username|password|mechanisms|kerberos.(principal|keytab))"
                        + "|ssl\\.(ca|certificate|key)\\.(location|pem))="
                        + "|(topic.metadata|queue.buffering|queued|broker.address|broker.version|api.version)\\."
                        + "|auto.offset.reset=(smallest|largest|beginning|end|error)"
                        + "|partition.assignment.strategy=(range|roundrobin|cooperative-sticky)"));

    private ForeignSettings() {}

    /**
     * Returns a clause that names the program for which a client's file was written, unless that is the Java client.
     */
    static Optional<String> find(Properties file) {
        for (Owner owner : OWNERS) {
            List<String> names = file.stringPropertyNames().stream()
                    .filter(name -> name.matches("[%\\w.,-]+")
                            && !ClientFile.uncheckedNames(file).contains(name))
                    .filter(name -> owner.settings
                            .matcher(name + "=" + file.getProperty(name))
                            .matches())
                    .sorted()
                    .toList();
            if (!names.isEmpty()) {
                return Optional.of("it has settings for " + owner.name + " (" + String.join(", ", names)
                        + "), and the lab's Java clients wouldn't behave like that program");
            }
        }
        return Optional.empty();
    }
}
