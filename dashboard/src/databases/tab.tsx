// Shows the Databases tab. The names of the databases are private, so it requires a login.

import { useDocument } from "../api/documents";
import type { Database, DatabaseDetails } from "../api/types";
import { useDashboard, useReadOnlyRegion } from "../shell/context";
import { Private } from "../shell/login";
import { Allowed } from "../shell/roles";
import { link, type Route } from "../shell/route";
import { bytes, plural } from "../ui/format";
import { Card, Mark, Notice, Page, Pending, Time } from "../ui/parts";
import { type Column, Table } from "../ui/table";
import { CreateForm, DatabaseMenu, databasePath } from "./actions";
import { Connect } from "./connect";
import { Imports } from "./imports";

const STATES: Record<string, string> = {
  creating: "Its creation has not finished. Create it again.",
  importing: "It is being imported. Applications cannot connect to it yet.",
  missing: "It was dropped with SQL. Drop it here too, to remove its logins.",
  unmanaged: "Tamada does not manage it. To add logins, adopt it.",
};

/** The list is not polled, because PostgreSQL reads the size of every file for it. */
export function useDatabases() {
  const { login, version } = useDashboard();
  return useDocument<{ databases: Database[] }>(login && "/v1/databases", { login, version });
}

function Remark({ state, drop_at }: Database) {
  if (!drop_at) return STATES[state] ? <p class="quiet">{STATES[state]}</p> : null;
  return (
    <p class="quiet">
      <Mark health="warning" /> It is disabled, and will be dropped at <Time at={drop_at} />.
    </p>
  );
}

function RowActions({ database }: { database: Database }) {
  const { open } = useDashboard();
  const { name, state } = database;
  return (
    <div class="buttons end">
      <Allowed to="admin">
        {state === "ready" && (
          <button
            type="button"
            aria-label={`Connect to ${name}`}
            onClick={() => open(`Connect: ${name}`, <Connect database={database} />)}
          >
            Connect
          </button>
        )}
      </Allowed>
      <DatabaseMenu database={database} />
    </div>
  );
}

const COLUMNS: Column<Database>[] = [
  {
    title: "Name",
    kind: "main",
    cell: (database) => (
      <>
        <strong>
          {database.state === "unmanaged" ? (
            database.name
          ) : (
            <a href={link("databases", database.name)}>{database.name}</a>
          )}
        </strong>
        <Remark {...database} />
      </>
    ),
  },
  { title: "Owner", cell: ({ owner }) => owner },
  { title: "Applications", cell: ({ applications }) => applications.join(", ") || "none" },
  { title: "Size", kind: "number", cell: ({ size_bytes }) => bytes(size_bytes) },
  { title: "Connections", kind: "number", cell: ({ connections }) => connections },
  { title: "Actions", kind: "actions", cell: (database) => <RowActions database={database} /> },
];

const LOGIN_COLUMNS: Column<DatabaseDetails["logins"][number]>[] = [
  { title: "Role", kind: "main", cell: ({ role }) => <code>{role}</code> },
  { title: "Application", cell: ({ application }) => application ?? "none" },
  { title: "Access", cell: ({ read_only }) => (read_only ? "read-only" : "read-write") },
  {
    title: "State",
    cell: ({ state, valid_until }) =>
      state === "previous" && valid_until ? (
        <>
          valid until <Time at={valid_until} />
        </>
      ) : (
        state
      ),
  },
  { title: "Sessions", kind: "number", cell: ({ clients }) => clients.reduce((sum, one) => sum + one.sessions, 0) },
];

function OneDatabase({ name }: { name: string }) {
  const { login, version } = useDashboard();
  const { value, error } = useDocument<DatabaseDetails>(databasePath(name), { login, version });
  const rotating = value?.logins.some(({ state }) => state === "previous");
  const actions = (
    <>
      <a class="button" href={link("databases")}>
        All databases
      </a>
      {value && <DatabaseMenu database={value.database} rotating={rotating} text="Actions" />}
    </>
  );
  return (
    <Page title={`Database ${name}`} actions={actions}>
      {(error || !value) && <Pending error={error} />}
      {value && (
        <>
          <p class="quiet">
            {bytes(value.database.size_bytes)} · {plural(value.database.connections, "connection")} · owned by{" "}
            {value.database.owner} · created at <Time at={value.created_at} />
          </p>
          <Remark {...value.database} />
          {value.drop?.problem && <Notice health="warning">{value.drop.problem}</Notice>}
          {value.database.state === "ready" && (
            <Allowed to="admin">
              <Card title="Connect">
                <Connect database={value.database} />
              </Card>
            </Allowed>
          )}
          <Card title="Logins">
            <Table
              label="Logins"
              rows={value.logins}
              columns={LOGIN_COLUMNS}
              keyOf={({ role }) => role}
              empty="None."
            />
          </Card>
        </>
      )}
    </Page>
  );
}

function AllDatabases() {
  const { login, open, refresh } = useDashboard();
  const { value, error } = useDatabases();
  const readOnly = useReadOnlyRegion();
  const actions = login && (
    <>
      <button type="button" onClick={refresh}>
        Refresh
      </button>
      {!readOnly && (
        <Allowed to="admin">
          <button type="button" class="primary" onClick={() => open("Create a database", <CreateForm />)}>
            Create a database
          </button>
        </Allowed>
      )}
    </>
  );
  return (
    <Page title="Databases" actions={actions}>
      {readOnly && (
        <Notice health="info">This region is read-only. Manage the databases in the region {readOnly.other}.</Notice>
      )}
      <Private reason="The names and the connection strings of the databases are private.">
        <Imports databases={value?.databases} />
        {(error || !value) && <Pending error={error} />}
        {value && (
          <div class="card">
            <Table
              label="Databases"
              rows={value.databases}
              columns={COLUMNS}
              keyOf={({ name }) => name}
              empty="The cluster has no databases for applications yet."
            />
          </div>
        )}
      </Private>
    </Page>
  );
}

export function DatabasesTab({ route }: { route: Route }) {
  const { login } = useDashboard();
  return login && route.view ? <OneDatabase name={route.view} /> : <AllDatabases />;
}
