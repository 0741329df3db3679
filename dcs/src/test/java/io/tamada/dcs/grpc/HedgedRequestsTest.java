package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.tamada.dcs.EtcdClientSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Each test begins with a request that has timed out while it was waiting for a connection.
@Timeout(60)
final class HedgedRequestsTest {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    /// The channel cannot connect until a test runs its address lookup.
    private final BlockingQueue<Runnable> lookups = new LinkedBlockingQueue<>();

    private final HedgedRequests<RangeResponse> hedged = new HedgedRequests<>();
    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final RefusingServer server;
    private final ManagedChannel channel;
    private final SentRequest<RangeResponse> request;

    HedgedRequestsTest() throws IOException {
        server = new RefusingServer(Status.UNAVAILABLE);
        channel =
                NettyChannelBuilder.forAddress(server.address().host(), server.address().port())
                        .offloadExecutor(lookups::add)
                        .proxyDetector(_ -> null)
                        .disableRetry()
                        .usePlaintext()
                        .build();
        request =
                SentRequest.send(
                        channel,
                        KVGrpc.getRangeMethod(),
                        RangeRequest.getDefaultInstance(),
                        new Metadata(),
                        CALL_TIMEOUT);
    }

    @BeforeEach
    void timeOutWithoutAConnection() {
        var settings = EtcdClientSettings.plain(List.of(server.address()));
        var endpoint = new Endpoint(server.address(), new ChannelFactory(settings, loops));

        assertThat(hedged.await(endpoint, request, Duration.ZERO).attempt())
                .isInstanceOfSatisfying(
                        CallAttempt.Failed.class,
                        failed ->
                                assertThat(failed.reach())
                                        .isEqualTo(CallAttempt.CallEffect.NO_EFFECT));
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
        var _ = loops.shutdownGracefully();
    }

    @Test
    void aRequestThatWasNeverSentIsCancelledWithoutEffect() {
        AtomicBoolean cancelled = new AtomicBoolean();
        request.whenDone(() -> cancelled.set(true));

        assertThat(hedged.abandon()).isFalse();
        assertThat(cancelled).isTrue();
    }

    @Test
    void aRequestThatWasSentAfterItsTimeoutMayHaveHadAnEffect() throws InterruptedException {
        lookups.take().run();

        assertThat(hedged.awaitLateResponse(CALL_TIMEOUT)).isNull();
        assertThat(hedged.abandon()).isTrue();
    }
}
