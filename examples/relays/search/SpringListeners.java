///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.springframework.boot:spring-boot-starter-kafka:4.2.1
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlogging.level.root=warn
//RUNTIME_OPTIONS -Dspring.kafka.consumer.group-id=relay -Dspring.kafka.consumer.auto-offset-reset=earliest

package search;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;

/** Three relays that commit after their writes. --spring.profiles.active selects batch, async or retry-topics. */
@SpringBootApplication
public class SpringListeners {
    public static void main(String... args) {
        SpringApplication.run(SpringListeners.class, args);
    }

    @Component
    @Profile("batch")
    record Batch(KafkaTemplate<String, String> template) {
        @KafkaListener(topics = "orders", batch = "true")
        void relay(List<ConsumerRecord<String, String>> orders) {
            orders.stream()
                    .map(order -> template.send("invoices", order.key(), order.value()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    @Component
    @Profile("async")
    record Async(KafkaTemplate<String, String> template) {
        @KafkaListener(topics = "orders")
        CompletableFuture<Void> relay(ConsumerRecord<String, String> order) {
            return template.send("invoices", order.key(), order.value()).thenAccept(result -> {});
        }
    }

    @Component
    @Profile("retry-topics")
    record Retrying(KafkaTemplate<String, String> template) {
        @RetryableTopic
        @KafkaListener(topics = "orders")
        void relay(ConsumerRecord<String, String> order) {
            template.send("invoices", order.key(), order.value()).join();
        }
    }
}
