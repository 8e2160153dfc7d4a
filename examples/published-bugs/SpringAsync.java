///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.springframework.kafka:spring-kafka:${version:4.1.0}
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES SpringClients.java
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.KafkaTemplate;

/**
 * An asynchronous listener. In spring-kafka 4.1.0, it loses a record if two records of one partition fail together
 * (issue 4504).
 */
@EnableKafka
class SpringAsync {
    private final KafkaTemplate<String, String> template = new KafkaTemplate<>(SpringClients.producers());

    public static void main(String... args) {
        new AnnotationConfigApplicationContext(SpringAsync.class).registerShutdownHook();
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(SpringClients.consumers());
        return factory;
    }

    @KafkaListener(topics = "orders")
    CompletableFuture<Void> invoice(ConsumerRecord<String, String> order) {
        return CompletableFuture.allOf(template.send("invoices", order.key(), order.value()));
    }
}
