package scripts.crashtest.calls;

import java.util.List;

/** Reports all traffic of a protocol that is unknown or compressed. */
final class OpaqueProtocol extends Protocol {
    @Override
    boolean readRequest(List<Request> found) {
        fromClient.takeAll();
        found.add(Request.UNKNOWN);
        return true;
    }
}
