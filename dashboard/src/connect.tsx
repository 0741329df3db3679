// Shows the connection strings of a database for common drivers, and the CA certificate.
import { useState } from "preact/hooks";
import { shellWord } from "./actions";
import { type Connection, type Database, type Login, usePrivate } from "./api";
import { Mark } from "./parts";

/** @param name the variable with the main URL. */
type Snippet = (connection: Connection, name: string) => string;

const DRIVERS: Record<string, Snippet> = {
  URL: ({ variables }, name) => `${variables[name]}`,
  "Environment variables": ({ variables }) =>
    Object.entries(variables)
      .map(([name, value]) => `${name}=${shellWord(value)}`)
      .join("\n"),
  psql: ({ variables }, name) => `psql ${shellWord(`${variables[name]}`)}`,
  JDBC: ({ jdbc_urls }, name) => `${jdbc_urls[name]}`,
  psycopg: ({ variables }, name) =>
    `import psycopg\n\nconnection = psycopg.connect(${JSON.stringify(variables[name])})`,
  "node-postgres": ({ variables }, name) => nodePostgres(`${variables[name]}`),
};

/** node-postgres accepts only one host, so the snippet tries the hosts in turn. */
function nodePostgres(url: string): string {
  const hosts = /@([^/]+)/.exec(url)?.[1] ?? "";
  const urls = hosts.split(",").map((host) => JSON.stringify(url.replace(hosts, host)));
  if (urls.length === 1) return `import pg from "pg";\n\nconst pool = new pg.Pool({ connectionString: ${urls[0]} });`;
  const isSuitable = url.includes("=read-write") ? "!rows[0].standby" : "rows.length > 0";
  return `import pg from "pg";

const urls = [
  ${urls.join(",\n  ")},
];

export async function connect() {
  for (const connectionString of urls) {
    const client = new pg.Client({ connectionString, connectionTimeoutMillis: 3000 });
    client.on("error", (error) => console.error(error.message));
    try {
      await client.connect();
      const { rows } = await client.query("SELECT pg_is_in_recovery() AS standby");
      if (${isSuitable}) return client;
    } catch (error) {
      console.error(error.message);
    }
    await client.end();
  }
  throw new Error("no server is available");
}`;
}

/** A page over plain HTTP has no navigator.clipboard, and the text on the page may be masked. */
function copy(text: string) {
  const fill = (event: ClipboardEvent) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill, { once: true });
  document.execCommand("copy");
}

function masked(text: string, { variables }: Connection): string {
  const passwords = Object.values(variables).flatMap(
    (value) => /^postgresql:\/\/[^:]+:([^@]+)@/.exec(value)?.[1] ?? [],
  );
  return passwords.reduce((rest, password) => rest.replaceAll(password, "••••••••"), text);
}

export function Connect({ database, login }: { database: Database; login: Login }) {
  const [application, setApplication] = useState("");
  const [driver, setDriver] = useState("URL");
  const [showsPasswords, setShowsPasswords] = useState(false);
  const query = application && `?application=${encodeURIComponent(application)}`;
  const path = `/v1/databases/${encodeURIComponent(database.name)}/variables${query}`;
  const { value: connection, error } = usePrivate<Connection>(login, path);
  const text = connection && DRIVERS[driver]?.(connection, Object.keys(connection.jdbc_urls)[0] ?? "");
  return (
    <>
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
      {error && (
        <p role="alert">
          <Mark health="critical" /> {error}
        </p>
      )}
      {connection && text && (
        <>
          <pre>{showsPasswords ? text : masked(text, connection)}</pre>
          <div class="buttons">
            <button type="button" class="primary" onClick={() => copy(text)}>
              Copy
            </button>
            <button type="button" onClick={() => setShowsPasswords(!showsPasswords)}>
              {showsPasswords ? "Hide passwords" : "Show passwords"}
            </button>
          </div>
          {connection.notes.map((note) => (
            <p key={note} class="quiet">
              {note}
            </p>
          ))}
          {connection.ca_certificate && (
            <p>
              <a
                download="tamada-ca.pem"
                href={`data:application/x-pem-file,${encodeURIComponent(connection.ca_certificate)}`}
              >
                Download the CA certificate
              </a>
            </p>
          )}
        </>
      )}
    </>
  );
}
