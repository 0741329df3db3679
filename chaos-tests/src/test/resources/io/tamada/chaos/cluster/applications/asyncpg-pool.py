# Argument: the file with the printed URL or code.
import asyncio, inspect, sys, time, uuid, asyncpg

printed = open(sys.argv[1]).read().strip()
if printed.startswith("postgresql:"):
    create_pool = lambda: asyncpg.create_pool(printed)
else:
    exec(printed)
    if "connect" in inspect.signature(asyncpg.create_pool).parameters:
        create_pool = lambda: asyncpg.create_pool(connect=connect)
    else:
        # This does for earlier versions what the argument does from 0.30 on.
        asyncpg.Pool._get_new_connection = lambda _: connect()
        create_pool = asyncpg.create_pool


async def main():
    pool = None
    while True:
        try:
            pool = pool or await create_pool()
            row, sent = uuid.uuid4(), time.monotonic_ns()
            await pool.execute("INSERT INTO sale VALUES ($1)", row)
            print(row, sent, time.monotonic_ns(), flush=True)
        except Exception as error:
            print("failed:", repr(error), flush=True)
        await asyncio.sleep(0.05)


asyncio.run(main())
