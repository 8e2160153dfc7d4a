///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.camel:camel-main:4.22.3
//DEPS org.apache.camel:camel-kafka:4.22.3
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.util.List;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.kafka.KafkaConstants;
import org.apache.camel.component.kafka.consumer.KafkaManualCommit;
import org.apache.camel.main.Main;

/** Relays with a Camel route. With the argument "safe", it commits each record after its write, and retries errors. */
class CamelRelay extends RouteBuilder {
    private static final String SAFE_OPTIONS =
            "&autoCommitEnable=false&allowManualCommit=true&breakOnFirstError=true&autoOffsetReset=earliest"
                    + "&kafkaManualCommitFactory=#class:org.apache.camel.component.kafka.consumer"
                    + ".DefaultKafkaManualCommitFactory";

    private final boolean isSafe;

    private CamelRelay(boolean isSafe) {
        this.isSafe = isSafe;
    }

    public static void main(String... args) throws Exception {
        Main main = new Main();
        main.configure().addRoutesBuilder(new CamelRelay(List.of(args).contains("safe")));
        main.run();
    }

    @Override
    public void configure() {
        String brokers = "?brokers=" + System.getenv("KAFKA_BOOTSTRAP");
        var route = from("kafka:orders" + brokers + "&groupId=relay" + (isSafe ? SAFE_OPTIONS : ""))
                .setBody(exchange -> exchange.getIn().getBody(String.class).split("\"")[3])
                .to("kafka:invoices" + brokers);
        if (isSafe) {
            route.process(exchange -> exchange.getIn()
                    .getHeader(KafkaConstants.MANUAL_COMMIT, KafkaManualCommit.class)
                    .commit());
        }
    }
}
