// Sends the requests that change something.
import type { Config } from "./types";

export type Role = "viewer" | "operator" | "admin";

/** The credentials are kept only in this tab's memory. A token is sent as the password of any user. */
export interface Login {
  user: string;
  password: string;
  /** The name and the role that the agent has verified. */
  name?: string;
  role?: Role;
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

/** X-Requested-With keeps the agent from making the browser prompt for a password. */
export function headersOf(login: Login | undefined): Headers {
  const headers = new Headers({ "Content-Type": "application/json", "X-Requested-With": "XMLHttpRequest" });
  if (!login) return headers;
  headers.set(
    "Tamada-Operator",
    `${encodeURIComponent(login.name || login.user) || "an anonymous user"} on the dashboard`,
  );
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
