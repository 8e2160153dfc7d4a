///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.springframework.boot:spring-boot-starter-kafka:4.1.3
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlogging.level.root=warn

package relays;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** Relays with a listener and a template. With the argument "safe", it waits for each write. */
@SpringBootApplication
public class SpringRelay {
    private final KafkaTemplate<String, String> template;
    private final boolean isSafe;

    SpringRelay(KafkaTemplate<String, String> template, ApplicationArguments arguments) {
        this.template = template;
        isSafe = arguments.getNonOptionArgs().contains("safe");
    }

    public static void main(String... args) {
        SpringApplication.run(SpringRelay.class, args);
    }

    @KafkaListener(topics = "orders", groupId = "relay")
    void relay(ConsumerRecord<String, String> order) {
        var write = template.send("invoices", order.key(), order.value().split("\"")[3]);
        if (isSafe) {
            write.join();
        }
    }
}
