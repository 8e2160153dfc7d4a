///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.springframework.kafka:spring-kafka:${version:4.0.5}
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES SpringClients.java
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.transaction.KafkaTransactionManager;

/** A transactional batch listener. In spring-kafka 4.0.5, it skips a batch after a rollback (issue 4439). */
@EnableKafka
class SpringRollback {
    private final KafkaTemplate<String, String> template;

    SpringRollback() {
        var producers = SpringClients.producers();
        producers.setTransactionIdPrefix("invoicer-" + UUID.randomUUID() + "-");
        template = new KafkaTemplate<>(producers);
    }

    public static void main(String... args) {
        new AnnotationConfigApplicationContext(SpringRollback.class).registerShutdownHook();
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(SpringClients.consumers());
        factory.setBatchListener(true);
        var transactions = new KafkaTransactionManager<>(template.getProducerFactory());
        factory.getContainerProperties().setKafkaAwareTransactionManager(transactions);
        return factory;
    }

    @KafkaListener(topics = "orders")
    void invoice(ConsumerRecords<String, String> orders) {
        orders.forEach(order -> template.send("invoices", order.key(), order.value()));
    }
}
