# Argument: a file with the addresses of the nodes, which may change.
# For each commit that a node acknowledges, this prints the server process and two readings of the monotonic clock.
import os, sys, threading, time, psycopg

COMMIT = """SELECT extract(epoch FROM pg_postmaster_start_time()),
                   CASE WHEN NOT pg_is_in_recovery() THEN txid_current() END"""
hosts = []


def probe(host: str) -> None:
    while host in hosts:
        try:
            with psycopg.connect(host=host, user="probe", password="probe", dbname="postgres", sslmode="require",
                                 connect_timeout=2, tcp_user_timeout=3000, keepalives_idle=1, keepalives_interval=1,
                                 options="-c synchronous_commit=local", autocommit=True) as connection:
                while host in hosts:
                    sent = time.monotonic_ns()
                    started, transaction = connection.execute(COMMIT).fetchone()
                    if transaction is not None:
                        os.write(1, f"{host}@{started} {sent} {time.monotonic_ns()}\n".encode())
                    time.sleep(0.1)
        except psycopg.Error:
            time.sleep(0.3)


while True:
    former, hosts = hosts, open(sys.argv[1]).read().split() or hosts
    for added in set(hosts) - set(former):
        threading.Thread(target=probe, args=[added]).start()
    time.sleep(1)
