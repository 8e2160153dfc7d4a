/*
 * Produces records as fast as librdkafka can, as a baseline for `perf`. kcat and most non-Java clients use librdkafka.
 *
 *   cc -O2 bench/librdkafka.c -lrdkafka
 *   ./a.out TOPIC RECORDS BYTES PROPERTY=VALUE...
 */

#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { ARG_TOPIC = 1, ARG_RECORDS, ARG_BYTES, ARG_FIRST_PROPERTY };

enum { ERROR_BUFFER_BYTES = 512, QUEUE_FULL_BACKOFF_MS = 10, FLUSH_TIMEOUT_MS = 60 * 1000 };

static long acknowledged;
static long failed;

static void on_delivery(rd_kafka_t *producer, const rd_kafka_message_t *record, void *opaque) {
    (void) producer;
    (void) opaque;
    if (record->err) {
        failed++;
    } else {
        acknowledged++;
    }
}

static double monotonic_seconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec + now.tv_nsec / 1e9;
}

static void die(const char *message) {
    fprintf(stderr, "%s\n", message);
    exit(1);
}

static rd_kafka_t *create_producer(int property_count, char **properties) {
    char error[ERROR_BUFFER_BYTES];
    rd_kafka_conf_t *config = rd_kafka_conf_new();
    for (int i = 0; i < property_count; i++) {
        char *name = properties[i];
        char *separator = strchr(name, '=');
        if (!separator) {
            die("a property is NAME=VALUE");
        }
        *separator = '\0';
        if (rd_kafka_conf_set(config, name, separator + 1, error, sizeof error) != RD_KAFKA_CONF_OK) {
            die(error);
        }
    }
    rd_kafka_conf_set_dr_msg_cb(config, on_delivery);

    rd_kafka_t *producer = rd_kafka_new(RD_KAFKA_PRODUCER, config, error, sizeof error);
    if (!producer) {
        die(error);
    }
    return producer;
}

int main(int argc, char **argv) {
    if (argc <= ARG_FIRST_PROPERTY) {
        die("usage: a.out TOPIC RECORDS BYTES PROPERTY=VALUE...");
    }
    const char *topic = argv[ARG_TOPIC];
    long records = atol(argv[ARG_RECORDS]);
    size_t value_bytes = (size_t) atol(argv[ARG_BYTES]);
    rd_kafka_t *producer = create_producer(argc - ARG_FIRST_PROPERTY, argv + ARG_FIRST_PROPERTY);

    char *value = malloc(value_bytes);
    for (size_t i = 0; i < value_bytes; i++) {
        value[i] = (char) ('A' + rand() % 26);
    }

    double start_seconds = monotonic_seconds();
    for (long sent = 0; sent < records;) {
        rd_kafka_resp_err_t error = rd_kafka_producev(
            producer, RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_VALUE(value, value_bytes),
            RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END);
        if (!error) {
            sent++;
        } else if (error != RD_KAFKA_RESP_ERR__QUEUE_FULL) {
            die(rd_kafka_err2str(error));
        }
        rd_kafka_poll(producer, error ? QUEUE_FULL_BACKOFF_MS : 0);
    }
    rd_kafka_flush(producer, FLUSH_TIMEOUT_MS);
    double elapsed_seconds = monotonic_seconds() - start_seconds;

    if (failed || acknowledged < records) {
        die("not every record was acknowledged");
    }
    printf("%ld records sent, %f records/sec\n", records, records / elapsed_seconds);

    free(value);
    rd_kafka_destroy(producer);
    return 0;
}
