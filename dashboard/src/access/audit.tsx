// Shows the latest entries of the audit log, the newest first. Any client can choose parts of their texts.
import { shellLine } from "../actions/action";
import type { AuditEntry } from "../api/types";
import { useDashboard } from "../shell/context";
import type { Route } from "../shell/route";
import { Command } from "../ui/copy";
import { number } from "../ui/format";
import { Mark, Notice, Pending, Time, type Tone } from "../ui/parts";
import { QuerySearch, QuerySelect } from "../ui/select";
import { type Column, Table } from "../ui/table";
import { useAccessList } from "./documents";

/** The agent returns no more entries than these. */
const LIMIT = 500;

const CATEGORIES: [string, string][] = [
  ["", "All categories"],
  ["change", "Changes"],
  ["password", "Password reads"],
  ["refused", "Refused requests"],
  ["unauthenticated", "Unauthenticated requests"],
];

function toneOf(result: string): Tone {
  if (result.startsWith("succeeded")) return "good";
  if (result.startsWith("failed")) return "critical";
  return /^(refused|not recorded)/.test(result) ? "warning" : "info";
}

function Actor({ actor, verified_by, claimed_name }: AuditEntry) {
  return (
    <>
      {actor}
      {verified_by !== "none" && verified_by !== actor && <span class="quiet"> ({verified_by})</span>}
      {claimed_name && <p class="quiet">claimed: {claimed_name}</p>}
    </>
  );
}

const COLUMNS: Column<AuditEntry>[] = [
  {
    title: "Action",
    kind: "main",
    cell: ({ action, details }) => (
      <>
        <code>{action}</code>
        {details && <p class="quiet">{details}</p>}
      </>
    ),
  },
  { title: "Actor", cell: (entry) => <Actor {...entry} /> },
  {
    title: "From",
    cell: ({ source, member }) => (
      <>
        {source}
        {member && <p class="quiet">on {member}</p>}
      </>
    ),
  },
  {
    title: "Result",
    cell: ({ result, count }) => (
      <>
        <Mark health={toneOf(result)} /> {result}
        {count > 1 && ` (${number(count)} times)`}
      </>
    ),
  },
  { title: "Time", cell: ({ time }) => <Time at={time} /> },
];

function contains({ actor, claimed_name, source, member, action, details, result }: AuditEntry, text: string): boolean {
  return [actor, claimed_name, source, member, action, details, result].join(" ").toLowerCase().includes(text);
}

export function AuditLog({ route }: { route: Route }) {
  const { refresh } = useDashboard();
  const { value: entries, error } = useAccessList<AuditEntry>(`/v1/audit?limit=${LIMIT}`, "entries");
  const category = CATEGORIES.find(([name]) => name === route.query.get("category"))?.[0];
  const filter = (route.query.get("filter") ?? "").toLowerCase();
  const found = entries?.filter((one) => (!category || one.category === category) && contains(one, filter)).reverse();
  const cutOffAt = entries?.length === LIMIT && entries[0]?.time;
  return (
    <div class="card audit">
      <div class="buttons">
        <QuerySelect route={route} name="category" label="Category" options={CATEGORIES} />
        <QuerySearch route={route} name="filter" label="Filter the audit log" />
        <button type="button" onClick={refresh}>
          Refresh
        </button>
      </div>
      {cutOffAt && (
        <Notice health="info">
          <p>
            The dashboard searches only the latest {LIMIT} entries, which begin at <Time at={cutOffAt} />. To export the
            older ones too, run:
          </p>
          <Command
            line={shellLine(["access", "audit", ...(category ? ["--category", category] : []), "--format", "jsonl"])}
          />
        </Notice>
      )}
      {found ? (
        <Table
          label="Audit log"
          rows={found}
          columns={COLUMNS}
          keyOf={({ id }) => id}
          empty={entries?.length ? "No entry matches." : "The audit log is empty."}
        />
      ) : (
        <Pending error={error} />
      )}
    </div>
  );
}
