// Defines the actions on databases and their logins.

import { useState } from "preact/hooks";
import type { Action, Condition } from "../actions/action";
import { ActionForm } from "../actions/form";
import type { Database, Overview } from "../api/types";
import { useDashboard, useReadOnlyRegion } from "../shell/context";
import { Allowed } from "../shell/roles";
import { Menu, MenuItem } from "../ui/menu";

export const databasePath = (name: string) => `/v1/databases/${encodeURIComponent(name)}`;

const hasLeader = (cluster: Overview): Condition => [
  Boolean(cluster.leader),
  "A member is the leader.",
  "No member is the leader.",
];
const isName = (name: string): Condition => [
  /^\w[\w-]{0,62}$/.test(name),
  "The name is valid.",
  "The name must have 1 to 63 ASCII letters, digits, underscores or hyphens, and must not begin with a hyphen.",
];

function create(cluster: Overview, name: string, extensions: string[], adopt = false): Action {
  return {
    verb: adopt ? "Adopt" : "Create",
    conditions: [hasLeader(cluster), isName(name)],
    interruption: "None. The database gets its own logins for reading and for writing.",
    command: [
      "db",
      "create",
      name,
      ...extensions.flatMap((one) => ["--extension", one]),
      ...(adopt ? ["--adopt"] : []),
    ],
    outcome: `The database ${name} is ready. Select Connect to see its connection strings.`,
    request: { method: "POST", path: "/v1/databases", body: { name, extensions, adopt } },
  };
}

function rotate(cluster: Overview, name: string, finish: boolean): Action {
  return {
    verb: finish ? "Revoke" : "Rotate",
    conditions: [hasLeader(cluster)],
    interruption: finish
      ? "Applications that still use the previous logins can no longer connect."
      : "None. The previous logins stay valid for 24 hours. Give the applications their new connection strings in that time.",
    command: ["db", "rotate", name, ...(finish ? ["--finish"] : [])],
    outcome: finish ? "The previous logins have been revoked." : `The database ${name} has new logins.`,
    destructive: finish,
    request: { method: "POST", path: `${databasePath(name)}/rotate`, body: { finish } },
  };
}

function drop(cluster: Overview, { name, dedicated }: Database): Action {
  return {
    verb: "Drop",
    conditions: [hasLeader(cluster)],
    interruption: `All sessions of ${name} are terminated, and the database is disabled. After 24 hours, it is dropped permanently${dedicated ? `, and the cluster ${cluster.scope} is destroyed` : ""}. Until then, you can cancel the drop.`,
    command: ["db", "drop", name],
    outcome: `The database ${name} is disabled, and will be dropped in 24 hours.`,
    destructive: true,
    confirmation: dedicated ? ["the cluster's name", cluster.scope] : ["the database's name", name],
    request: { method: "POST", path: `${databasePath(name)}/drop`, body: dedicated ? { confirm: cluster.scope } : {} },
  };
}

function undrop(cluster: Overview, name: string): Action {
  return {
    verb: "Cancel the drop",
    conditions: [hasLeader(cluster)],
    interruption: "None. The database accepts connections again.",
    command: ["db", "undrop", name],
    outcome: `The database ${name} accepts connections again.`,
    request: { method: "POST", path: `${databasePath(name)}/undrop`, body: {} },
  };
}

function detach(cluster: Overview, name: string, application: string): Action {
  return {
    verb: "Detach",
    conditions: [hasLeader(cluster)],
    interruption: `The logins of ${application} are revoked, and its sessions are terminated.`,
    command: ["db", "detach", name, "--app", application],
    outcome: `The application ${application} is detached.`,
    destructive: true,
    request: { method: "DELETE", path: `${databasePath(name)}/attachments/${encodeURIComponent(application)}` },
  };
}

export function CreateForm() {
  const [name, setName] = useState("");
  const [extensions, setExtensions] = useState("");
  return (
    <ActionForm action={(cluster) => create(cluster, name.trim(), extensions.split(/[\s,]+/).filter(Boolean))}>
      <label>
        Name
        <input value={name} autocomplete="off" onInput={(event) => setName(event.currentTarget.value)} />
      </label>
      <label>
        Extensions, separated by commas
        <input value={extensions} onInput={(event) => setExtensions(event.currentTarget.value)} />
      </label>
    </ActionForm>
  );
}

function AttachForm({ name }: { name: string }) {
  const [application, setApplication] = useState("");
  const [readOnly, setReadOnly] = useState(false);
  const action = (cluster: Overview): Action => ({
    verb: "Attach",
    conditions: [hasLeader(cluster), isName(application)],
    interruption: "None. The application gets its own logins, which you can revoke separately.",
    command: ["db", "attach", name, "--app", application, ...(readOnly ? ["--read-only"] : [])],
    outcome: `The application ${application} is attached. Select Connect to see its connection strings.`,
    request: { method: "POST", path: `${databasePath(name)}/attachments`, body: { application, read_only: readOnly } },
  });
  return (
    <ActionForm action={action}>
      <label>
        Application
        <input value={application} autocomplete="off" onInput={(event) => setApplication(event.currentTarget.value)} />
      </label>
      <label class="check">
        <input type="checkbox" checked={readOnly} onChange={(event) => setReadOnly(event.currentTarget.checked)} />
        Read-only
      </label>
    </ActionForm>
  );
}

/** @param rotating whether previous logins are in their grace period. */
export function DatabaseMenu({ database, rotating, text }: { database: Database; rotating?: boolean; text?: string }) {
  const { open } = useDashboard();
  const { name, state, drop_at, applications } = database;
  if (useReadOnlyRegion() || state === "importing") return null;
  const item = (text: string, action: (cluster: Overview) => Action, destructive = false) => (
    <MenuItem
      key={text}
      destructive={destructive}
      onSelect={() => open(`${text}: ${name}`, <ActionForm action={action} />)}
    >
      {text}…
    </MenuItem>
  );
  return (
    <Allowed to="admin">
      <Menu label={`Actions: ${name}`} button={text}>
        {state === "unmanaged" && item("Adopt", (cluster) => create(cluster, name, [], true))}
        {state === "ready" && (
          <>
            <MenuItem onSelect={() => open(`Attach an application: ${name}`, <AttachForm name={name} />)}>
              Attach an application…
            </MenuItem>
            {item("Rotate the logins", (cluster) => rotate(cluster, name, false))}
            {rotating && item("Revoke the previous logins", (cluster) => rotate(cluster, name, true), true)}
            {applications.map((one) => item(`Detach ${one}`, (cluster) => detach(cluster, name, one), true))}
          </>
        )}
        {drop_at
          ? item("Cancel the drop", (cluster) => undrop(cluster, name))
          : state !== "unmanaged" && item("Drop", (cluster) => drop(cluster, database), true)}
      </Menu>
    </Allowed>
  );
}
