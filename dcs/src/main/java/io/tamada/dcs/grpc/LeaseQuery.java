package io.tamada.dcs.grpc;

import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.tamada.core.lease.LeaseState;
import io.tamada.dcs.grpc.EtcdCalls.EtcdCall;
import io.tamada.dcs.grpc.EtcdCalls.Repetition;
import io.tamada.dcs.kv.KvResult;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Reads the remaining time of a lease without renewing it.
record LeaseQuery(EtcdCalls calls) {

    @Nullable LeaseState read(long leaseId, Duration timeout) {
        var call =
                new EtcdCall<
                        LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, LeaseTimeToLiveResponse>(
                        LeaseGrpc.getLeaseTimeToLiveMethod(),
                        LeaseTimeToLiveRequest.newBuilder().setID(leaseId).build(),
                        response -> response,
                        response -> EtcdMessages.header(response.getHeader()),
                        Repetition.HARMLESS);
        return calls.call(call, timeout)
                                instanceof KvResult.Answered<LeaseTimeToLiveResponse>(var answer)
                        && answer.getTTL() >= 0
                        && answer.getTTL() <= answer.getGrantedTTL()
                ? new LeaseState(
                        leaseId,
                        Duration.ofSeconds(answer.getGrantedTTL()),
                        Duration.ofSeconds(answer.getTTL()))
                : null;
    }
}
