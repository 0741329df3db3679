package io.tamada.dcs.grpc;

import io.etcd.jetcd.api.AlarmMember;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberAddResponse;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberPromoteResponse;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberRemoveResponse;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.MemberUpdateResponse;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.StatusRequest;
import io.grpc.MethodDescriptor;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.net.HostPort;
import io.tamada.core.port.EtcdCluster;
import io.tamada.dcs.EtcdMaintenance;
import io.tamada.dcs.grpc.EtcdCalls.EtcdCall;
import io.tamada.dcs.grpc.EtcdCalls.Repetition;
import io.tamada.dcs.kv.EtcdKv.Header;
import io.tamada.dcs.kv.KvResult;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The Cluster and Maintenance services of etcd.
final class GrpcEtcdCluster implements EtcdCluster, EtcdMaintenance {

    private final EtcdCalls calls;
    private final EtcdAuthToken credentials;
    private final ChannelFactory channels;

    /// The unused connections to single members. A TLS handshake costs far more than a status
    /// query.
    private final Map<HostPort, Endpoint> idle = new ConcurrentHashMap<>();

    GrpcEtcdCluster(EtcdCalls calls, EtcdAuthToken credentials, ChannelFactory channels) {
        this.calls = calls;
        this.credentials = credentials;
        this.channels = channels;
    }

    /// A member's answer, with the header by which it is judged.
    private record ResponseWithHeader<T>(Header header, T value) {}

    @Override
    public EtcdResult<Members> members(Duration timeout) {
        return upToDate(
                ClusterGrpc.getMemberListMethod(),
                MemberListRequest.getDefaultInstance(),
                MemberListResponse::getHeader,
                r -> members(r.getHeader(), r.getMembersList()),
                Repetition.HARMLESS,
                timeout);
    }

    @Override
    public EtcdResult<Members> addLearner(String peerUrl, Duration timeout) {
        return upToDate(
                ClusterGrpc.getMemberAddMethod(),
                MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(true).build(),
                MemberAddResponse::getHeader,
                r -> members(r.getHeader(), r.getMembersList()),
                Repetition.FORBIDDEN,
                timeout);
    }

    @Override
    public EtcdResult<Members> promote(long memberId, Duration timeout) {
        return upToDate(
                ClusterGrpc.getMemberPromoteMethod(),
                MemberPromoteRequest.newBuilder().setID(memberId).build(),
                MemberPromoteResponse::getHeader,
                r -> members(r.getHeader(), r.getMembersList()),
                Repetition.FORBIDDEN,
                timeout);
    }

    @Override
    public EtcdResult<Members> remove(long memberId, Duration timeout) {
        return upToDate(
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(memberId).build(),
                MemberRemoveResponse::getHeader,
                r -> members(r.getHeader(), r.getMembersList()),
                Repetition.FORBIDDEN,
                timeout);
    }

    @Override
    public EtcdResult<Members> changePeerUrls(
            long memberId, List<String> peerUrls, Duration timeout) {
        return upToDate(
                ClusterGrpc.getMemberUpdateMethod(),
                MemberUpdateRequest.newBuilder().setID(memberId).addAllPeerURLs(peerUrls).build(),
                MemberUpdateResponse::getHeader,
                r -> members(r.getHeader(), r.getMembersList()),
                Repetition.FORBIDDEN,
                timeout);
    }

    private static Members members(ResponseHeader header, List<Member> listed) {
        List<EtcdMember> members = new ArrayList<>(listed.size());
        for (Member member : listed) {
            members.add(
                    new EtcdMember(
                            member.getID(),
                            member.getName(),
                            member.getPeerURLsList(),
                            member.getClientURLsList(),
                            member.getIsLearner()));
        }
        return new Members(header.getClusterId(), members, header.getRaftTerm());
    }

    @Override
    public EtcdResult<List<Alarm>> alarms(Duration timeout) {
        return upToDate(
                MaintenanceGrpc.getAlarmMethod(),
                AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build(),
                AlarmResponse::getHeader,
                GrpcEtcdCluster::alarms,
                Repetition.HARMLESS,
                timeout);
    }

    @Override
    public EtcdResult<List<Alarm>> disarm(Alarm alarm, Duration timeout) {
        return upToDate(
                MaintenanceGrpc.getAlarmMethod(),
                AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                        .setMemberID(alarm.memberId())
                        .setAlarm(io.etcd.jetcd.api.AlarmType.valueOf(alarm.kind()))
                        .build(),
                AlarmResponse::getHeader,
                GrpcEtcdCluster::alarms,
                Repetition.FORBIDDEN,
                timeout);
    }

    private static List<Alarm> alarms(AlarmResponse response) {
        List<Alarm> alarms = new ArrayList<>(response.getAlarmsCount());
        for (AlarmMember alarm : response.getAlarmsList()) {
            alarms.add(new Alarm(alarm.getMemberID(), alarm.getAlarm().name()));
        }
        return List.copyOf(alarms);
    }

