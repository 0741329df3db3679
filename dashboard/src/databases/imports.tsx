// Shows the progress of imports, and why an import has failed.
import { useEffect, useRef } from "preact/hooks";
import { shellLine } from "../actions/action";
import { useDocument } from "../api/documents";
import type { Database, Import, ImportList } from "../api/types";
import { useDashboard } from "../shell/context";
import { Command } from "../ui/copy";
import { bytes, duration, number } from "../ui/format";
import { Card, Notice } from "../ui/parts";

const POLL_MS = 2000;
const ENDED: Import["state"][] = ["finished", "cancelled", "failed"];
/** These states have nothing to count, so the message says what is happening. */
const WITH_MESSAGE: Import["state"][] = ["preparing", "undoing"];

function figuresOf({ method, state, progress, lag_bytes, retained_wal_bytes }: Import) {
  const total = progress?.total_bytes ? ` of ${bytes(progress.total_bytes)}` : "";
  const remaining = progress?.remaining_seconds;
  return Object.entries({
    Method: method,
    State: state.replaceAll("_", " "),
    Tables: progress && `${number(progress.tables)} of ${number(progress.total_tables)}`,
    Data: progress && bytes(progress.bytes) + total,
    Lag: lag_bytes !== undefined && bytes(lag_bytes),
    "Retained WAL": retained_wal_bytes !== undefined && bytes(retained_wal_bytes),
    "Remaining time": remaining !== undefined && `about ${duration(Math.max(2, remaining) * 1000)}`,
  }).filter(([, value]) => value);
}

function ActiveImport({ status }: { status: Import }) {
  const { database, source, state, message, progress, problems } = status;
  return (
    <Card title={`Import of ${database}`}>
      <p class="quiet">Source: {source}</p>
      <dl class="figures">
        {figuresOf(status).map(([title, value]) => (
          <div key={title}>
            <dt>{title}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {progress && progress.total_bytes > 0 && (
        <progress aria-label="Copied data" value={progress.bytes} max={progress.total_bytes} />
      )}
      {WITH_MESSAGE.includes(state) && message && <p class="quiet">{message}</p>}
      {problems.map((problem) => (
        <Notice key={problem} health="warning">
          {problem}
        </Notice>
      ))}
      {state === "in_step" && (
        <>
          <p>The copy is verified and follows the source. To stop writes in the source and open the database, run:</p>
          <Command line={shellLine(["db", "import", "finish", database])} />
        </>
      )}
    </Card>
  );
}

/** The list of databases is not polled, so it must be read again when an import changes its state. */
function useRefreshOnChange(imports?: Import[]) {
  const { refresh } = useDashboard();
  const states = imports?.map(({ operation, state }) => `${operation} ${state}`).join();
  const previous = useRef(states);
  useEffect(() => {
    if (previous.current !== undefined && previous.current !== states) refresh();
    previous.current = states;
  }, [states]);
}

/** @param databases undefined until the list has been read. */
export function Imports({ databases }: { databases?: Database[] }) {
  const { login } = useDashboard();
  const { value, error, status } = useDocument<ImportList>(login && "/v1/imports", { login, everyMs: POLL_MS });
  useRefreshOnChange(value?.imports);
  // An agent of an earlier release responds with 404.
  if (!value || status === 404) return null;
  const active = value.imports.filter(({ state }) => !ENDED.includes(state));
  const failed = value.imports.filter(
    ({ state, database }) => state === "failed" && databases?.every(({ name }) => name !== database),
  );
  return (
    <>
      {error && active.length > 0 && <Notice health="warning">The progress below is out of date. {error}</Notice>}
      {active.map((one) => (
        <ActiveImport key={one.database} status={one} />
      ))}
      {failed.map(({ database, source, message }) => (
        <Notice key={database} health="critical">
          The import of <strong>{database}</strong> from {source} has failed. {message}
        </Notice>
      ))}
    </>
  );
}
