///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.springframework.kafka:spring-kafka:${version:4.2.1}
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES SpringClients.java
//RUNTIME_OPTIONS -Dorg.slf4j.simpleLogger.defaultLogLevel=off

import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.KafkaTemplate;

/**
 * Shows without crash-test that an asynchronous listener gets no further records of a partition after a successful
 * retry. It needs a cluster that creates topics automatically. The exit code is 1 if the second record never arrives.
 */
@EnableKafka
class SpringAsyncStall {
    private static final int PATIENCE_SECONDS = 30;
    private static final BlockingQueue<String> PROCESSED = new LinkedBlockingQueue<>();

    private final AtomicBoolean hasFailed = new AtomicBoolean();

    public static void main(String... args) throws InterruptedException {
        String topic = "stall-" + UUID.randomUUID();
        System.setProperty("topic", topic);
        var template = new KafkaTemplate<>(SpringClients.producers());
        new AnnotationConfigApplicationContext(SpringAsyncStall.class).registerShutdownHook();

        for (String value : new String[] {"The first record", "The second record"}) {
            template.send(topic, "same key", value).join();
            if (PROCESSED.poll(PATIENCE_SECONDS, TimeUnit.SECONDS) == null) {
                System.out.println(value + " never reached the listener.");
                System.exit(1);
            }
            System.out.println(value + " was processed.");
        }
        System.exit(0);
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(SpringClients.consumers());
        return factory;
    }

    /** Only the very first call fails. */
    @KafkaListener(topics = "${topic}", groupId = "${topic}")
    CompletableFuture<Void> listen(String value) {
        if (!hasFailed.getAndSet(true)) {
            System.out.println(value + " failed once.");
            return CompletableFuture.failedFuture(new IllegalStateException("a temporary failure"));
        }

        PROCESSED.add(value);
        return CompletableFuture.completedFuture(null);
    }
}
