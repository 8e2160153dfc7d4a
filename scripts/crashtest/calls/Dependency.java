package scripts.crashtest.calls;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import scripts.lib.cluster.network.ProxyAccess;
import scripts.lib.cluster.network.Tap;
import scripts.lib.cluster.network.TcpProxy;

/**
 * A server that the application uses. Each instance reaches it through a proxy of its own, which applies the active
 * faults. This class is thread-safe.
 */
public final class Dependency implements Server, Closeable {
    private final String name;
    private final ProxyAccess access;
    private final InetSocketAddress server;
    private final Map<Integer, TcpProxy> proxiesByInstance = new ConcurrentHashMap<>();
    private final RecentCalls recentCalls = new RecentCalls();

    private final Interceptor interceptor;
    private final List<TrafficRule> rules = new CopyOnWriteArrayList<>();
    private volatile boolean isUsed;
    private volatile Optional<Long> lastCallAtNanos = Optional.empty();

    public Dependency(String name, ProxyAccess access, InetSocketAddress server, Interceptor interceptor) {
        this.name = name;
        this.access = access;
        this.server = server;
        this.interceptor = interceptor;
    }

    /** Opens the instance's proxy when it is first needed. */
    public synchronized int proxyPort(int instance) throws IOException {
        if (!proxiesByInstance.containsKey(instance)) {
            proxiesByInstance.put(instance, new TcpProxy(access, server, () -> onConnect(instance)));
            update();
        }
        return proxiesByInstance.get(instance).port();
    }

    public boolean hasProxyOn(int port) {
        return proxiesByInstance.values().stream().anyMatch(proxy -> proxy.port() == port);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String address() {
        return ServerAddress.of(server).toString();
    }

    @Override
    public boolean isUsed() {
        return isUsed;
    }

    @Override
    public boolean isBusy(Duration time) {
        return proxiesByInstance.values().stream().anyMatch(TcpProxy::hasConnections)
                && lastCallAtNanos
                        .filter(at -> System.nanoTime() - at < time.toNanos())
                        .isPresent();
    }

    @Override
    public boolean isDiscardingTraffic() {
        return proxiesByInstance.values().stream().anyMatch(TcpProxy::isDiscardingTraffic);
    }

    @Override
    public void resetConnections() {
        proxiesByInstance.values().forEach(TcpProxy::resetConnections);
    }

    @Override
    public boolean areAlike(Call first, Call second) {
        return recentCalls.areAlike(first, second);
    }

    @Override
    public Hook apply(TrafficRule rule) {
        rules.add(rule);
        update();
        return () -> {
            rules.remove(rule);
            update();
        };
    }

    private synchronized void update() {
        Duration delay = rules.stream()
                .map(TrafficRule::delay)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        boolean isCut = rules.stream().anyMatch(TrafficRule::discardsTraffic);
        proxiesByInstance.values().forEach(proxy -> proxy.set(isCut, delay));
    }

    private Optional<Tap> onConnect(int instance) {
        isUsed = true;
        return rules.stream().allMatch(TrafficRule::acceptsConnection)
                ? Optional.of(new DependencyConnection(new CallReader(instance, name), new ActiveRules(), interceptor))
                : Optional.empty();
    }

    private final class ActiveRules implements TrafficRule {
        @Override
        public boolean forwards(Call call) {
            lastCallAtNanos = Optional.of(System.nanoTime());
            boolean isBlocked = appliesAny(rule -> !rule.forwards(call));
            return !isBlocked;
        }

        @Override
        public boolean dropsResponse(Call call) {
            recentCalls.add(call);
            return appliesAny(rule -> rule.dropsResponse(call));
        }

        /** Every rule must see the call, because that starts its time. */
        private boolean appliesAny(Predicate<TrafficRule> effect) {
            return !rules.stream().filter(effect).toList().isEmpty();
        }
    }

    @Override
    public void close() {
        proxiesByInstance.values().forEach(TcpProxy::close);
    }
}
