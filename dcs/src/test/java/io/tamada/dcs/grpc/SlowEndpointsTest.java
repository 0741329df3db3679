package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The three endpoints respond only when a test tells them to.
@Timeout(60)
@Tag("slow")
final class SlowEndpointsTest {

    /// Each endpoint's share is just under the second after which its connection is replaced.
    private static final Duration TIMEOUT = Duration.ofMillis(3_800);

    private static final long TERM = 5;
    private static final Txn.Op READ = new Txn.Op.Get(new KeyRange.Key(Bytes.utf8("key")));

    private final BlockingQueue<HeldRead> reads = new LinkedBlockingQueue<>();
    private final AtomicInteger transactions = new AtomicInteger();
    private final List<Server> servers = new ArrayList<>();
    private final EtcdClientSettings settings;
    private EtcdConnection connection;

    private record HeldRead(StreamObserver<RangeResponse> client, CountDownLatch cancelled) {
        void respond(long term) {
            client.onNext(
                    RangeResponse.newBuilder()
                            .setHeader(
                                    ResponseHeader.newBuilder().setClusterId(1).setRaftTerm(term))
                            .build());
            client.onCompleted();
        }
    }

    private final class HoldingService extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
            CountDownLatch cancelled = new CountDownLatch(1);
            ((ServerCallStreamObserver<RangeResponse>) client)
                    .setOnCancelHandler(cancelled::countDown);
            HeldRead read = new HeldRead(client, cancelled);
            if (request.getKey().toStringUtf8().equals("held")) {
                reads.add(read);
            } else {
                read.respond(TERM);
            }
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
            transactions.incrementAndGet();
        }
    }

    SlowEndpointsTest() throws IOException {
        for (int i = 0; i < 3; i++) {
            servers.add(
                    NettyServerBuilder.forAddress(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                            .addService(new HoldingService())
                            .build()
                            .start());
        }
        settings =
                EtcdClientSettings.plain(
                        servers.stream()
                                .map(server -> new HostPort("127.0.0.1", server.getPort()))
                                .toList());
        connection = EtcdConnection.open(settings);
        assertThat(termOf(read("immediate", Duration.ofSeconds(30)))).isEqualTo(TERM);
    }

    @AfterEach
    void stop() {
        connection.close();
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void aLateResponseCountsAndTheOtherRequestIsCancelled() throws InterruptedException {
        var result = read("held", TIMEOUT);
        HeldRead first = reads.take();
        HeldRead second = reads.take();

        first.respond(TERM + 1);

        assertThat(termOf(result)).isEqualTo(TERM + 1);
        assertThat(second.cancelled().await(2, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aCommandAcceptsAResponseThatTakesLongerThanAWholeRound() throws InterruptedException {
        connection.close();
        connection = EtcdConnection.openForCommand(settings);
        assertThat(termOf(read("immediate", Duration.ofSeconds(30)))).isEqualTo(TERM);
        var result = read("held", Duration.ofSeconds(20));
        HeldRead first = reads.take();
        for (int later = 0; later < servers.size(); later++) {
            HeldRead _ = reads.take();
        }

        assertThat(first.cancelled().getCount()).as("the first request is still open").isOne();
        first.respond(TERM + 1);

        assertThat(termOf(result)).isEqualTo(TERM + 1);
    }

    @Test
    void aSlowHandshakeOutlastsTheCallsThatWaitForIt() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            connection.close();
            connection =
                    EtcdConnection.open(
                            EtcdClientSettings.plain(
                                    List.of(new HostPort("127.0.0.1", silent.getLocalPort()))));
            for (int call = 0; call < 2; call++) {
                assertThat(read("immediate", Duration.ofMillis(1_500)).join())
                        .isNotInstanceOf(KvResult.Answered.class);
            }

            // The first connection stays open, because gRPC would replace a closed one at once.
            try (var _ = silent.accept()) {
                silent.setSoTimeout(200);
                assertThatThrownBy(silent::accept)
                        .as("a second connection")
                        .isInstanceOf(SocketTimeoutException.class);
            }
        }
    }

    @Test
    void aLateResponseFromAnOlderTermIsDiscarded() throws InterruptedException {
        var result = read("held", TIMEOUT);
        HeldRead first = reads.take();
        HeldRead second = reads.take();

        first.respond(TERM - 1);
        HeldRead _ = reads.take();
        second.respond(TERM);

        assertThat(termOf(result)).isEqualTo(TERM);
    }

    @Test
    void aLateErrorDoesNotEndTheCall() throws InterruptedException {
        var result = read("held", TIMEOUT);
        HeldRead first = reads.take();
        HeldRead _ = reads.take();

        first.client().onError(Status.PERMISSION_DENIED.asException());
        reads.take().respond(TERM);

        assertThat(termOf(result)).isEqualTo(TERM);
    }

    @Test
    void aTransactionThatOnlyReadsIsSentToTheOtherEndpointsToo() {
        var _ = connection.kv().txn(new Txn(List.of(), List.of(READ), List.of()), TIMEOUT);
        assertThat(transactions).hasValueGreaterThan(1);
    }

    @Test
    void aTransactionThatWritesIsNeverSentTwice() {
        List<Txn.Op> work = List.of(READ, new Txn.Op.Delete(Bytes.utf8("key")));
        assertThat(connection.kv().txn(new Txn(List.of(), work, List.of()), TIMEOUT))
                .isInstanceOf(KvResult.Unknown.class);
        assertThat(transactions).hasValue(1);
    }

    private CompletableFuture<KvResult<RangeResult>> read(String key, Duration timeout) {
        return CompletableFuture.supplyAsync(
                () -> connection.kv().range(new KeyRange.Key(Bytes.utf8(key)), timeout),
                Thread::startVirtualThread);
    }

    private static long termOf(CompletableFuture<KvResult<RangeResult>> result) {
        if (result.join() instanceof KvResult.Answered<RangeResult>(RangeResult answer)) {
            return answer.header().raftTerm();
        }
        throw new AssertionError(result.join());
    }
}
