// Shows the Queries tab. Queries and logs may contain data, so it requires a login.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useDocument, useSettled, withQuery } from "../api/documents";
import type { HeaviestQueries, LogExcerpt, RunningQueries } from "../api/types";
import { useDashboard } from "../shell/context";
import { Private } from "../shell/login";
import { link, type Route } from "../shell/route";
import { Page, Pending, Views } from "../ui/parts";
import { MemberSelect, QuerySearch, QuerySelect } from "../ui/select";
import { Inspect } from "./inspect";
import { Log } from "./log";
import { Heaviest, Running } from "./tables";

const POLL_MS = 3000;

const VIEWS = { "": "Running", heaviest: "Heaviest", logs: "Logs" };
const ORDERS: [string, string][] = [
  ["", "By total time"],
  ["mean_time", "By mean time"],
  ["calls", "By calls"],
  ["rows", "By rows"],
];
const SOURCES: [string, string][] = [
  ["", "PostgreSQL"],
  ["agent", "Agent"],
];
const LEVELS: [string, string][] = [
  ["", "All levels"],
  ["warning", "Warnings and errors"],
  ["error", "Errors"],
];

interface Props<T> {
  route: Route;
  path: string;
  query?: Record<string, string | null>;
  filters?: ComponentChildren;
  show: (value: T) => ComponentChildren;
}

function Polled<T>({ route, path, query, filters, show }: Props<T>) {
  const { cluster, login } = useDashboard();
  const [isLive, setLive] = useState(true);
  const member = route.query.get("member");
  const { value, error, status } = useDocument<T>(withQuery(path, { member, ...query }), {
    login,
    everyMs: isLive ? POLL_MS : undefined,
  });
  return (
    <div class="card">
      <div class="buttons">
        <MemberSelect route={route} />
        {filters}
        <label class="check last">
          <input type="checkbox" checked={isLive} onChange={(event) => setLive(event.currentTarget.checked)} />
          Refresh automatically
        </label>
      </div>
      {status === 501 || status === 403 ? (
        <Inspect member={member ?? cluster.leader ?? cluster.tamada.member} reason={error} />
      ) : (
        (error || !value) && <Pending error={error} />
      )}
      {value && show(value)}
    </div>
  );
}

function View({ route }: { route: Route }) {
  const { view, query } = route;
  const contains = useSettled(query.get("contains"));
  if (view === "heaviest")
    return (
      <Polled<HeaviestQueries>
        key={view}
        route={route}
        path="/v1/queries/heaviest"
        query={{ order: query.get("order") }}
        filters={<QuerySelect route={route} name="order" label="Order" options={ORDERS} />}
        show={(value) => <Heaviest {...value} />}
      />
    );
  if (view === "logs")
    return (
      <Polled<LogExcerpt>
        key={view}
        route={route}
        path="/v1/logs"
        query={{ source: query.get("source"), level: query.get("level"), contains }}
        filters={
          <>
            <QuerySelect route={route} name="source" label="Log" options={SOURCES} />
            <QuerySelect route={route} name="level" label="Level" options={LEVELS} />
            <QuerySearch route={route} name="contains" label="Filter the log" />
          </>
        }
        show={(value) => <Log {...value} />}
      />
    );
  return <Polled<RunningQueries> route={route} path="/v1/queries/running" show={(value) => <Running {...value} />} />;
}

export function QueriesTab({ route }: { route: Route }) {
  const member = route.query.get("member");
  const views = <Views route={route} views={VIEWS} href={(view) => link("queries", view, { member })} />;
  return (
    <Page title="Queries" actions={views}>
      <Private reason="Queries and logs can contain data." to="operator">
        <View route={route} />
      </Private>
    </Page>
  );
}
