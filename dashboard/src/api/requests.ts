// Sends the requests that change something.
import type { Config } from "./types";

/** The credentials are kept only in this tab's memory. */
export interface Login {
  user: string;
  password: string;
}

export interface Request {
  method: "POST" | "PATCH" | "DELETE";
  path: string;
  body?: Config;
}

export interface Answer {
  ok: boolean;
  text: string;
  /** The ID of the durable operation that the request has started or cancelled. */
  operation?: string;
}

export function onMember(member: string, path: string): Request {
  return { method: "POST", path: "/ui/forward", body: { member, path } };
}

export function startOperation(kind: string, parameters: Config): Request {
  return { method: "POST", path: "/v1/operations", body: { kind, parameters } };
}

export function headersOf(login: Login): Headers {
  const headers = new Headers({
    "Content-Type": "application/json",
    "Tamada-Operator": `${encodeURIComponent(login.user) || "an anonymous user"} on the dashboard`,
  });
  if (login.user) {
    const bytes = new TextEncoder().encode(`${login.user}:${login.password}`);
    headers.set("Authorization", `Basic ${btoa(String.fromCharCode(...bytes))}`);
  }
  return headers;
}

/** The endpoints under /v1 respond with JSON, and those of Patroni's API with plain text. */
function fieldsOf(text: string): { detail?: string; id?: string; steps?: unknown; operation?: { id?: string } } {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

export async function send(login: Login, { method, path, body }: Request): Promise<Answer> {
  try {
    const response = await fetch(path, { method, headers: headersOf(login), body: body && JSON.stringify(body) });
    const text = await response.text();
    const { detail, id, steps, operation } = fieldsOf(text);
    return response.ok
      ? { ok: true, text, operation: steps ? id : operation?.id }
      : { ok: false, text: detail ?? text };
  } catch {
    return {
      ok: false,
      text: "The agent did not respond. The command may still have been executed, so check the cluster's state before you retry.",
    };
  }
}
