// Reads JSON documents from the agent, and keeps them current.
import { createContext } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import { headersOf, type Login } from "./requests";

/** The login for the documents that need one only if the cluster requires a login for reads. */
export const ReadLogin = createContext<Login | undefined>(undefined);

export interface Loaded<T> {
  /** The last successful response. It is kept while later requests fail. */
  value?: T;
  error?: string;
  /** The HTTP status of a failed request; absent if the agent has not responded. */
  status?: number;
}

interface Options<T> {
  login?: Login;
  /** The time between requests. Without it, the document is read once. */
  everyMs?: number;
  /** The document is read again whenever this value changes. */
  version?: number | string;
  timeoutMs?: number;
  /** The body of a POST request that changes nothing, such as a preview. */
  body?: object;
  /** Whether to continue polling while the browser tab is hidden. */
  whileHidden?: boolean;
  /** Returns the query string of the next request. */
  nextQuery?: (value: T) => string;
}

/** The agent may wait for another member, for etcd or for the backup repository before it responds. */
const TIMEOUT_MS = 20_000;
const SETTLE_MS = 250;

async function read<T>(path: string, login: Login | undefined, request: RequestInit): Promise<Loaded<T>> {
  try {
    const response = await fetch(path, { cache: "no-store", headers: headersOf(login), ...request });
    const { ok, status } = response;
    const body = await response.json().catch((error) => (ok ? Promise.reject(error) : {}));
    return ok ? { value: body } : { status, error: body.detail ?? body.error ?? `The status is ${status}.` };
  } catch {
    return { error: "The agent has not responded." };
  }
}

function useHidden(): boolean {
  const [hidden, setHidden] = useState(document.hidden);
  useEffect(() => {
    const update = () => setHidden(document.hidden);
    document.addEventListener("visibilitychange", update);
    return () => document.removeEventListener("visibilitychange", update);
  }, []);
  return hidden;
}

/**
 * Polls instead of streaming, because a browser allows only six connections to a host, which six tabs would use up.
 *
 * @param path undefined requests nothing.
 */
export function useDocument<T>(path: string | undefined, options: Options<T> = {}): Loaded<T> {
  const { login, everyMs, version, timeoutMs = TIMEOUT_MS, whileHidden, nextQuery } = options;
  const body = options.body && JSON.stringify(options.body);
  const key = `${path} ${body}`;
  const readLogin = useContext(ReadLogin);
  const [state, setState] = useState<Loaded<T> & { key?: string; login?: Login }>({});
  const paused = useHidden() && Boolean(everyMs) && !whileHidden;
  useEffect(() => {
    if (!path || paused) return;
    const ended = new AbortController();
    let timer = 0;
    async function poll(query: string) {
      const signal = AbortSignal.any([ended.signal, AbortSignal.timeout(timeoutMs)]);
      const news = await read<T>(path + query, login ?? readLogin, { method: body ? "POST" : "GET", body, signal });
      if (ended.signal.aborted) return;
      setState((old) => ({ key, login, value: old.key === key ? old.value : undefined, ...news }));
      if (everyMs) timer = window.setTimeout(poll, everyMs, (news.value && nextQuery?.(news.value)) || "");
    }
    poll("");
    return () => {
      ended.abort();
      clearTimeout(timer);
    };
  }, [key, login, readLogin, everyMs, version, timeoutMs, paused, nextQuery]);
  // The response for another path could show the password of another application.
  return state.key === key && state.login === login ? state : {};
}

/** Returns the value once it has stopped changing, so that typing does not send a request for each key. */
export function useSettled<T>(value: T): T {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = window.setTimeout(() => setSettled(value), SETTLE_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}

/** Appends the parameters that have a value. */
export function withQuery(path: string, query: Record<string, string | null | undefined>): string {
  const search = new URLSearchParams(Object.entries(query).filter((entry): entry is [string, string] => !!entry[1]));
  return search.size > 0 ? `${path}?${search}` : path;
}
