// Judges whether the cluster can be restored.
import type { Backup, BackupOverview, Health, Region } from "../api/types";

/** These limits are those of tamada doctor and of the alerts. */
export const MAX_LAG_SECONDS = 300;
const BACKUP_TOLERANCE_MS = 7_200_000;

export interface BackupState {
  overview: BackupOverview;
  /** The time on the agent's clock, because the browser's clock can be wrong. */
  now: number;
}

export const took = ({ started_at, finished_at }: Backup) => Date.parse(finished_at) - Date.parse(started_at);

export function isOverdue({ overview: { next_backup_at, backups }, now }: BackupState): boolean {
  const full = backups.findLast(({ type }) => type === "full");
  return !!next_backup_at && now - Date.parse(next_backup_at) > BACKUP_TOLERANCE_MS + 2 * (full ? took(full) : 0);
}

export function hasDiscardedWal({ archiver, backups }: BackupOverview): boolean {
  const last = backups.at(-1);
  return !!archiver?.discarded_at && (!last || Date.parse(archiver.discarded_at) > Date.parse(last.started_at));
}

/**
 * Returns the most serious problem.
 *
 * @param readOnly a read-only region knows only the contents of the repository.
 */
export function summarize({ overview, now }: BackupState, readOnly?: Region): [Health, string] {
  const { problem, read_at, backups, recoverable, archiver, proof, gaps } = overview;
  const last = backups.at(-1);
  if (problem) return ["critical", "The repository cannot be read."];
  if (!read_at) return ["warning", "The agent is reading the repository."];
  if (readOnly)
    return ["info", `The region ${readOnly.other} is responsible for WAL archiving, backups and test restores.`];
  if (!last) return ["critical", "The repository has no backup yet."];
  if (!recoverable || hasDiscardedWal(overview))
    return ["critical", "The present state of the cluster cannot be restored, because WAL is missing."];
  if (archiver?.problem) return ["critical", "WAL archiving is failing."];
  if (proof && !proof.succeeded) return ["critical", "The last test restore has failed."];
  if (backups.some((one) => one.page_errors && (one === last || last.references.includes(one.label))))
    return ["critical", "A backup has found pages with invalid checksums in the database."];
  if (!archiver) return ["warning", "The state of WAL archiving is unknown."];
  if (archiver.lag_seconds > MAX_LAG_SECONDS) return ["warning", "WAL archiving is lagging."];
  if (isOverdue({ overview, now })) return ["warning", "A backup is overdue."];
  if (gaps.length > 0) return ["warning", "The cluster can be restored, but the WAL archive has a gap."];
  if (!proof) return ["warning", "No backup has been tested by a restore yet."];
  return ["good", "The cluster can be restored, and the last test restore has succeeded."];
}
