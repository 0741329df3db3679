// The fragment of the URL selects the view, as in #queries/logs?member=db2, so that each view can be bookmarked.
import { useEffect, useState } from "preact/hooks";
import { withQuery } from "../api/documents";

export interface Route {
  tab: string;
  /** The part of the path after the tab; empty for the tab's first view. */
  view: string;
  query: URLSearchParams;
}

export function link(tab: string, view = "", query: Record<string, string | null> = {}): string {
  return withQuery(`#${tab}${view && `/${encodeURIComponent(view)}`}`, query);
}

/** Changes parameters of the current view without adding an entry to the browser's history. */
export function setQuery({ tab, view, query }: Route, changes: Record<string, string>) {
  history.replaceState(null, "", link(tab, view, { ...Object.fromEntries(query), ...changes }));
  dispatchEvent(new Event("hashchange"));
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export function useRoute(): Route {
  const [fragment, setFragment] = useState(location.hash);
  useEffect(() => {
    const update = () => setFragment(location.hash);
    addEventListener("hashchange", update);
    update();
    return () => removeEventListener("hashchange", update);
  }, []);
  const [, tab = "", view = "", query = ""] = /^#([^/?]*)\/?([^?]*)\??(.*)/.exec(fragment) ?? [];
  return { tab, view: decoded(view), query: new URLSearchParams(query) };
}
