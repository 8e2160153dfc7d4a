///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS io.micronaut:micronaut-core-bom:4.10.15@pom
//DEPS io.micronaut.kafka:micronaut-kafka:5.9.0
//DEPS io.micronaut:micronaut-inject-java:4.10.15
//DEPS io.micronaut:micronaut-jackson-databind:4.10.15
//DEPS io.micronaut:micronaut-messaging:4.10.15
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn
// Newer compilers run Micronaut's annotation processor only with this option.
//JAVAC_OPTIONS -proc:full

package relays;

import io.micronaut.configuration.kafka.annotation.ErrorStrategy;
import io.micronaut.configuration.kafka.annotation.ErrorStrategyValue;
import io.micronaut.configuration.kafka.annotation.KafkaClient;
import io.micronaut.configuration.kafka.annotation.KafkaKey;
import io.micronaut.configuration.kafka.annotation.KafkaListener;
import io.micronaut.configuration.kafka.annotation.OffsetReset;
import io.micronaut.configuration.kafka.annotation.OffsetStrategy;
import io.micronaut.configuration.kafka.annotation.Topic;
import io.micronaut.context.annotation.Requires;
import io.micronaut.core.annotation.Nullable;
import io.micronaut.messaging.annotation.SendTo;
import io.micronaut.runtime.Micronaut;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Relays with a Micronaut listener. The argument --safe=true selects the second listener. */
public class MicronautRelay {
    public static void main(String... args) {
        Micronaut.run(MicronautRelay.class, args);
    }

    @Requires(missingProperty = "safe")
    @KafkaListener(groupId = "relay")
    static class Listener {
        @Topic("orders")
        @SendTo("invoices")
        String relay(String order) {
            return order.split("\"")[3];
        }
    }

    /** A method that returns the metadata waits for its write. */
    @KafkaClient
    interface Invoices {
        @Topic("invoices")
        RecordMetadata send(@KafkaKey @Nullable String key, String invoice);
    }

    @Requires(property = "safe")
    @KafkaListener(
            groupId = "relay",
            offsetReset = OffsetReset.EARLIEST,
            offsetStrategy = OffsetStrategy.SYNC_PER_RECORD,
            errorStrategy = @ErrorStrategy(value = ErrorStrategyValue.RETRY_ON_ERROR, retryCount = 3))
    static class SafeListener {
        private final Invoices invoices;

        SafeListener(Invoices invoices) {
            this.invoices = invoices;
        }

        @Topic("orders")
        void relay(@KafkaKey @Nullable String key, String order) {
            invoices.send(key, order.split("\"")[3]);
        }
    }
}
