// Shows the connection strings of a database for common drivers, and the CA certificate.
import { useState } from "preact/hooks";
import { shellWord } from "../actions/action";
import { useDocument } from "../api/documents";
import type { Connection, Database } from "../api/types";
import { useDashboard } from "../shell/context";
import { CopyButton } from "../ui/copy";
import { Notice } from "../ui/parts";
import { databasePath } from "./actions";

/** @param name the variable with the main URL. */
type Snippet = (connection: Connection, name: string) => string;

function printedFor(driver: string): Snippet {
  return ({ drivers }) =>
    drivers?.[driver] ?? "The leader runs an earlier release, which has no example for this driver.";
}

const DRIVERS: Record<string, Snippet> = {
  URL: ({ variables }, name) => `${variables[name]}`,
  "Environment variables": ({ variables }) =>
    Object.entries(variables)
      .map(([name, value]) => `${name}=${shellWord(value)}`)
      .join("\n"),
  psql: ({ variables }, name) => `psql ${shellWord(`${variables[name]}`)}`,
  JDBC: ({ drivers, jdbc_urls }, name) => drivers?.jdbc ?? `${jdbc_urls[name]}`,
  psycopg: printedFor("psycopg"),
  "node-postgres": printedFor("node-postgres"),
  asyncpg: printedFor("asyncpg"),
  pgx: printedFor("pgx"),
};

function masked(text: string, { variables }: Connection): string {
  const passwords = Object.values(variables).flatMap(
    (value) => /^postgresql:\/\/[^:]+:([^@]+)@/.exec(value)?.[1] ?? [],
  );
  return passwords.reduce((rest, password) => rest.replaceAll(password, "••••••••"), text);
}

export function Connect({ database }: { database: Database }) {
  const { login, version } = useDashboard();
  const [chosen, setApplication] = useState("");
  const application = database.applications.includes(chosen) ? chosen : "";
  const [driver, setDriver] = useState("URL");
  const [showsPasswords, setShowsPasswords] = useState(false);
  const query = application && `?application=${encodeURIComponent(application)}`;
  const path = `${databasePath(database.name)}/variables${query}`;
  const { value: connection, error } = useDocument<Connection>(path, { login, version });
  const text = connection && DRIVERS[driver]?.(connection, Object.keys(connection.jdbc_urls)[0] ?? "");
  return (
    <div class="stack">
      <div class="fields">
        <label>
          Login
          <select value={application} onChange={(event) => setApplication(event.currentTarget.value)}>
            <option value="">The database's own login</option>
            {database.applications.map((name) => (
              <option key={name} value={name}>
                Application {name}
              </option>
            ))}
          </select>
        </label>
        <label>
          Driver
          <select value={driver} onChange={(event) => setDriver(event.currentTarget.value)}>
            {Object.keys(DRIVERS).map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
      </div>
      {error && <Notice health="critical">{error}</Notice>}
      {connection && text && (
        <>
          <pre>{showsPasswords ? text : masked(text, connection)}</pre>
          <div class="buttons">
            <CopyButton text={text} class="primary">
              Copy
            </CopyButton>
            <button type="button" onClick={() => setShowsPasswords(!showsPasswords)}>
              {showsPasswords ? "Hide passwords" : "Show passwords"}
            </button>
            {connection.ca_certificate && (
              <a
                class="button"
                download="tamada-ca.pem"
                href={`data:application/x-pem-file,${encodeURIComponent(connection.ca_certificate)}`}
              >
                Download the CA certificate
              </a>
            )}
          </div>
          {connection.notes.map((note) => (
            <p key={note} class="quiet">
              {note}
            </p>
          ))}
        </>
      )}
    </div>
  );
}
