package io.tamada.rest.http;

import io.netty.channel.Channel;
import io.tamada.rest.RestServerSettings;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The parts of a connection of the server.
///
/// @param settings as they are now; a reload may change them.
/// @param tls null for plain HTTP.
/// @param listeners the listening sockets, which add themselves.
/// @param sharesPort whether a [HealthCheckStandIn] listens there as well.
public record ServerParts(
        ReadApi api,
        Connections connections,
        Supplier<RestServerSettings> settings,
        @Nullable ReloadingTls tls,
        List<Channel> listeners,
        boolean sharesPort) {}
