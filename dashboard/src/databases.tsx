// Lists the databases. Their names are private, so this view requires a login.
import { useState } from "preact/hooks";
import { type Database, type Login, usePrivate } from "./api";
import { Connect } from "./connect";
import { Command } from "./forms";
import { bytes, Card, Dialog, Mark, Time } from "./parts";

/** The list is not polled, because PostgreSQL reads the size of every file for it. */
export function Databases({ login, version }: { login: Login; version: number }) {
  const [refreshes, setRefreshes] = useState(0);
  const { value, error } = usePrivate<{ databases: Database[] }>(login, "/v1/databases", version + refreshes);
  const [chosen, setChosen] = useState<Database>();
  return (
    <Card title="Databases">
      {error && (
        <p role="alert">
          <Mark health="critical" /> {error}
        </p>
      )}
      {!value && !error && <p role="status">Loading…</p>}
      {value?.databases.length === 0 && (
        <>
          <p>The cluster has no databases for applications. To create one, run this on a node:</p>
          <Command line="tamada db create shop" />
        </>
      )}
      <ul class="databases">
        {value?.databases.map((database) => (
          <li key={database.name} class="row">
            <Summary {...database} />
            {database.state === "ready" && (
              <button type="button" aria-label={`Connect to ${database.name}`} onClick={() => setChosen(database)}>
                Connect
              </button>
            )}
          </li>
        ))}
      </ul>
      <button type="button" onClick={() => setRefreshes(refreshes + 1)}>
        Refresh
      </button>
      {chosen && (
        <Dialog title={`Connect: ${chosen.name}`} onClose={() => setChosen(undefined)}>
          <Connect database={chosen} login={login} />
        </Dialog>
      )}
    </Card>
  );
}

const STATES: Record<string, string> = {
  creating: "Its creation has not finished. Run tamada db create again.",
  missing: "It was dropped with SQL. Run tamada db drop to remove its logins.",
  unmanaged: "Tamada does not manage it. To add logins, run tamada db create with --adopt.",
};

function Summary({ name, owner, state, size_bytes, connections, applications, drop_at }: Database) {
  return (
    <div>
      <strong>{name}</strong>{" "}
      <span class="quiet">
        {bytes(size_bytes)} · connections: {connections} · owner: {owner}
      </span>
      <div>
        {drop_at ? (
          <>
            <Mark health="warning" /> It is disabled, and will be dropped at <Time at={drop_at} />. To keep it, run
            tamada db undrop.
          </>
        ) : (
          (STATES[state] ?? `Applications: ${applications.join(", ") || "none"}`)
        )}
      </div>
    </div>
  );
}
