// Defines the actions on backups. Each of them is a durable operation.
import { useState } from "preact/hooks";
import type { Action } from "../actions/action";
import { etcdAnswers } from "../actions/cluster";
import { ActionForm } from "../actions/form";
import { startOperation } from "../api/requests";
import type { Overview } from "../api/types";
import type { Repository } from "./repository";

const MAX_NOTE_LENGTH = 200;

export function verifyBackup(cluster: Overview, { options, prefix }: Repository): Action {
  return {
    verb: "Start the test",
    conditions: [etcdAnswers(cluster)],
    interruption: "None. One member restores the latest backup to a temporary server, and checks the data.",
    command: ["backup", "verify", ...options],
    request: startOperation(`${prefix}backup-proof`, {}),
  };
}

export function deleteBackup(cluster: Overview, { options, prefix }: Repository, label: string): Action {
  return {
    verb: "Delete",
    conditions: [etcdAnswers(cluster)],
    interruption: "None. The backup and all backups that depend on it are deleted permanently.",
    command: ["backup", "delete", ...options, label],
    destructive: true,
    confirmation: ["the cluster's name", cluster.scope],
    request: startOperation(`${prefix}backup-delete`, { label }),
  };
}

export function BackupForm({ repository: { options, prefix } }: { repository: Repository }) {
  const [type, setType] = useState("");
  const [note, setNote] = useState("");
  const action = (cluster: Overview): Action => ({
    verb: "Back up",
    conditions: [
      etcdAnswers(cluster),
      [Boolean(cluster.leader), "A member is the leader.", "No member is the leader."],
    ],
    interruption: "None. The backup adds read load to the primary.",
    command: ["backup", "create", ...options, ...(type ? [`--${type}`] : []), ...(note ? ["--note", note] : [])],
    request: startOperation(`${prefix}backup`, { full: type === "full", keep: type === "keep", note: note || null }),
  });
  return (
    <ActionForm action={action}>
      <label>
        Type
        <select value={type} onChange={(event) => setType(event.currentTarget.value)}>
          <option value="">Differential: the changes since the last full backup</option>
          <option value="full">Full</option>
          <option value="keep">Full, and exempt from the retention period</option>
        </select>
      </label>
      <label>
        Note, which is visible without a login
        <input value={note} maxLength={MAX_NOTE_LENGTH} onInput={(event) => setNote(event.currentTarget.value)} />
      </label>
    </ActionForm>
  );
}
