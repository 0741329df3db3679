// What the agent answers, and how it is asked.
import { useEffect, useState } from "preact/hooks";

export type Health = "good" | "warning" | "critical";
export type Json = string | number | boolean | null | Json[] | Config;
export interface Config {
  [key: string]: Json;
}

export interface Member {
  name: string;
  role: string;
  state: string;
  candidate: boolean;
  host?: string;
  port?: number;
  timeline?: number;
  upstream?: string;
  lag_bytes?: number;
  trouble?: string;
  /** Why it is stopped or not streaming through no fault of its own. */
  waiting?: string;
  why_not?: string;
  doing?: string;
  guard?: string;
  watchdog?: string;
  pending_restart?: boolean;
  pending_restart_reason?: Record<string, { old_value: string; new_value: string }>;
}

export interface Pooler {
  member: string;
  access: "read-write" | "read-only";
  state: "off" | "failing" | "paused" | "serving" | "unknown";
  target?: string;
  trouble?: string;
  clients?: number;
  waiting?: number;
}

export interface Overview {
  scope: string;
  sentence: string;
  health: Health;
  leader?: string;
  since?: string;
  time: string;
  revision: number;
  age_ms: number;
  ttl: number;
  pause?: boolean;
  needs_password: boolean;
  last_event: number;
  members: Member[];
  leader_change?: { kind: "failover" | "switchover" };
  etcd: string[];
  etcd_state: { health: Health | "info"; sentence: string };
  proxies: { address: string; age_ms: number; haproxy?: { node: string; routes: boolean; sessions: number } }[];
  poolers?: Pooler[];
  trend: [secondsAgo: number, walPerSecond: number, lag: number][];
  tamada: { member: string; version: string; store_failure?: string; pause?: { reason?: string; until?: string } };
  membership?: { nodes: { name: string; etcd: string }[] };
  scheduled_switchover?: { at: string };
}

export interface ClusterEvent {
  id: string;
  time: string;
  kind: string;
  severity: "info" | "warning" | "critical";
  text: string;
  reason: string;
  rule: string;
  actor: string;
  phases: Record<string, number>;
}

export interface Answer {
  ok: boolean;
  text: string;
}

/** Kept in this tab's memory, and nowhere else. */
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

export async function send(login: Login, { method, path, body }: Request): Promise<Answer> {
  const headers = new Headers({
    "Tamada-Operator": `${encodeURIComponent(login.user) || "somebody"} on the dashboard`,
  });
  if (login.user) {
    const bytes = new TextEncoder().encode(`${login.user}:${login.password}`);
    headers.set("Authorization", `Basic ${btoa(String.fromCharCode(...bytes))}`);
  }
  try {
    const response = await fetch(path, { method, headers, body: JSON.stringify(body) });
    return { ok: response.ok, text: await response.text() };
  } catch {
    return { ok: false, text: "The agent has not answered. The command may have been carried out all the same." };
  }
}

const PATIENCE_MS = 2000;

/**
 * The last good answer to a path, asked for again after `everyMs` and whenever `version` changes. It polls because a
 * browser keeps six connections to a host, which streams would use up with six tabs.
 */
export function useDocument<T>(path: string, everyMs: number, version = 0): { value?: T; error?: string } {
  const [state, setState] = useState<{ value?: T; error?: string }>({});
  useEffect(() => {
    let wanted = true;
    let timer = 0;
    async function ask() {
      let news: typeof state;
      try {
        const response = await fetch(path, { cache: "no-store", signal: AbortSignal.timeout(PATIENCE_MS) });
        const body = await response.json();
        news = response.ok ? { value: body } : { error: `This agent cannot tell: ${body.error}.` };
      } catch {
        news = { error: "The agent that serves this page does not answer. Every other member serves it, too." };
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
