package scripts.lib.experiments.drill;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A library that names itself in its first request. The same setting can mean something else in another one. */
public enum ClientLibrary {
    JAVA("apache-kafka-java"),
    LIBRDKAFKA("librdkafka|confluent-kafka-\\w+|node-rdkafka"),
    PLATFORMATIC("platformatic-kafka"),
    OTHER(".*");

    private final Pattern names;

    ClientLibrary(String names) {
        this.names = Pattern.compile("(" + names + ")( .*)?", Pattern.DOTALL);
    }

    /** @param software the name and the version */
    public static ClientLibrary of(String software) {
        return Stream.of(values())
                .filter(library -> library.names.matcher(software).matches())
                .findFirst()
                .orElseThrow();
    }
}
