package scripts.crashtest.calls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicReference;
import scripts.lib.cluster.network.ProxyAccess;

/** A proxy that gives the next call with a certain label one error. */
final class FailingProxy implements AutoCloseable {
    private final Dependency dependency;
    private final AtomicReference<String> target = new AtomicReference<>();

    /** Is true if the proxy had no error for the call, and forwarded it. */
    volatile boolean hasForwarded;

    FailingProxy(InetSocketAddress server) {
        dependency = new Dependency("server", ProxyAccess.LOOPBACK, server, this::treat);
    }

    private Treatment treat(Call call) {
        String label = target.get();
        if (label == null || !call.label().orElse("").startsWith(label) || !target.compareAndSet(label, null)) {
            return Treatment.Plain.FORWARD;
        }
        return new Treatment.Fail(() -> {
            hasForwarded = true;
            return Treatment.Plain.FORWARD;
        });
    }

    void failNext(String label) {
        target.set(label);
    }

    int port() throws IOException {
        return dependency.proxyPort(1);
    }

    @Override
    public void close() {
        dependency.close();
    }
}
