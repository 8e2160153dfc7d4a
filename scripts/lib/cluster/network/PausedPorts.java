package scripts.lib.cluster.network;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Tells the proxies of a run which ports belong to a paused node. This class is thread-safe. */
public final class PausedPorts {
    public interface Follower {
        /**
         * Returns false if connections should hang, but don't.
         *
         * @param hangs true if the node stands for a lost host
         */
        boolean onPause(int port, boolean hangs);

        void onResume(int port);
    }

    private final Map<Integer, Boolean> hangsByPort = new ConcurrentHashMap<>();
    private final List<Follower> followers = new CopyOnWriteArrayList<>();

    public void addFollower(Follower follower) {
        followers.add(follower);
    }

    /** Returns false if a proxy couldn't make its connections hang. */
    public boolean pause(List<Integer> ports, boolean hangs) {
        ports.forEach(port -> hangsByPort.put(port, hangs));
        boolean isImitated = true;
        for (Follower follower : followers) {
            for (int port : ports) {
                isImitated &= follower.onPause(port, hangs);
            }
        }
        return isImitated;
    }

    public void resume(List<Integer> ports) {
        ports.forEach(hangsByPort::remove);
        followers.forEach(follower -> ports.forEach(follower::onResume));
    }

    public boolean isPaused(int port) {
        return hangsByPort.containsKey(port);
    }

    public boolean hangs(int port) {
        return hangsByPort.getOrDefault(port, false);
    }
}
