package scripts.lib.core.peers;

import java.util.List;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.core.connection.NodeClient;

/** The result of asking a broker for its settings, at the address that this client was given. */
public record SettingsResponse(Outcome outcome, BrokerSettings settings) {
    public enum Outcome {
        READ,
        DENIED,
        FAILED,
        NO_RESPONSE,

        /** No request returns a broker's ID, but a broker refuses to describe the settings of any other. */
        OTHER_BROKER
    }

    public static SettingsResponse ask(NodeClient client, int timeoutMs) throws InterruptedException {
        List<DescribeConfigsResult> results;
        try {
            // The names of a listener's settings aren't known beforehand, so this asks for all of them.
            results = client.describeSettings(null, timeoutMs);
        } catch (NodeClient.Failure e) {
            return unread(Outcome.NO_RESPONSE);
        } catch (UnsupportedVersionException e) {
            return unread(Outcome.FAILED);
        }

        for (DescribeConfigsResult result : results) {
            if (String.valueOf(result.errorMessage()).contains("Unexpected broker id")) {
                return unread(Outcome.OTHER_BROKER);
            } else if (result.errorCode() != 0) {
                boolean isDenied = Errors.forCode(result.errorCode()).exception() instanceof AuthorizationException;
                return unread(isDenied ? Outcome.DENIED : Outcome.FAILED);
            }
        }
        return new SettingsResponse(Outcome.READ, BrokerSettings.of(results));
    }

    public static SettingsResponse unread(Outcome outcome) {
        return new SettingsResponse(outcome, BrokerSettings.UNKNOWN);
    }
}
