package scripts.crashtest.app.live;

import java.net.InetSocketAddress;
import java.util.Optional;
import scripts.lib.core.os.Program;

/** An instance of the application or a companion, as the {@link ConnectionGuard} sees it. */
interface Guarded {
    /** Names the program at the start of a sentence. */
    String subject();

    Launcher launcher();

    Optional<Program> program();

    /** Kills the program, which is then never restarted. */
    void killForGood();

    /** Returns true once this start of the program can get input. */
    boolean isReady();

    boolean hasKafkaConnection();

    /** Returns true for the addresses at which the program reaches crash-test's cluster. */
    boolean isKafkaProxy(InetSocketAddress address);

    /** Also returns true for the proxies of other servers. */
    default boolean isProxy(InetSocketAddress address) {
        return isKafkaProxy(address);
    }
}
