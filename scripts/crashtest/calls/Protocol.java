package scripts.crashtest.calls;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Reads the traffic of one connection. A reader may pass over a client's message only if it knows that the message just
 * sets up, checks or closes the connection. It must report everything else, as {@link Request#UNKNOWN} if necessary.
 */
abstract class Protocol {
    final StreamBuffer fromClient = new StreamBuffer();
    final StreamBuffer fromServer = new StreamBuffer();

    private Protocol successor;

    /** Is false if the server already had a part of a request before the client's latest bytes. */
    private boolean beganBetweenRequests;

    /** Reads the client's next message or a part of it, and returns false if that needs more bytes. */
    abstract boolean readRequest(List<Request> found);

    /** Reads the server's bytes, and returns true if they respond to the latest call. */
    boolean readResponse() {
        return !fromServer.takeAll().isEmpty();
    }

    /** Returns false in the middle of a request that consists of several messages. */
    boolean isBetweenRequests() {
        return true;
    }

    /** Returns a way to give an error to the call that these bytes, which have just been read, begin. */
    Optional<Refusal> planRefusal(String bytes) {
        return Optional.empty();
    }

    final Optional<Refusal> refuse(String latestBytes) {
        if (!beganBetweenRequests) {
            return Optional.empty();
        }
        return successor == null ? planRefusal(latestBytes) : successor.refuse(latestBytes);
    }

    /** Returns a test of whether the client has cancelled the latest call without closing the connection. */
    BooleanSupplier watchCancellation() {
        return successor == null ? () -> false : successor.watchCancellation();
    }

    /** Hands the unread bytes and all later ones to another reader. */
    final void switchTo(Protocol next) {
        successor = next;
    }

    final List<Request> onRequest(String bytes) {
        List<Request> found = new ArrayList<>();
        beganBetweenRequests = fromClient.isBetweenMessages() && (successor != null || isBetweenRequests());
        fromClient.add(bytes);
        boolean canContinue = true;
        while (canContinue && successor == null && fromClient.size() > 0) {
            canContinue = readRequest(found);
        }

        if (successor != null) {
            found.addAll(successor.onRequest(fromClient.takeAll()));
        }
        return found;
    }

    final boolean onResponse(String bytes) {
        fromServer.add(bytes);
        boolean responds = successor == null && readResponse();
        if (successor != null && fromServer.size() > 0) {
            responds |= successor.onResponse(fromServer.takeAll());
        }
        return responds;
    }
}
