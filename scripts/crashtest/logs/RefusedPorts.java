package scripts.crashtest.logs;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * The local ports on which a log says that no server answered. A refused connection on the loopback interface ends too
 * soon to appear among the sockets of a process.
 */
public record RefusedPorts(List<Integer> ofKafka, List<Integer> others) {
    private static final int MAX_PORT = 65_535;
    private static final Pattern REFUSAL = Pattern.compile("(?i)refused|could not be established|Errno 111");
    private static final Pattern KAFKA =
            Pattern.compile("rdkafka|NetworkClient|Connection to node|(Bootstrap|seed) broker|BrokerConnection"
                    + "|(?i:kafkajs|aiokafka)|\\[Connection] |kafka: |:[1-3]?909[2-4]\\b");
    private static final Pattern LOCAL_ADDRESS =
            Pattern.compile("(?:localhost|127\\.0\\.0\\.1|::1)(?:]?:|[\"')]{0,2},? \\(?port[ =]|', )(\\d{2,5})\\b");

    /** @param isClosed recognizes a port on which no server listens by now */
    public static RefusedPorts in(List<LogError> errors, IntPredicate isClosed) {
        Set<Integer> ofKafka = new LinkedHashSet<>();
        Set<Integer> others = new LinkedHashSet<>();
        errors.stream()
                .map(LogError::context)
                .filter(REFUSAL.asPredicate())
                .forEach(text -> LOCAL_ADDRESS
                        .matcher(text)
                        .results()
                        .map(address -> Integer.valueOf(address.group(1)))
                        .filter(port -> port <= MAX_PORT && isClosed.test(port))
                        .forEach((KAFKA.matcher(text).find() ? ofKafka : others)::add));
        others.removeAll(ofKafka);
        return new RefusedPorts(List.copyOf(ofKafka), List.copyOf(others));
    }
}
