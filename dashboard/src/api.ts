// The types of the agent's responses, and the functions that send requests.
import { useEffect, useState } from "preact/hooks";
// dashboard/build generates this file from the agent's OpenAPI document.
import type { components } from "../target/openapi";

type Schemas = components["schemas"];

export type Member = Schemas["ClusterOverview.MemberOverview"];
/** The overview extends /cluster. TypeScript would use the narrower members of /cluster in array methods. */
export type Overview = Omit<Schemas["ClusterOverview"], "members"> & { members: Member[] };
export type Pooler = Schemas["ClusterOverview.PoolerOverview"];
export type Health = Overview["health"];
export type ClusterEvent = Schemas["ClusterEvent"];
export type Inspection = Schemas["CommandSchemas.InspectionReport"];
export type BackupOverview = Schemas["BackupOverview"];
export type Backup = Schemas["BackupDocument"];
export type Database = Schemas["DatabaseSummary"];
export type Connection = Schemas["ConnectionDocument"];

/** The dynamic configuration is free-form JSON. */
export type Json = string | number | boolean | null | Json[] | Config;
export interface Config {
  [key: string]: Json;
}

export interface Answer {
  ok: boolean;
  text: string;
}

/** The credentials are kept only in this tab's memory. */
export interface Login {
  user: string;
  password: string;
}

export interface Request {
  method: "POST" | "PATCH";
  path: string;
  body: Config;
}

export function onMember(member: string, path: string): Request {
  return { method: "POST", path: "/ui/forward", body: { member, path } };
}

function headersOf(login: Login): Headers {
  const headers = new Headers({
    "Tamada-Operator": `${encodeURIComponent(login.user) || "an anonymous user"} on the dashboard`,
  });
  if (login.user) {
    const bytes = new TextEncoder().encode(`${login.user}:${login.password}`);
    headers.set("Authorization", `Basic ${btoa(String.fromCharCode(...bytes))}`);
  }
  return headers;
}

export async function send(login: Login, { method, path, body }: Request): Promise<Answer> {
  try {
    const response = await fetch(path, { method, headers: headersOf(login), body: JSON.stringify(body) });
    return { ok: response.ok, text: await response.text() };
  } catch {
    return {
      ok: false,
      text: "The agent did not respond. The command may still have been executed, so check the cluster's state before you retry.",
    };
  }
}

const TIMEOUT_MS = 2000;

/**
 * Returns the last successful response for a path, and requests it again after `everyMs` and whenever `version` changes.
 * It polls because a browser allows only six connections to a host, which the streams of six tabs would use up.
 */
export function useDocument<T>(path: string, everyMs: number, version = 0): { value?: T; error?: string } {
  const [state, setState] = useState<{ value?: T; error?: string }>({});
  useEffect(() => {
    let wanted = true;
    let timer = 0;
    async function ask() {
      let news: typeof state;
      try {
        const response = await fetch(path, { cache: "no-store", signal: AbortSignal.timeout(TIMEOUT_MS) });
        const body = await response.json();
        news = response.ok
          ? { value: body }
          : { error: `This agent cannot report the cluster's state: ${body.error}.` };
      } catch {
        news = { error: "The agent that serves this page is not responding. Open the dashboard on another member." };
      }
      if (wanted) {
        setState(({ value }) => ({ value, ...news }));
        timer = window.setTimeout(ask, everyMs);
      }
    }
    ask();
    return () => {
      wanted = false;
      clearTimeout(timer);
    };
  }, [path, everyMs, version]);
  return state;
}

/** Reads a document that requires a login, and reads it again whenever `version` changes. */
export function usePrivate<T>(login: Login, path: string, version = 0): { value?: T; error?: string } {
  const [state, setState] = useState<{ path?: string; value?: T; error?: string }>({});
  useEffect(() => {
    let wanted = true;
    async function read(): Promise<typeof state> {
      try {
        const response = await fetch(path, { cache: "no-store", headers: headersOf(login) });
        const body = await response.json();
        return response.ok ? { value: body } : { error: body.detail };
      } catch {
        return { error: "The agent has not responded." };
      }
    }
    read().then((news) => wanted && setState({ path, ...news }));
    return () => {
      wanted = false;
    };
  }, [login, path, version]);
  // The response for another path could show the password of another application.
  return state.path === path ? state : {};
}

const BACKUPS_POLL_MS = 5000;
/** The agent waits for the repository, for the leader and for etcd before it responds. */
const BACKUPS_TIMEOUT_MS = 10_000;

async function readBackups(path: string): Promise<{ value?: BackupOverview; error?: string }> {
  try {
    const response = await fetch(path, { cache: "no-store", signal: AbortSignal.timeout(BACKUPS_TIMEOUT_MS) });
    const body = await response.json();
    if (response.ok && Array.isArray(body.backups)) return { value: body };
    // Patroni responds to an unknown path with its status document.
    return response.status === 404 || body.patroni
      ? { error: "This member runs a release without backups. Upgrade it, or open the dashboard on another member." }
      : { error: `This agent cannot report the backups. ${body.detail ?? ""}` };
  } catch {
    return { error: "The agent has not responded to the request for the backups." };
  }
}

/** Polls only while the tab is visible, because a request can make the agent list the repository. */
export function useBackups(): { value?: BackupOverview; error?: string } {
  const [state, setState] = useState<{ value?: BackupOverview; error?: string }>({});
  const [hidden, setHidden] = useState(document.hidden);
  useEffect(() => {
    const update = () => setHidden(document.hidden);
    document.addEventListener("visibilitychange", update);
    return () => document.removeEventListener("visibilitychange", update);
  }, []);
  useEffect(() => {
    let wanted = true;
    let timer = 0;
    let path = "/v1/backups";
    async function poll() {
      const news = await readBackups(path);
      // A listing from before a failover lacks the new timeline, so it is not reused for the usual minute.
      path = news.value?.recoverable === false ? "/v1/backups?max_age=10" : "/v1/backups";
      if (wanted) {
        setState(({ value }) => ({ value, ...news }));
        timer = window.setTimeout(poll, BACKUPS_POLL_MS);
      }
    }
    if (!hidden) poll();
    return () => {
      wanted = false;
      clearTimeout(timer);
    };
  }, [hidden]);
  return state;
}
