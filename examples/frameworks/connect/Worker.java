///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:connect-runtime:4.3.1
//DEPS org.apache.kafka:connect-file:4.3.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import org.apache.kafka.connect.cli.ConnectStandalone;

/** Runs Kafka Connect like bin/connect-standalone.sh, without a Kafka installation. */
final class Worker {
    private Worker() {}

    public static void main(String... args) {
        ConnectStandalone.main(args);
    }
}
