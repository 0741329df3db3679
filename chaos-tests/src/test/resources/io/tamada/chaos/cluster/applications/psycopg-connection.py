# Arguments: the file with the printed URL or code, the rows per connection, and the pause in seconds.
import sys, time, uuid, psycopg

printed = open(sys.argv[1]).read().strip()
if printed.startswith("postgresql:"):
    connect = lambda **options: psycopg.connect(printed, prepare_threshold=None, **options)
else:
    exec(printed)
while True:
    try:
        with connect(autocommit=True) as connection:
            for _ in range(int(sys.argv[2])):
                row, sent = uuid.uuid4(), time.monotonic_ns()
                connection.execute("INSERT INTO sale VALUES (%s)", [row])
                print(row, sent, time.monotonic_ns(), flush=True)
                time.sleep(float(sys.argv[3]))
    except psycopg.Error as error:
        print("failed:", repr(error), flush=True)
        time.sleep(0.05)
