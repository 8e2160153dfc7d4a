package relays;

import jakarta.enterprise.context.ApplicationScoped;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.eclipse.microprofile.reactive.messaging.Outgoing;

/** Relays with Quarkus Messaging. */
@ApplicationScoped
public class QuarkusRelay {
    @Incoming("orders")
    @Outgoing("invoices")
    public String relay(String order) {
        return order.split("\"")[3];
    }
}
