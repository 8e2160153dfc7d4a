package scripts.crashtest.calls;

import java.util.function.BooleanSupplier;

/** Takes in a whole request of HTTP/1.1, and answers it with 503. The server never sees it. */
final class HttpRefusal extends Refusal {
    private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";
    private static final String UNAVAILABLE = "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n";

    private final boolean asksForPermission;
    private final BooleanSupplier isRequestComplete;

    /** @param asksForPermission true if the client waits for an interim response before it sends the body */
    HttpRefusal(boolean asksForPermission, BooleanSupplier isRequestComplete) {
        super("");
        this.asksForPermission = asksForPermission;
        this.isRequestComplete = isRequestComplete;
    }

    @Override
    Output start() {
        return asksForPermission && !isRequestComplete.getAsBoolean() ? new Output("", CONTINUE) : onRequest("");
    }

    @Override
    Output onRequest(String bytes) {
        isOver = isRequestComplete.getAsBoolean();
        return new Output("", isOver ? UNAVAILABLE : "");
    }
}
