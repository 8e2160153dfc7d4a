///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.springframework.boot:spring-boot-starter-kafka:4.2.1
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlogging.level.root=warn

package frameworks;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** Writes an invoice for each order, with Spring Boot's default settings. */
@SpringBootApplication
public class SpringBootInvoicer {
    private final KafkaTemplate<String, String> template;

    SpringBootInvoicer(KafkaTemplate<String, String> template) {
        this.template = template;
    }

    public static void main(String... args) {
        SpringApplication.run(SpringBootInvoicer.class, args);
    }

    /** Spring commits after the listener returns, so the listener must wait for its write. */
    @KafkaListener(topics = "orders", groupId = "invoicer")
    void invoice(ConsumerRecord<String, String> order) {
        template.send("invoices", order.key(), order.value()).join();
    }
}
