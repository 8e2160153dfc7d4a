///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.springframework.boot:spring-boot-starter-kafka:4.2.1
//DEPS org.springframework.boot:spring-boot-starter-jdbc:4.2.1
//DEPS org.postgresql:postgresql:42.7.15
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlogging.level.root=warn

package shop;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.backoff.FixedBackOff;

/**
 * Stores each order in PostgreSQL, and publishes an invoice for it through a transactional outbox. With --dual-write,
 * it writes to Kafka after the database transaction instead, so a crash between the two loses the invoice.
 */
@SpringBootApplication
@EnableScheduling
public class SpringBootOutbox {
    private static final long RETRY_INTERVAL_MS = 500;

    private final JdbcTemplate database;
    private final TransactionTemplate transactions;
    private final KafkaTemplate<String, String> kafka;
    private final boolean isDualWrite;

    SpringBootOutbox(
            JdbcTemplate database,
            TransactionTemplate transactions,
            KafkaTemplate<String, String> kafka,
            ApplicationArguments arguments) {
        this.database = database;
        this.transactions = transactions;
        this.kafka = kafka;
        isDualWrite = arguments.containsOption("dual-write");

        database.execute("CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY)");
        database.execute("CREATE TABLE IF NOT EXISTS outbox (id text PRIMARY KEY, body text)");
    }

    public static void main(String... args) {
        SpringApplication application = new SpringApplication(SpringBootOutbox.class);
        application.setDefaultProperties(Map.of(
                "spring.datasource.username", "${PGUSER:postgres}",
                "spring.datasource.password", "${PGPASSWORD:}",
                "spring.kafka.consumer.auto-offset-reset", "earliest"));
        application.run(args);
    }

    /** The default handler skips a record after ten quick attempts, which an outage of the database would outlast. */
    @Bean
    DefaultErrorHandler retryUntilStored() {
        return new DefaultErrorHandler(new FixedBackOff(RETRY_INTERVAL_MS, FixedBackOff.UNLIMITED_ATTEMPTS));
    }

    @KafkaListener(topics = "orders", groupId = "shop")
    void accept(ConsumerRecord<String, String> order) {
        if (order.key() == null || order.value() == null || order.value().isEmpty()) {
            System.out.println("Skipped the incomplete order at offset " + order.offset());
            return;
        }

        boolean isNew = Boolean.TRUE.equals(transactions.execute(status -> store(order)));
        if (isNew && isDualWrite) {
            kafka.send("invoices", order.key(), order.value()).join();
        }
    }

    /** Returns false for an order that Kafka has delivered before. */
    private boolean store(ConsumerRecord<String, String> order) {
        boolean isNew = database.update("INSERT INTO orders VALUES (?) ON CONFLICT DO NOTHING", order.key()) > 0;
        if (isNew && !isDualWrite) {
            database.update("INSERT INTO outbox VALUES (?, ?)", order.key(), order.value());
        }
        return isNew;
    }

    /** A row is deleted only after Kafka has acknowledged it, so a crash can repeat an invoice, but can't lose one. */
    @Scheduled(fixedDelay = 100)
    void publish() {
        transactions.executeWithoutResult(status -> {
            List<Map<String, Object>> rows =
                    database.queryForList("SELECT id, body FROM outbox LIMIT 1000 FOR UPDATE SKIP LOCKED");
            rows.stream()
                    .map(row -> kafka.send("invoices", (String) row.get("id"), (String) row.get("body")))
                    .toList()
                    .forEach(CompletableFuture::join);
            if (!rows.isEmpty()) {
                String[] ids = rows.stream().map(row -> (String) row.get("id")).toArray(String[]::new);
                database.update("DELETE FROM outbox WHERE id = ANY (?)", (Object) ids);
            }
        });
    }
}
