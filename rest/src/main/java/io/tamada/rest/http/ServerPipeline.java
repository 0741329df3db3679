package io.tamada.rest.http;

import io.micronaut.context.event.BeanCreatedEvent;
import io.micronaut.context.event.BeanCreatedEventListener;
import io.micronaut.http.netty.channel.ChannelPipelineCustomizer;
import io.micronaut.http.server.netty.NettyServerCustomizer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.nio.NioChannelOption;
import jakarta.inject.Singleton;
import java.net.StandardSocketOptions;
import org.jspecify.annotations.Nullable;

/// Adds the agent's handlers to every connection of the HTTP server. [Connection] and TLS come
/// before the HTTP codec, and [RequestFilter] comes between the codec and Micronaut's router.
@Singleton
final class ServerPipeline implements BeanCreatedEventListener<NettyServerCustomizer.Registry> {

    private final ServerParts parts;

    ServerPipeline(ServerParts parts) {
        this.parts = parts;
    }

    @Override
    public NettyServerCustomizer.Registry onCreated(
            BeanCreatedEvent<NettyServerCustomizer.Registry> event) {
        event.getBean().register(new Customizer(parts, new BodyMemory(), null));
        return event.getBean();
    }

    /// @param channel null for the one that stands for the whole server.
    private record Customizer(ServerParts parts, BodyMemory bodies, @Nullable Channel channel)
            implements NettyServerCustomizer {

        @Override
        public NettyServerCustomizer specializeForChannel(Channel special, ChannelRole role) {
            if (role == ChannelRole.LISTENER) {
                parts.listeners().add(special);
                special.config()
                        .setOption(
                                NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT),
                                parts.sharesPort());
            }
            return new Customizer(parts, bodies, role == ChannelRole.CONNECTION ? special : null);
        }

        @Override
        public void onStreamPipelineBuilt() {
            if (channel == null) {
                return;
            }
            ChannelPipeline pipeline = channel.pipeline();
            Connection connection = new Connection(parts.connections());
            ReloadingTls tls = parts.tls();
            if (tls != null) {
                pipeline.addFirst(
                        "tls", tls.handler(channel, parts.connections().limits().request()));
            }
            pipeline.addFirst("connection", connection);
            pipeline.addAfter(
                    ChannelPipelineCustomizer.HANDLER_HTTP_SERVER_CODEC,
                    "request-filter",
                    new RequestFilter(
                            parts.api(), parts.settings(), connection, bodies.newReservation()));
        }
    }
}
