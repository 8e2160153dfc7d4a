package scripts.crashtest.calls;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import scripts.lib.faults.wire.WireFaults;

/**
 * Lets a fault see the application's calls, on the proxy's thread and before they take effect. This class is thread-
 * safe.
 */
public final class Calls implements Interceptor {
    public final WireFaults wireFaults;

    private final Map<String, Server> servers = new ConcurrentHashMap<>();
    private final List<Interceptor> interceptors = new CopyOnWriteArrayList<>();

    public Calls(WireFaults wireFaults) {
        this.wireFaults = wireFaults;
    }

    public void add(Server server) {
        servers.put(server.name(), server);
    }

    public Server server(String name) {
        return servers.get(name);
    }

    /** The result is empty until the proxies have been started. */
    public Optional<Server> findServer(String name) {
        return Optional.ofNullable(servers.get(name));
    }

    public Hook intercept(Interceptor interceptor) {
        return Hook.add(interceptors, interceptor);
    }

    /** Asks the interceptors in the order in which they were added. The first one that doesn't forward decides. */
    @Override
    public Treatment treat(Call call) {
        for (Interceptor interceptor : interceptors) {
            Treatment treatment = interceptor.treat(call);
            if (treatment != Treatment.Plain.FORWARD) {
                return treatment;
            }
        }
        return Treatment.Plain.FORWARD;
    }

    @Override
    public void onJoined(Object connection, String label) {
        interceptors.forEach(interceptor -> interceptor.onJoined(connection, label));
    }

    @Override
    public void onAbandoned(Object connection) {
        interceptors.forEach(interceptor -> interceptor.onAbandoned(connection));
    }

    @Override
    public void onResponse(Object connection, String bytes) {
        interceptors.forEach(interceptor -> interceptor.onResponse(connection, bytes));
    }
}
