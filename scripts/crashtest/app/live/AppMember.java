package scripts.crashtest.app.live;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;

/**
 * A member of a group, as its requests identify it.
 *
 * @param staticId the group.instance.id, or null
 */
record AppMember(Protocol protocol, String group, String memberId, String staticId) {
    enum Protocol {
        CLASSIC,
        CONSUMER,
        STREAMS,
        SHARE
    }

    private static final int LEAVING_EPOCH = -1;

    /** Returns the sender of a SyncGroup request or of a heartbeat, other than one of the consumer protocol. */
    static Optional<AppMember> of(ApiKeys api, short version, Readable body) {
        return Optional.ofNullable(
                switch (api) {
                    case SYNC_GROUP -> {
                        var request = new SyncGroupRequestData(body, version);
                        yield new AppMember(
                                Protocol.CLASSIC, request.groupId(), request.memberId(), request.groupInstanceId());
                    }
                    case HEARTBEAT -> {
                        var request = new HeartbeatRequestData(body, version);
                        yield new AppMember(
                                Protocol.CLASSIC, request.groupId(), request.memberId(), request.groupInstanceId());
                    }
                    case STREAMS_GROUP_HEARTBEAT -> {
                        var request = new StreamsGroupHeartbeatRequestData(body, version);
                        yield new AppMember(
                                Protocol.STREAMS, request.groupId(), request.memberId(), request.instanceId());
                    }
                    case SHARE_GROUP_HEARTBEAT -> {
                        var request = new ShareGroupHeartbeatRequestData(body, version);
                        yield new AppMember(Protocol.SHARE, request.groupId(), request.memberId(), null);
                    }
                    default -> null;
                });
    }

    /** With the classic protocol, a restarted static member takes over at once, and without a rebalance. */
    boolean isReplacedByRestart() {
        return protocol == Protocol.CLASSIC && staticId != null;
    }

    /** Returns the request with which this member would leave its group. */
    AbstractRequest.Builder<?> leaveRequest() {
        return switch (protocol) {
            case CLASSIC ->
                new LeaveGroupRequest.Builder(
                        group,
                        List.of(new LeaveGroupRequestData.MemberIdentity()
                                .setMemberId(memberId)
                                .setGroupInstanceId(staticId)));
            case CONSUMER ->
                new ConsumerGroupHeartbeatRequest.Builder(new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId(memberId)
                        .setInstanceId(staticId)
                        .setMemberEpoch(LEAVING_EPOCH));
            case STREAMS ->
                new StreamsGroupHeartbeatRequest.Builder(new StreamsGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId(memberId)
                        .setInstanceId(staticId)
                        .setMemberEpoch(LEAVING_EPOCH));
            case SHARE ->
                new ShareGroupHeartbeatRequest.Builder(new ShareGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId(memberId)
                        .setMemberEpoch(LEAVING_EPOCH));
        };
    }
}