    @Override
    public EtcdResult<Boolean> compact(String clientUrl, long revision, Duration timeout) {
        return oneMember(
                clientUrl,
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(),
                _ -> true,
                timeout);
    }

    @Override
    public EtcdResult<EtcdMemberStatus> status(String clientUrl, Duration timeout) {
        return oneMember(
                clientUrl,
                MaintenanceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                r ->
                        new EtcdMemberStatus(
                                r.getHeader().getClusterId(),
                                r.getHeader().getMemberId(),
                                r.getLeader(),
                                r.getRaftIndex(),
                                r.getIsLearner(),
                                r.getDbSize(),
                                r.getDbSizeInUse(),
                                r.getHeader().getRevision(),
                                r.getVersion(),
                                r.getErrorsList()),
                timeout);
    }

    @Override
    public EtcdResult<Boolean> defragment(String clientUrl, Duration timeout) {
        return oneMember(
                clientUrl,
                MaintenanceGrpc.getDefragmentMethod(),
                DefragmentRequest.getDefaultInstance(),
                _ -> true,
                timeout);
    }

    @Override
    @SuppressWarnings("NullAway") // Void has no other value.
    public EtcdResult<Void> moveLeader(String leaderClientUrl, long toMemberId, Duration timeout) {
        return oneMember(
                leaderClientUrl,
                MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder().setTargetID(toMemberId).build(),
                _ -> null,
                timeout);
    }

    private <Q, R, T> EtcdResult<T> upToDate(
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, ResponseHeader> header,
            Function<R, T> value,
            Repetition repetition,
            Duration timeout) {
        return result(
                calls.callCurrent(
                        new EtcdCall<Q, R, ResponseWithHeader<T>>(
                                method,
                                request,
                                r ->
                                        new ResponseWithHeader<>(
                                                EtcdMessages.header(header.apply(r)),
                                                value.apply(r)),
                                ResponseWithHeader::header,
                                repetition),
                        timeout));
    }

    /// Converts the result. If no endpoint could be reached, nothing has changed, but etcd has not
    /// refused the request either.
    private static <T> EtcdResult<T> result(KvResult<ResponseWithHeader<T>> response) {
        return switch (response) {
            case KvResult.Answered<ResponseWithHeader<T>>(ResponseWithHeader<T> answer) ->
                    new EtcdResult.Done<>(answer.value());
            case KvResult.NotApplied<ResponseWithHeader<T>>(var cause, String reason) ->
                    cause == KvResult.NotAppliedCause.REJECTED
                            ? new EtcdResult.Refused<>(reason)
                            : new EtcdResult.Unknown<>(reason);
            case KvResult.Unknown<ResponseWithHeader<T>>(String reason) ->
                    new EtcdResult.Unknown<>(reason);
        };
    }

    void close() {
        idle.values().forEach(Endpoint::discard);
    }

    /// Asks one member over a connection that no other call uses. The connection is kept only if
    /// the member answers.
    private <Q, R, T> EtcdResult<T> oneMember(
            String clientUrl,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> value,
            Duration timeout) {
        ClientUrl url = ClientUrl.parse(clientUrl);
        if (url == null || url.protocol() != channels.protocol()) {
            return new EtcdResult.Refused<>(
                    clientUrl
                            + " is not a valid "
                            + channels.protocol()
                            + " address of an etcd member");
        }
        Deadline deadline = Deadline.after(timeout);
        Endpoint member =
                Objects.requireNonNullElseGet(
                        idle.remove(url.address()), () -> new Endpoint(url.address(), channels));
        boolean hasAnswered = false;
        try {
            var unknown = credentials.ensure(member, timeout);
            if (unknown != null) {
                return new EtcdResult.Unknown<>(member + ": " + unknown.reason());
            }
            Duration left = Duration.ofNanos(Math.max(1, deadline.remaining().toNanos()));
            // A member without a leader still says what it knows of itself.
            return switch (SentRequest.sendAndAwait(
                    member.channel(), method, request, credentials.token(), left)) {
                case CallAttempt.Answered<R>(R response) -> {
                    hasAnswered = true;
                    yield new EtcdResult.Done<>(value.apply(response));
                }
                case CallAttempt.Failed<R>(var failure, _, String reason) ->
                        switch (failure) {
                            case REJECTED, LEARNER -> new EtcdResult.Refused<>(reason);
                            case TOKEN_REFUSED -> {
                                credentials.drop();
                                yield new EtcdResult.Unknown<>(member + ": " + reason);
                            }
                            case TIMED_OUT, UNAVAILABLE, NO_LEADER, LEASE_NOT_FOUND ->
                                    new EtcdResult.Unknown<>(member + ": " + reason);
                        };
            };
        } finally {
            if (!hasAnswered || idle.putIfAbsent(url.address(), member) != null) {
                member.discard();
            }
        }
    }
}
