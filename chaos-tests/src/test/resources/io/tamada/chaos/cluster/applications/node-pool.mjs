// Argument: the file with the printed URL or code.
import crypto from "node:crypto";
import fs from "node:fs";
import pg from "pg";

const printed = fs.readFileSync(process.argv[2], "utf8").trim();
const code = printed.startsWith("postgresql:") ? null : await import(process.argv[2]);
const report = (error) => console.log("failed:", error.message);

function pool(options) {
  const all = new pg.Pool(options).on("error", report);
  // A pool opens connections only on demand, and closes them after ten idle seconds.
  const fill = () => Promise.allSettled(Array.from({ length: all.options.max - 1 }, () => all.query("SELECT 1")));
  let committed = false;
  setInterval(() => committed && fill(), 5000);
  return async (...statement) => {
    committed = false;
    await all.query(...statement);
    committed = true;
  };
}

// The code of earlier releases has no class for a pool.
function single() {
  let client;
  return async (...statement) => {
    client ??= await code.connect();
    await client.query(...statement).catch((error) => {
      client.end().catch(() => {});
      client = undefined;
      throw error;
    });
  };
}

const query = !code
  ? pool({ connectionString: printed, keepAlive: true, keepAliveInitialDelayMillis: 1000 })
  : code.Client
    ? pool({ Client: code.Client })
    : single();
for (;;) {
  const [row, sent] = [crypto.randomUUID(), process.hrtime.bigint()];
  await query("INSERT INTO sale VALUES ($1)", [row]).then(() => console.log(`${row} ${sent} ${process.hrtime.bigint()}`), report);
  await new Promise((done) => setTimeout(done, 50));
}
