package io.tamada.dcs.grpc;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.MethodDescriptor;
import io.tamada.dcs.EtcdGrant;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;

/// etcd's primitives over gRPC.
final class GrpcEtcdKv implements EtcdKv {

    /// etcd declares this method as a stream, for which gRPC would send the headers in a packet of
    /// their own. A single request looks the same to the server.
    private static final MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse>
            KEEP_ALIVE =
                    LeaseGrpc.getLeaseKeepAliveMethod().toBuilder()
                            .setType(MethodDescriptor.MethodType.UNARY)
                            .build();

    private final EtcdCalls calls;
    private final DenialAdvice advice;

    GrpcEtcdKv(EtcdCalls calls, DenialAdvice advice) {
        this.advice = advice;
        this.calls = calls;
    }

    @Override
    public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        return advice.added(send(range, timeout), () -> EtcdGrant.keysOf(range), deadline);
    }

    private KvResult<RangeResult> send(KeyRange range, Duration timeout) {
        return calls.call(
                new EtcdCalls.EtcdCall<RangeRequest, RangeResponse, RangeResult>(
                        BoundedKvMethods.RANGE,
                        EtcdMessages.range(range),
                        r ->
                                new RangeResult(
                                        EtcdMessages.header(r.getHeader()),
                                        EtcdMessages.keyValues(r.getKvsList())),
                        RangeResult::header,
                        EtcdCalls.Repetition.HARMLESS),
                timeout);
    }

    @Override
    public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        return advice.added(send(txn, timeout), () -> EtcdGrant.keysOf(txn), deadline);
    }

    private KvResult<TxnResult> send(Txn txn, Duration timeout) {
        return calls.call(
                new EtcdCalls.EtcdCall<TxnRequest, TxnResponse, TxnResult>(
                        BoundedKvMethods.TXN,
                        EtcdMessages.txn(txn),
                        r ->
                                new TxnResult(
                                        EtcdMessages.header(r.getHeader()),
                                        r.getSucceeded(),
                                        EtcdMessages.responses(r)),
                        TxnResult::header,
                        txn.isRead()
                                ? EtcdCalls.Repetition.HARMLESS
                                : EtcdCalls.Repetition.FORBIDDEN),
                timeout);
    }

    @Override
    public KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
        return calls.call(
                new EtcdCalls.EtcdCall<LeaseGrantRequest, LeaseGrantResponse, GrantResult>(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build(),
                        r ->
                                new GrantResult(
                                        EtcdMessages.header(r.getHeader()), r.getID(), r.getTTL()),
                        GrantResult::header,
                        EtcdCalls.Repetition.HARMLESS),
                timeout);
    }

    @Override
    public KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
        return calls.call(
                new EtcdCalls.EtcdCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseRenewal>(
                        KEEP_ALIVE,
                        LeaseKeepAliveRequest.newBuilder().setID(leaseId).build(),
                        r -> new LeaseRenewal(EtcdMessages.header(r.getHeader()), r.getTTL()),
                        LeaseRenewal::header,
                        EtcdCalls.Repetition.HARMLESS),
                timeout);
    }
}
