package support;

import java.util.Comparator;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.Order;

/**
 * Orders the classes of a lane so that its shared cluster starts only once, and doesn't use CPU time beside another
 * cluster. Classes with the same position run in the order of their names, which makes a failure repeatable.
 */
public final class TestOrder extends ClassOrderer.OrderAnnotation {
    /** The class needs no cluster, but takes a long time. If it ran last, the other cores would be idle. */
    public static final int LONG = 0;

    /** The class starts only clusters of its own, so it runs first. */
    public static final int BEFORE_SHARED_CLUSTER = 1;

    /** The class uses another cluster first, and then the shared one. */
    public static final int STARTS_SHARED_CLUSTER = 2;

    /** The class compares all topics and groups of the shared cluster, so it runs before other classes add theirs. */
    public static final int NEEDS_UNUSED_CLUSTER = 3;

    /** The class leaves the shared cluster stopped, so it runs after the classes without a position. */
    public static final int STOPS_SHARED_CLUSTER = Order.DEFAULT + 1;

    static int positionOf(Class<?> type) {
        Order order = type.getAnnotation(Order.class);
        return order == null ? Order.DEFAULT : order.value();
    }

    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors().sort(Comparator.comparing(ClassDescriptor::getDisplayName));
        super.orderClasses(context);
    }
}
