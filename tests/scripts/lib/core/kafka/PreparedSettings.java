package scripts.lib.core.kafka;

import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.clients.admin.DescribeFeaturesResult;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.SupportedVersionRange;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.protocol.Errors;

/** Serves prepared settings and features through the admin API. A request for anything else times out. */
final class PreparedSettings {
    private final Map<ConfigResource, KafkaFuture<Config>> settings = new HashMap<>();
    private KafkaFuture<FeatureMetadata> features = failure(Errors.REQUEST_TIMED_OUT);

    void topic(String name, ConfigEntry... entries) {
        put(ConfigResource.Type.TOPIC, name, entries);
    }

    void broker(int id, ConfigEntry... entries) {
        put(ConfigResource.Type.BROKER, String.valueOf(id), entries);
    }

    void failTopic(String name, Errors error) {
        settings.put(new ConfigResource(ConfigResource.Type.TOPIC, name), failure(error));
    }

    void features(Map<String, SupportedVersionRange> supported) throws ReflectiveOperationException {
        var constructor = FeatureMetadata.class.getDeclaredConstructor(Map.class, Optional.class, Map.class);
        constructor.setAccessible(true);
        features = KafkaFuture.completedFuture(constructor.newInstance(Map.of(), Optional.empty(), supported));
    }

    Admin admin() {
        return (Admin) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Admin.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "describeConfigs" -> describe((Collection<?>) arguments[0]);
                    case "describeFeatures" -> new DescribeFeaturesResult(features) {};
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private void put(ConfigResource.Type type, String name, ConfigEntry... entries) {
        settings.put(new ConfigResource(type, name), KafkaFuture.completedFuture(new Config(List.of(entries))));
    }

    private DescribeConfigsResult describe(Collection<?> resources) {
        Map<ConfigResource, KafkaFuture<Config>> responses = new HashMap<>();
        for (Object resource : resources) {
            responses.put(
                    (ConfigResource) resource, settings.getOrDefault(resource, failure(Errors.REQUEST_TIMED_OUT)));
        }
        return new DescribeConfigsResult(responses) {};
    }

    private static <T> KafkaFuture<T> failure(Errors error) {
        KafkaFutureImpl<T> future = new KafkaFutureImpl<>();
        future.completeExceptionally(error.exception());
        return future;
    }
}
