///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:connect-mirror:4.3.1
//DEPS org.apache.kafka:connect-runtime:4.3.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.mirror.MirrorMaker;

/**
 * Runs a dedicated MirrorMaker 2. Both aliases name the same cluster, so it copies "orders" to "A.orders". It stores
 * its offsets every second instead of every 60, which only shortens a test.
 */
class MirrorRelay {
    public static void main(String... args) {
        Map<String, String> settings = new HashMap<>();
        settings.put("clusters", "A, B");
        settings.put("A.bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
        settings.put("B.bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
        settings.put("A->B.enabled", "true");
        settings.put("A->B.topics", "orders");
        settings.put("B.offset.flush.interval.ms", "1000");
        // Within one cluster, heartbeats would be mirrored again and again, each time into a new topic.
        settings.put("emit.heartbeats.enabled", "false");

        MirrorMaker mirror = new MirrorMaker(settings);
        mirror.start();
        mirror.awaitStop();
    }
}
