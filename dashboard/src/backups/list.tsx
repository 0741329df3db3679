// Lists the backups.

import { useState } from "preact/hooks";
import { ActionForm } from "../actions/form";
import type { Backup } from "../api/types";
import { useDashboard, useReadOnlyRegion } from "../shell/context";
import { Allowed } from "../shell/roles";
import { bytes, duration } from "../ui/format";
import { Menu, MenuItem } from "../ui/menu";
import { Card, Mark, Time } from "../ui/parts";
import { type Column, Table } from "../ui/table";
import { deleteBackup } from "./actions";
import type { Repository } from "./repository";
import { took } from "./summary";

const SHOWN_AT_FIRST = 8;
const TYPES: Record<string, string> = { diff: "differential", incr: "incremental" };

function BackupMenu({ repository, label }: { repository: Repository; label: string }) {
  const { open } = useDashboard();
  const form = <ActionForm action={(cluster) => deleteBackup(cluster, repository, label)} />;
  return (
    <Allowed to="admin">
      <Menu label={`Actions: ${label}`}>
        <MenuItem destructive onSelect={() => open(`Delete the backup ${label}`, form)}>
          Delete…
        </MenuItem>
      </Menu>
    </Allowed>
  );
}

const COLUMNS: Column<Backup>[] = [
  {
    title: "Backup",
    kind: "main",
    cell: ({ finished_at, label, note, page_errors, postgres_major, timeline }) => (
      <>
        <strong>
          <Time at={finished_at} />
        </strong>{" "}
        {note}
        <p class="quiet">
          <code>{label}</code> · timeline {timeline}
          {postgres_major > 0 && ` · PostgreSQL ${postgres_major}`}
        </p>
        {page_errors && (
          <p>
            <Mark health="critical" /> Some pages have invalid checksums.
          </p>
        )}
      </>
    ),
  },
  {
    title: "Type",
    cell: ({ type, keep }) => (
      <span class="nowrap">
        {TYPES[type] ?? type} {keep && <span class="tag">kept</span>}
      </span>
    ),
  },
  { title: "Database", kind: "number", cell: (backup) => bytes(backup.database_bytes) },
  { title: "Stored", kind: "number", cell: (backup) => bytes(backup.stored_bytes) },
  { title: "Duration", kind: "number", cell: (backup) => duration(took(backup)) },
];

export function BackupList({ repository, backups }: { repository: Repository; backups: Backup[] }) {
  const actions: Column<Backup> = {
    title: "Actions",
    kind: "actions",
    cell: ({ label }) => <BackupMenu repository={repository} label={label} />,
  };
  const columns = useReadOnlyRegion() ? COLUMNS : [...COLUMNS, actions];
  const [all, setAll] = useState(false);
  const toggle = backups.length > SHOWN_AT_FIRST && (
    <button type="button" onClick={() => setAll(!all)}>
      {all ? "Show fewer" : `Show all ${backups.length}`}
    </button>
  );
  return (
    <Card title="Backups" actions={toggle}>
      <Table
        label="Backups"
        rows={backups.toReversed().slice(0, all ? undefined : SHOWN_AT_FIRST)}
        columns={columns}
        keyOf={({ label }) => label}
        empty="No backup has been taken yet."
      />
    </Card>
  );
}
