//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.kafka;

import picocli.CommandLine;

/** Gives each value of the producer's acks setting one spelling. In Kafka, -1 means the same as "all". */
public final class Acks implements CommandLine.ITypeConverter<String> {
    public static String nameOf(String value) {
        return value.strip().equals("-1") ? "all" : value.strip();
    }

    @Override
    public String convert(String value) {
        return nameOf(value);
    }
}
