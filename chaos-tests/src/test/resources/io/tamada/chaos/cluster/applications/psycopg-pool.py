# Argument: the file with the printed URL or code.
import sys, time, uuid, psycopg, psycopg_pool

printed = open(sys.argv[1]).read().strip()
if printed.startswith("postgresql:"):
    pool = psycopg_pool.ConnectionPool(printed, kwargs={"prepare_threshold": None})
else:
    exec(printed)
    pool = psycopg_pool.ConnectionPool(connection_class=Connection)
while True:
    try:
        row, sent = uuid.uuid4(), time.monotonic_ns()
        with pool.connection() as connection:
            connection.execute("INSERT INTO sale VALUES (%s)", [row])
        print(row, sent, time.monotonic_ns(), flush=True)
    except psycopg.Error as error:
        print("failed:", repr(error), flush=True)
    time.sleep(0.05)
