// Serves the bundled dashboard for a cluster whose responses a test chooses.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { DOCUMENTS, OPERATION } from "./samples.ts";

export interface MockRequest {
  method: string;
  url: string;
  path: string;
  body?: Record<string, unknown>;
}

const FILES: Record<string, [string, string]> = {
  "/ui": ["index.html", "text/html"],
  "/ui/app.js": ["app.js", "text/javascript"],
  "/ui/app.css": ["app.css", "text/css"],
};
const POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:";
const CHANGES_NOTHING = /\/(login|preview|plan|join-command|forward)$/;

function usualResponse({ method, path }: MockRequest): [number, object] {
  if (path.startsWith("/v1/operations/") || (method === "POST" && path === "/v1/operations")) return [200, OPERATION];
  const document = method === "GET" ? DOCUMENTS[path] : {};
  return document ? [200, document] : [404, { detail: "There is no such endpoint." }];
}

/** @param respond returns the status and the body, or nothing for the response of a healthy cluster. */
export async function mockAgent(respond: (request: MockRequest) => [number, object] | undefined) {
  /** The requests that would have changed something, with their bodies. */
  const changes: [string, unknown][] = [];
  const server = createServer(async (incoming, out) => {
    const { url = "", method = "" } = incoming;
    const file = FILES[url];
    if (file) {
      out.writeHead(200, { "Content-Type": file[1], "Content-Security-Policy": POLICY });
      out.end(readFileSync(`target/ui/${file[0]}`));
      return;
    }
    const sent = await text(incoming).catch(() => "");
    const request = { method, url, path: url.replace(/\?.*/, ""), body: sent ? JSON.parse(sent) : undefined };
    if (method !== "GET" && !CHANGES_NOTHING.test(url)) changes.push([`${method} ${url}`, request.body]);
    const [status, body] = respond(request) ?? usualResponse(request);
    out.writeHead(status).end(JSON.stringify(body));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/ui`, changes, close: () => server.close() };
}
