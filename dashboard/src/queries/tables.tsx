// Lists the running and the heaviest queries.
import type { HeaviestQueries, RunningQueries } from "../api/types";
import { Command } from "../ui/copy";
import { duration, number } from "../ui/format";
import { Mark, Notice } from "../ui/parts";
import { type Column, Table } from "../ui/table";

const elapsed = (ms?: number) => (ms === undefined ? undefined : ms < 100 ? `${number(ms)} ms` : duration(ms));
const percent = (share?: number) => (share === undefined ? undefined : `${(100 * share).toFixed(1)}%`);

function Statement({ query, facts }: { query: string; facts: (string | undefined)[] }) {
  return (
    <>
      <code>{query}</code>
      <p class="quiet">{facts.filter(Boolean).join(" · ")}</p>
    </>
  );
}

const RUNNING: Column<RunningQueries["queries"][number]>[] = [
  {
    title: "Query",
    kind: "main",
    cell: ({ query, pid, user, database, application, client_address }) => (
      <Statement query={query} facts={[`pid ${pid}`, database && `${user}@${database}`, application, client_address]} />
    ),
  },
  {
    title: "State",
    cell: ({ state, blocked_by, wait_event }) => (
      <>
        <span class="nowrap">
          <Mark health={blocked_by.length > 0 ? "critical" : state === "active" ? "good" : "warning"} />{" "}
          {blocked_by.length > 0 ? `blocked by ${blocked_by.slice(0, 3).join(", ")}` : state}
        </span>
        <p class="quiet">{wait_event}</p>
      </>
    ),
  },
  { title: "Query time", kind: "number", cell: ({ query_ms }) => elapsed(query_ms) },
  { title: "Transaction time", kind: "number", cell: ({ transaction_ms }) => elapsed(transaction_ms) },
];

export function Running({ member, total, queries }: RunningQueries) {
  const empty = `No query is running on ${member}.`;
  return (
    <>
      <Table label="Running queries" rows={queries} columns={RUNNING} keyOf={({ pid }) => pid} empty={empty} />
      {total > queries.length && (
        <p class="quiet">
          These are the oldest {queries.length} of {total} transactions.
        </p>
      )}
    </>
  );
}

const HEAVIEST: Column<HeaviestQueries["queries"][number]>[] = [
  {
    title: "Query",
    kind: "main",
    cell: ({ query, user, database }) => <Statement query={query} facts={[database && `${user}@${database}`]} />,
  },
  {
    title: "Share of time",
    kind: "number",
    cell: ({ time_share }) => (
      <>
        {percent(time_share)}
        <progress class="share" aria-hidden="true" value={time_share} />
      </>
    ),
  },
  { title: "Total time", kind: "number", cell: ({ total_ms }) => elapsed(total_ms) },
  { title: "Mean time", kind: "number", cell: ({ mean_ms }) => elapsed(mean_ms) },
  { title: "Calls", kind: "number", cell: ({ calls }) => number(calls) },
  { title: "Rows", kind: "number", cell: ({ rows }) => number(rows) },
  { title: "Cache hits", kind: "number", cell: ({ cache_hit_ratio }) => percent(cache_hit_ratio) },
];

export function Heaviest({ member, queries, setup }: HeaviestQueries) {
  if (!setup) {
    const empty = `No query has been recorded on ${member}.`;
    return (
      <Table label="Heaviest queries" rows={queries} columns={HEAVIEST} keyOf={(_, index) => index} empty={empty} />
    );
  }
  return (
    <>
      <Notice health="info">{setup.reason}</Notice>
      <ol class="numbered">
        {setup.steps.map(({ description, command }) => (
          <li key={description}>
            {description}
            {command && <Command line={command} />}
          </li>
        ))}
      </ol>
    </>
  );
}
