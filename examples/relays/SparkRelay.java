///usr/bin/env jbang "$0" "$@" ; exit $?
// Spark 3.5 needs JDK 17, which JBang downloads if it is missing.
//JAVA 17
//DEPS org.apache.spark:spark-sql_2.12:3.5.10
//DEPS org.apache.spark:spark-sql-kafka-0-10_2.12:3.5.10
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
//RUNTIME_OPTIONS --add-opens=java.base/sun.nio.ch=ALL-UNNAMED --add-opens=java.base/java.nio=ALL-UNNAMED

import org.apache.spark.sql.SparkSession;

/** Relays with Spark Structured Streaming. The argument is the directory for its checkpoints. */
class SparkRelay {
    public static void main(String... args) throws Exception {
        String bootstrap = System.getenv("KAFKA_BOOTSTRAP");
        SparkSession spark = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .getOrCreate();
        spark.sparkContext().setLogLevel("WARN");

        spark.readStream()
                .format("kafka")
                .option("kafka.bootstrap.servers", bootstrap)
                .option("subscribe", "orders")
                .load()
                .selectExpr("key", "get_json_object(CAST(value AS STRING), '$.id') AS value")
                .writeStream()
                .format("kafka")
                .option("kafka.bootstrap.servers", bootstrap)
                .option("topic", "invoices")
                .option("checkpointLocation", args[0])
                .start()
                .awaitTermination();
    }
}
