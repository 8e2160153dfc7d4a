///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.springframework.kafka:spring-kafka:${version:4.1.0}
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES SpringClients.java
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.CommonDelegatingErrorHandler;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/**
 * A batch listener that retries until it succeeds. In spring-kafka 4.1.0, it loses records if the group rebalances
 * during the retries (issue 4545).
 */
@EnableKafka
class SpringRetry {
    private static final long RETRY_INTERVAL_MS = 500;

    private final KafkaTemplate<String, String> template = new KafkaTemplate<>(SpringClients.producers());

    public static void main(String... args) {
        new AnnotationConfigApplicationContext(SpringRetry.class).registerShutdownHook();
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(SpringClients.consumers());
        factory.setBatchListener(true);
        var retries = new DefaultErrorHandler(new FixedBackOff(RETRY_INTERVAL_MS, FixedBackOff.UNLIMITED_ATTEMPTS));
        factory.setCommonErrorHandler(new CommonDelegatingErrorHandler(retries));
        return factory;
    }

    @KafkaListener(topics = "orders")
    void invoice(List<ConsumerRecord<String, String>> orders) {
        var writes = orders.stream().map(order -> template.send("invoices", order.key(), order.value()));
        CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new)).join();
    }
}
