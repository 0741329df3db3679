// Contains sample responses of /v1/backups.
import type { Backup, BackupOverview } from "../src/api/types.ts";
import { HOSTILE } from "./pages.ts";
import { NOW } from "./samples.ts";

const GIB = 2 ** 30;
export const hoursAgo = (hours: number) => new Date(NOW - hours * 3_600_000).toISOString();

export function backup(day: number): Backup {
  const hours = 24 * day + 12.5;
  const name = (age: number) => hoursAgo(age).slice(0, 19).replace(/[-:]/g, "").replace("T", "-");
  const full = `${name(day > 2 ? 228.5 : 60.5)}F`;
  const isFull = day % 7 === 2;
  return {
    label: isFull ? full : `${full}_${name(hours)}D`,
    type: isFull ? "full" : "diff",
    started_at: hoursAgo(hours),
    finished_at: hoursAgo(hours - (isFull ? 0.2 : 0.05)),
    timeline: 2,
    first_segment: "000000020000000100000010",
    last_segment: "000000020000000100000011",
    stop_lsn: "1/11000100",
    database_bytes: 48 * GIB,
    stored_bytes: (isFull ? 9.5 : 0.7) * GIB,
    references: isFull ? [] : [full],
    keep: day === 2,
    page_errors: false,
    postgres_major: 17,
    note: day === 2 ? HOSTILE : day === 0 ? "before the migration" : "",
  };
}

export const UNCONFIGURED: BackupOverview = {
  encrypted: false,
  schedule: "0 2 * * *",
  full_schedule: "0 2 * * 0",
  time_zone: "UTC",
  retention_seconds: 7 * 86_400,
  current: true,
  backups: [],
  window: [],
  gaps: [],
  recoverable: false,
};
export const ARCHIVER = {
  member: "db1",
  pending_segments: 0,
  pending_bytes: 0,
  lag_seconds: 0,
  last_archived_at: hoursAgo(0.01),
};
const PROOF = {
  succeeded: true,
  finished_at: hoursAgo(58),
  member: "db2",
  backup: backup(2).label,
  timeline: 2,
  seconds: 540,
  bytes: 48 * GIB,
  message: "The backup was recovered to the marker, and pg_amcheck has found no corruption.",
  last_success_at: hoursAgo(58),
};
export const HEALTHY: BackupOverview = {
  ...UNCONFIGURED,
  repository: "/mnt/backup",
  encrypted: true,
  next_backup_at: hoursAgo(-11.5),
  read_at: hoursAgo(0.005),
  backups: [9, 8, 7, 6, 5, 4, 3, 2, 1, 0].map(backup),
  window: [{ from: backup(9).finished_at, to: hoursAgo(0.01), timeline: 2, postgres_major: 17 }],
  recoverable: true,
  archiver: ARCHIVER,
  proof: PROOF,
};
export const DAMAGED: BackupOverview = {
  ...HEALTHY,
  window: [
    { from: backup(9).finished_at, to: hoursAgo(100), timeline: 2, postgres_major: 17 },
    { from: backup(3).finished_at, to: hoursAgo(0.2), timeline: 2, postgres_major: 17 },
  ],
  gaps: [{ first_segment: "0000000200000001000000A4", last_segment: "0000000200000001000000C1", after: hoursAgo(100) }],
  archiver: { ...ARCHIVER, pending_segments: 20, pending_bytes: 320 * 2 ** 20, lag_seconds: 720 },
  proof: {
    ...PROOF,
    succeeded: false,
    finished_at: hoursAgo(3),
    message: "The file base/5/16384 has an invalid checksum.",
  },
};
