package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.LabApplication.LabDriver;

/// One address of the database `shop`, for applications that have no code from Tamada.
///
/// @param usesTls whether the connection is encrypted; the server is not verified.
record PlainAddress(String hostAndPort, String user, String password, boolean usesTls) {

    String forDriver(LabDriver driver) {
        String url = "postgresql://%s:%s@%s/shop?sslmode=".formatted(user, password, hostAndPort);
        String mode = usesTls ? "require" : "disable";
        return switch (driver) {
            case HIKARI, HIKARI_WITHOUT_JAR ->
                    "jdbc:postgresql://%s/shop?user=%s&password=%s&sslmode=%s"
                            .formatted(hostAndPort, user, password, mode);
            case NODE_POSTGRES -> url + (usesTls ? "no-verify" : mode);
            case PSYCOPG, PSYCOPG_NEW_CONNECTIONS, PSYCOPG_POOL, ASYNCPG, PGX -> url + mode;
        };
    }
}
