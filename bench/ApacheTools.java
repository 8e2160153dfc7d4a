///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-tools:4.4.0
//DESCRIPTION Prints the class path of Apache Kafka's own command line tools

package bench;

/**
 * Prints the class path. It is apart from Bench.java because Apache's tools bring much that no benchmark of ours needs.
 */
class ApacheTools {
    public static void main(String... args) {
        System.out.println(System.getProperty("java.class.path"));
    }
}
