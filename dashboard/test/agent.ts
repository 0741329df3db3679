// Serves the bundled dashboard for a cluster whose responses a test chooses.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { Overview } from "../src/api";

export const NOW = Date.parse("2027-02-09T14:30:00Z");

const CLUSTER: Overview = {
  scope: "main",
  members: [],
  revision: 1,
  ttl: 5,
  last_event: 0,
  health: "good",
  sentence: "db1 is the leader.",
  etcd_state: { health: "good", sentence: "etcd is reachable." },
  time: new Date(NOW).toISOString(),
  age_ms: 0,
  needs_password: false,
  etcd: [],
  proxies: [],
  trend: [],
  tamada: { version: "1.0.0", member: "db1" } as Overview["tamada"],
};

const FILES: Record<string, [string, string]> = {
  "/ui": ["index.html", "text/html"],
  "/ui/app.js": ["app.js", "text/javascript"],
  "/ui/app.css": ["app.css", "text/css"],
};

/** @param respond returns the status and the body, or nothing for the response of a healthy cluster. */
export async function mockAgent(respond: (request: IncomingMessage) => [number, object] | undefined) {
  const agent = createServer((request, out) => {
    const { url = "" } = request;
    const file = FILES[url];
    if (file) {
      const policy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:";
      out
        .writeHead(200, { "Content-Type": file[1], "Content-Security-Policy": policy })
        .end(readFileSync(`target/ui/${file[0]}`));
    } else {
      const [status, body] = respond(request) ?? [200, url === "/ui/overview" ? CLUSTER : url === "/config" ? {} : []];
      out.writeHead(status).end(JSON.stringify(body));
    }
  }).listen(0, "127.0.0.1");
  await once(agent, "listening");
  return agent;
}
