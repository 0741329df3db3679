package io.tamada.features.databases.connection;

import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.stream.Collectors;

/// The code for the drivers that cannot try each host of a URL, or cannot notice a failed machine.
final class DriverCode {

    private DriverCode() {}

    /// Node.js cannot set `TCP_USER_TIMEOUT`, so the code checks the machine of a query that waits.
    /// A machine whose listen queue is full answers no probe, but it does answer keepalives.
    static String nodePostgres(LibpqUrl url, int tcpTimeoutMillis) {
        return """
        import fs from "node:fs/promises";
        import net from "node:net";
        import pg from "pg";

        let urls = [
          %s,
        ];
        const keepAlive = { keepAlive: true, keepAliveInitialDelayMillis: 1000 };
        const clients = new Set();
        const tryLast = (url) => (urls = [...urls.filter((it) => it !== url), url]);

        // Call this again when the connection has failed.
        export async function connect() {
          for (const url of urls) {
            const client = new pg.Client({ connectionString: url, connectionTimeoutMillis: 3000, ...keepAlive });
            client.on("error", (error) => console.error(error.message));
            try {
              await client.connect();
              watch(client, url);
              const { rows } = await client.query("SELECT pg_is_in_recovery() AS standby");
              if (%s) return client;
            } catch (error) {
              console.error(error.message);
              tryLast(url);
            }
            client.end().catch(() => {});
          }
          throw new Error("no server is available");
        }

        // For a pool: new pg.Pool({ Client }).on("error", console.error)
        export class Client extends pg.Client {
          constructor(options) {
            super({ ...options, connectionString: urls[0], connectionTimeoutMillis: 3000, ...keepAlive });
            this.on("error", () => {});
          }
          connect(callback) {
            const connected = connect().then(async (found) => {
              Object.assign(this, { host: found.host, port: found.port });
              await Promise.all([found.end(), super.connect()]);
              watch(this, found.url);
            });
            return callback ? connected.then(() => callback(), callback) : connected;
          }
        }

        // Closes all connections to a machine that has stopped responding. A query may take any
        // time.
        function watch(client, url) {
          const socket = client.connection.stream;
          let failures = 0;
          clients.add(Object.assign(client, { url }).on("end", () => clients.delete(client)));
          socket.setTimeout(500).on("timeout", async () => {
            if (client.readyForQuery) return;
            const { answered, lost, full } = await kernel(socket);
            const alive = answered || (!lost && ((await answers(socket)) || (await kernel(socket)).answered));
            failures = alive || client.readyForQuery ? 0 : failures + 1;
            // A server that does not read is busy, so it gets more time.
            if (failures < (full ? 4 : 1) || socket.destroyed) return socket.setTimeout(500);
            tryLast(url);
            for (const { connection: { stream } } of [...clients].filter((it) => it.url === url)) {
              const works = stream !== socket && (await kernel(stream).then((it) => it.answered || it.sending));
              if (!works) stream.destroy(new Error("the server does not respond"));
            }
          });
        }

        // Linux shows whether the server acknowledges packets. All queries share one read of
        // its table.
        const tables = {};
        async function kernel({ localPort = 0, remotePort = 0, remoteFamily }) {
          const file = `/proc/net/tcp${remoteFamily === "IPv6" ? 6 : ""}`;
          const forget = () => setTimeout(() => delete tables[file], 200).unref();
          const table = await (tables[file] ??= fs.readFile(file, "ascii").catch(() => "").finally(forget));
          const rows = [...table.matchAll(RegExp(`:0*${localPort.toString(16)} \\\\w+:0*${remotePort.toString(16)} 01 (.*)`, "gi"))];
          if (rows.length !== 1) return {};
          const [queued, , timer, , retransmits, , probes] = rows[0][1].split(/[ :]+/).map((it) => parseInt(it, 16));
          const answered = timer === 2 && queued + probes === 0;
          return { answered, lost: retransmits >= %d && timer !== 4, full: timer === 4, sending: queued > 0 && retransmits === 0 };
        }

        function answers({ remoteAddress: host, remotePort: port }) {
          if (!host) return true;
          const probe = net.connect({ host, port, timeout: %d });
          return new Promise((done) => {
            probe.on("connect", () => done(true)).on("timeout", () => done(false));
            probe.on("error", (error) => done(error.code !== "EHOSTUNREACH"));
          }).finally(() => probe.destroy());
        }\
        """
                .formatted(
                        literals(url.singles(), ",\n  "),
                        url.needsPrimary() ? "!rows[0].standby" : "rows.length > 0",
                        retransmissionsAfter(tcpTimeoutMillis),
                        tcpTimeoutMillis);
    }

    /// Linux first retransmits after at least 200 ms, and then doubles the interval.
    private static int retransmissionsAfter(int millis) {
        return (int) Math.ceil(Math.log(millis / 200.0 + 1) / Math.log(2));
    }

    /// pgx has no parameter for the options of TCP.
    static String pgxpool(String url, int tcpTimeoutMillis) {
        return """
        //go:build unix

        package database

        import (
        \t"context"
        \t"net"
        \t"runtime"
        \t"syscall"
        \t"time"

        \t"github.com/jackc/pgx/v5/pgxpool"
        )

        const url = %s

        const tcpUserTimeout = 18 // TCP_USER_TIMEOUT of Linux

        // NewPool returns a pool that notices a failed machine, and has no timeout for queries.
        func NewPool(ctx context.Context) (*pgxpool.Pool, error) {
        \tconfig, err := pgxpool.ParseConfig(url)
        \tif err != nil {
        \t\treturn nil, err
        \t}
        \tdialer := net.Dialer{
        \t\tTimeout:         1500 * time.Millisecond,
        \t\tKeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: 3},
        \t\tControl: func(_, _ string, socket syscall.RawConn) error {
        \t\t\treturn socket.Control(func(fd uintptr) {
        \t\t\t\tif runtime.GOOS == "linux" {
        \t\t\t\t\tsyscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, %d)
        \t\t\t\t}
        \t\t\t})
        \t\t},
        \t}
        \tconfig.ConnConfig.DialFunc = dialer.DialContext
        \treturn pgxpool.NewWithConfig(ctx, config)
        }\
        """
                .formatted(ApiJson.text(url), tcpTimeoutMillis);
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
            raise failure


        class Connection(psycopg.Connection):
            \"""For a pool: ConnectionPool(connection_class=Connection)\"""

            @classmethod
            def connect(cls, _="", **options):
                return connect(**options)\
        """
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
            raise failure\
        """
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
