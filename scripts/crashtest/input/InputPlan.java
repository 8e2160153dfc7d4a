package scripts.crashtest.input;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import scripts.crashtest.input.schema.SchemaFile;

/**
 * Everything that an application gets as input.
 *
 * @param records the records of the first topic, or the requests
 * @param topics is empty if the input is sent as HTTP requests
 */
public record InputPlan(InputRecords records, List<Topic> topics, Optional<HttpInput> http, List<Preload> preloads) {
    /** @param records returns the topic's record for each index, and all topics' records for an index share their ID */
    public record Topic(String name, IntFunction<AppRecord> records, int templates, Optional<SchemaFile> schema) {}

    /** Records that are written before the application starts, and aren't checked. */
    public record Preload(String name, List<AppRecord> records, Optional<SchemaFile> schema) {}

    public List<String> topicNames() {
        return topics.stream().map(Topic::name).toList();
    }

    /** Returns the number of templates or listed records of each input. */
    public List<Integer> templates() {
        return isHttp()
                ? List.of(records.templates())
                : topics.stream().map(Topic::templates).toList();
    }

    /** Returns the input topics, followed by these output topics and the preloaded ones. */
    public List<String> topicsWith(List<String> outputs) {
        List<String> names = new ArrayList<>(topicNames());
        names.addAll(outputs);
        preloads.forEach(preload -> names.add(preload.name));
        return names;
    }

    public boolean isHttp() {
        return http.isPresent();
    }

    public boolean hasSchema() {
        return topics.stream().anyMatch(topic -> topic.schema.isPresent())
                || preloads.stream().anyMatch(preload -> preload.schema.isPresent());
    }
}
