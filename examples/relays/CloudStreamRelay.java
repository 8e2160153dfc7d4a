///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.springframework.boot:spring-boot-dependencies:4.0.10@pom
//DEPS org.springframework.cloud:spring-cloud-stream-binder-kafka:5.0.5
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlogging.level.root=warn
//RUNTIME_OPTIONS -Dspring.cloud.stream.bindings.relay-in-0.destination=orders
//RUNTIME_OPTIONS -Dspring.cloud.stream.bindings.relay-in-0.group=relay
//RUNTIME_OPTIONS -Dspring.cloud.stream.bindings.relay-out-0.destination=invoices

package relays;

import java.util.function.Function;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Relays with a function of Spring Cloud Stream. */
@SpringBootApplication
public class CloudStreamRelay {
    public static void main(String... args) {
        SpringApplication.run(CloudStreamRelay.class, args);
    }

    @Bean
    Function<String, String> relay() {
        return order -> order.split("\"")[3];
    }
}
