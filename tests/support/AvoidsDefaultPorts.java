package support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import scripts.lib.cluster.embedded.ClusterSettings;
import scripts.lib.cluster.embedded.NodePorts;

/**
 * Reserves the default ports during a test, so that a new cluster gets other ports whether or not the shared cluster is
 * running. Use it for commands without {@code --port-base}, such as lab. The test must not use the shared cluster.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(AvoidsDefaultPorts.Reservation.class)
public @interface AvoidsDefaultPorts {
    /** Holds the socket with which a running lab keeps new clusters off its ports. */
    final class Reservation implements BeforeAllCallback, BeforeEachCallback {
        @Override
        public void beforeAll(ExtensionContext context) throws Exception {
            reserve(context);
        }

        @Override
        public void beforeEach(ExtensionContext context) throws Exception {
            reserve(context);
        }

        /** JUnit closes the stored socket when the class or the method has finished. */
        private static void reserve(ExtensionContext context) throws Exception {
            TestRun.needs("cluster");
            ExtensionContext.Store store = context.getStore(ExtensionContext.Namespace.GLOBAL);
            if (store.get(Reservation.class) == null) {
                NodePorts.keep(new ClusterSettings().make()).ifPresent(socket -> store.put(Reservation.class, socket));
            }
        }
    }
}
