package io.tamada.features.databases.connection;

import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.stream.Collectors;

/// The code that tries each host of a URL, for the drivers that cannot do so themselves.
final class DriverCode {

    private DriverCode() {}

    static String nodePostgres(LibpqUrl url, int queryTimeoutMillis) {
        return """
            import pg from "pg";

            const urls = [
              %s,
            ];

            // Call this again when the connection has failed.
            export async function connect() {
              for (const connectionString of urls) {
                const client = new pg.Client({
                  connectionString,
                  connectionTimeoutMillis: 3000,
                  keepAlive: true,
                  keepAliveInitialDelayMillis: 1000,
                  query_timeout: %d,
                });
                client.on("error", (error) => console.error(error.message));
                try {
                  await client.connect();
                  const { rows } = await client.query("SELECT pg_is_in_recovery() AS standby");
                  if (%s) return client;
                } catch (error) {
                  console.error(error.message);
                }
                await client.end();
              }
              throw new Error("no server is available");
            }"""
                .formatted(
                        literals(url.singles(), ",\n  "),
                        queryTimeoutMillis,
                        url.needsPrimary() ? "!rows[0].standby" : "rows.length > 0");
    }

    /// Before 3.1.13, psycopg gives up at a host that does not respond.
    static String psycopg(List<String> urls, String options) {
        return """
            import psycopg

            URLS = [
                %s,
            ]


            def connect(**options):
                \"""Call this again when the connection has failed.\"""
                for url in URLS:
                    try:
                        return psycopg.connect(url%s, **options)
                    except psycopg.OperationalError as error:
                        failure = error
                raise failure"""
                .formatted(literals(urls, ",\n    "), options);
    }

    static String asyncpg(
            LibpqUrl url, boolean needsPrimary, int cachedStatements, int tcpTimeoutMillis) {
        return """
            import asyncio
            import socket

            import asyncpg

            URLS = [
                %s,
            ]


            async def connect(*_, **options):
                \"""Call this again when the connection has failed. From asyncpg 0.30 on, create_pool takes it too.\"""
                failure = OSError("no server is the primary")
                for url in URLS:
                    try:
                        connection = await asyncpg.connect(url, timeout=3, statement_cache_size=%d, **options)
                    except (OSError, asyncio.TimeoutError, asyncpg.PostgresError) as error:
                        failure = error
                        continue
                    if hasattr(socket, "TCP_USER_TIMEOUT"):
                        tcp = connection._transport.get_extra_info("socket")
                        tcp.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
                        tcp.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 1)
                        tcp.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, 1)
                        tcp.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, %d)
                    if %s:
                        return connection
                    await connection.close()
                raise failure"""
                .formatted(
                        literals(url.singles(), ",\n    "),
                        cachedStatements,
                        tcpTimeoutMillis,
                        needsPrimary
                                ? "not await connection.fetchval(\"SELECT pg_is_in_recovery()\")"
                                : "not connection.is_closed()");
    }

    private static String literals(List<String> urls, String separator) {
        return urls.stream().map(ApiJson::text).collect(Collectors.joining(separator));
    }
}
