/* Writes a record every 20 ms, and says so when it is stored: librdkafka TOPIC [SETTING=VALUE...].
 * cc -o librdkafka librdkafka.c -lrdkafka */
#include <librdkafka/rdkafka.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static volatile sig_atomic_t is_ending;

static void end(int signal) { is_ending = signal; }

static void on_delivery(rd_kafka_t *producer, const rd_kafka_message_t *message, void *opaque) {
    (void)producer, (void)opaque;
    int length = (int)message->key_len;
    if (message->err)
        printf("failed %.*s: %s\n", length, (char *)message->key, rd_kafka_err2str(message->err));
    else
        printf("stored %.*s\n", length, (char *)message->key);
}

static void set(rd_kafka_conf_t *settings, const char *name, const char *value) {
    char error[512];
    if (rd_kafka_conf_set(settings, name, value, error, sizeof error) == RD_KAFKA_CONF_OK) return;
    fprintf(stderr, "%s\n", error);
    exit(2);
}

int main(int count, char **args) {
    char error[512];
    signal(SIGTERM, end);
    setvbuf(stdout, NULL, _IOLBF, 0);
    rd_kafka_conf_t *settings = rd_kafka_conf_new();
    set(settings, "bootstrap.servers", getenv("KAFKA_BOOTSTRAP"));
    for (int i = 2; i < count; i++) {
        char *name = strtok(args[i], "=");
        set(settings, name, strtok(NULL, ""));
    }
    rd_kafka_conf_set_dr_msg_cb(settings, on_delivery);
    rd_kafka_t *producer = rd_kafka_new(RD_KAFKA_PRODUCER, settings, error, sizeof error);
    if (!producer) {
        fprintf(stderr, "%s\n", error);
        return 1;
    }
    for (int n = 1; !is_ending; n++) {
        char key[16], value[32];
        int key_length = snprintf(key, sizeof key, "%d", n);
        int value_length = snprintf(value, sizeof value, "record %d", n);
        rd_kafka_resp_err_t failure = rd_kafka_producev(
            producer, RD_KAFKA_V_TOPIC(args[1]), RD_KAFKA_V_KEY(key, key_length),
            RD_KAFKA_V_VALUE(value, value_length), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END);
        if (failure) printf("failed %s: %s\n", key, rd_kafka_err2str(failure));
        rd_kafka_poll(producer, 0);
        usleep(20000);
    }
    rd_kafka_flush(producer, 8000);
    rd_kafka_destroy(producer);
    return 0;
}
