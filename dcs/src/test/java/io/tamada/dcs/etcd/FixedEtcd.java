package io.tamada.dcs.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.tamada.core.net.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;

/// An endpoint that serves fixed keys, for quick tests of commands. It acknowledges every write,
/// and stores none.
public final class FixedEtcd implements AutoCloseable {

    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder()
                    .setClusterId(1)
                    .setMemberId(1)
                    .setRevision(1)
                    .setRaftTerm(1)
                    .build();

    private final Server server;

    public FixedEtcd(Map<String, String> keys) throws IOException {
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .directExecutor()
                        .addService(new FixedKeyService(keys))
                        .build()
                        .start();
    }

    public HostPort address() {
        return new HostPort("127.0.0.1", server.getPort());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private static final class FixedKeyService extends KVGrpc.KVImplBase {

        private final Map<String, String> keys;

        FixedKeyService(Map<String, String> keys) {
            this.keys = new TreeMap<>(keys);
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
            client.onNext(read(request));
            client.onCompleted();
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
            var response = TxnResponse.newBuilder().setHeader(HEADER).setSucceeded(true);
            for (RequestOp op : request.getSuccessList()) {
                if (op.hasRequestRange()) {
                    response.addResponsesBuilder().setResponseRange(read(op.getRequestRange()));
                } else {
                    response.addResponsesBuilder().setResponsePut(PutResponse.getDefaultInstance());
                }
            }
            client.onNext(response.build());
            client.onCompleted();
        }

        private RangeResponse read(RangeRequest request) {
            var response = RangeResponse.newBuilder().setHeader(HEADER);
            String wanted = request.getKey().toStringUtf8();
            keys.forEach((key, value) -> {
                if (request.getRangeEnd().isEmpty() ? key.equals(wanted) : key.startsWith(wanted)) {
                    response.addKvs(
                            KeyValue.newBuilder()
                                    .setKey(ByteString.copyFromUtf8(key))
                                    .setValue(ByteString.copyFromUtf8(value))
                                    .setCreateRevision(1)
                                    .setModRevision(1));
                }
            });
            return response.build();
        }
    }
}
