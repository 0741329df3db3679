package io.tamada.rest;

/// The settings of a world with another port.
final class SettingsBuilder {

    private final RestServerSettings base;
    private int port;

    SettingsBuilder(ApiFixture world) {
        base = world.settings();
    }

    SettingsBuilder port(int number) {
        port = number;
        return this;
    }

    RestServerSettings build() {
        return new RestServerSettings(
                base.hosts(),
                port,
                base.tls(),
                base.extraHeaders(),
                base.login(),
                base.allowlist(),
                base.allowlistIncludesMembers(),
                base.scope(),
                base.member(),
                null,
                base.tags(),
                base.productVersion(),
                base.patroniVersion());
    }
}
