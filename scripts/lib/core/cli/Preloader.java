//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.cli;

import java.lang.management.ManagementFactory;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.requests.*;

/**
 * Initializes the slowest parts of the Kafka client on another core while the main thread parses the options. It
 * opens no connection.
 */
public final class Preloader {
    /** The logger reads its level only once, so it must not start early if an argument might turn out to be -v. */
    private static final String POSSIBLY_VERBOSE = "(?s)-[a-zA-Z]*v.*|--v.*|@.*";

    private static volatile CompletableFuture<Void> kafkaClasses = CompletableFuture.completedFuture(null);

    private Preloader() {}

    public static void start(String... args) {
        if (mayEnableLogging(args)) {
            return;
        }

        System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "off");
        kafkaClasses = new CompletableFuture<>();
        Thread thread = new Thread(Preloader::preload, "preloader");
        thread.setDaemon(true);

        // If something fails here, it fails again in the main thread, which reports it.
        thread.setUncaughtExceptionHandler((failed, error) -> kafkaClasses.complete(null));
        thread.start();
    }

    static boolean mayEnableLogging(String... args) {
        for (String argument : args) {
            if (argument.matches(POSSIBLY_VERBOSE)) {
                return true;
            }
        }
        return false;
    }

    /** Call this before using Kafka, because two threads that initialize the same classes can deadlock. */
    static void awaitKafkaClasses() {
        kafkaClasses.join();
    }

    private static void preload() {
        ApiVersionsRequest request = new ApiVersionsRequest.Builder().build((short) 0);
        request.serializeWithHeader(new RequestHeader(request.apiKey(), request.version(), "", 1));
        new MetadataRequest.Builder(List.of(), true).build((short) 1).getErrorResponse(new IllegalStateException());
        new AdminClientConfig(Map.of("bootstrap.servers", "localhost:0"));
        kafkaClasses.complete(null);

        // Every Kafka client registers itself with this server.
        ManagementFactory.getPlatformMBeanServer();
    }
}
