// Shows the backups, the state of WAL archiving and the last proof.
import { useState } from "preact/hooks";
import { type Backup, type BackupOverview, type Health, useBackups } from "./api";
import { Command } from "./forms";
import { bytes, Card, duration, Mark, Time } from "./parts";
import { Restore } from "./restore";
import { Timeline } from "./timeline";

const SHOWN_AT_FIRST = 8;
const TYPES: Record<string, string> = { diff: "differential", incr: "incremental" };

/** These limits are those of tamada doctor and of the alerts. */
const MAX_LAG_SECONDS = 300;
const BACKUP_TOLERANCE_MS = 7_200_000;

interface Props {
  overview: BackupOverview;
  /** The time on the agent's clock, because the browser's clock can be wrong. */
  now: number;
}

const took = ({ started_at, finished_at }: Backup) => Date.parse(finished_at) - Date.parse(started_at);

function isOverdue({ overview: { next_backup_at, backups }, now }: Props): boolean {
  const full = backups.findLast(({ type }) => type === "full");
  return !!next_backup_at && now - Date.parse(next_backup_at) > BACKUP_TOLERANCE_MS + 2 * (full ? took(full) : 0);
}

function hasDiscardedWal({ archiver, backups }: BackupOverview): boolean {
  const last = backups.at(-1);
  return !!archiver?.discarded_at && (!last || Date.parse(archiver.discarded_at) > Date.parse(last.started_at));
}

/** Returns the most serious problem. */
function summarize({ overview, now }: Props): [Health, string] {
  const { problem, read_at, backups, recoverable, archiver, proof, gaps } = overview;
  const last = backups.at(-1);
  if (problem) return ["critical", "The repository cannot be read."];
  if (!read_at) return ["warning", "The agent is reading the repository."];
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

export function Backups({ now }: { now: number }) {
  const { value: overview, error } = useBackups();
  if (!overview?.repository) {
    return overview && !error ? (
      <Unconfigured />
    ) : (
      <Card title="Backups">
        <p role="status">{error ?? "Loading…"}</p>
      </Card>
    );
  }
  const [health, sentence] = error ? (["critical", error] as const) : summarize({ overview, now });
  const end = overview.window.at(-1)?.to;
  return (
    <div class={error && "stale"}>
      <div class={`card state ${health}`}>
        <p class="sentence" role="status">
          <Mark health={health} /> {sentence}
        </p>
        {overview.problem && <p>{overview.problem}</p>}
        <p class="quiet">
          Repository {overview.repository}
          {overview.encrypted && " (encrypted)"}
          {overview.read_at && (
            <>
              , read at <Time at={overview.read_at} />
            </>
          )}
        </p>
      </div>
      {end && (
        <Card title="Restorable window">
          <Timeline overview={overview} now={now} />
        </Card>
      )}
      <div class="columns narrow">
        <Archiving overview={overview} now={now} />
        <Proof overview={overview} now={now} />
        <Schedule overview={overview} now={now} />
      </div>
      <div class="columns">
        {overview.read_at && <BackupList backups={overview.backups} />}
        {end && (
          <div>
            <Restore overview={overview} end={end} now={now} />
          </div>
        )}
      </div>
    </div>
  );
}

function Unconfigured() {
  return (
    <Card title="Backups">
      <p class="sentence" role="status">
        <Mark health="warning" /> This cluster has no backup repository.
      </p>
      <p>
        Replication does not protect against a mistake such as <code>DROP TABLE</code>. With a repository, Tamada
        archives WAL, takes daily backups, and tests them by restoring them. If another tool backs up this cluster, you
        can ignore this page.
      </p>
      <h3>Use a directory that all nodes have mounted</h3>
      <Command line="tamada backup setup --to /mnt/backup" />
      <h3>Use an S3 bucket</h3>
      <Command line="tamada backup setup --to s3://BUCKET/PATH --s3-region REGION" />
      <p class="quiet">Install pgBackRest on every node, and run the command on one node.</p>
    </Card>
  );
}

function Archiving({ overview, now }: Props) {
  const { archiver } = overview;
  if (!archiver) {
    return (
      <Card title="WAL archiving">
        <p>
          <Mark health="warning" /> No primary has reported its state.
        </p>
        <p class="quiet">The leader may be unreachable, or may run Patroni or a release without backups.</p>
      </Card>
    );
  }
  const { member, problem, pending_bytes, lag_seconds, last_archived_at, discarded_at } = archiver;
  return (
    <Card title="WAL archiving">
      <p>
        <Mark health={problem ? "critical" : lag_seconds > MAX_LAG_SECONDS ? "warning" : "good"} />{" "}
        {pending_bytes > 0
          ? `${bytes(pending_bytes)} of WAL is waiting on ${member}. The lag is ${duration(lag_seconds * 1000)}.`
          : `No segment is waiting on ${member}.`}
      </p>
      {problem && <p>{problem}</p>}
      {discarded_at && hasDiscardedWal(overview) && (
        <p>
          <Mark health="critical" /> Unarchived WAL was discarded at <Time at={discarded_at} /> to protect the disk.
        </p>
      )}
      {last_archived_at && (
        <p class="quiet">The last file was archived {duration(now - Date.parse(last_archived_at))} ago.</p>
      )}
    </Card>
  );
}

function Proof({ overview: { proof }, now }: Props) {
  const ago = (at: string) => `${duration(now - Date.parse(at))} ago`;
  return (
    <Card title="Last proof">
      <p>
        <Mark health={proof ? (proof.succeeded ? "good" : "critical") : "warning"} />{" "}
        {proof
          ? `The test restore on ${proof.member} ${proof.succeeded ? "succeeded" : "failed"} ${ago(proof.finished_at)}.`
          : "There has been no test restore yet."}
      </p>
      {proof && <p class={proof.succeeded ? "quiet" : undefined}>{proof.message}</p>}
      {proof?.succeeded ? (
        <p class="quiet">
          Restoring {bytes(proof.bytes)} took {duration(proof.seconds * 1000)}.
        </p>
      ) : (
        <>
          {proof?.last_success_at && <p class="quiet">The last success was {ago(proof.last_success_at)}.</p>}
          <Command line="tamada backup verify" />
        </>
      )}
    </Card>
  );
}

function Schedule({ overview, now }: Props) {
  const { next_backup_at: next, schedule, full_schedule, time_zone, retention_seconds, read_at, backups } = overview;
  const remaining = next ? Date.parse(next) - now : 0;
  return (
    <Card title="Next backup">
      {next ? (
        <p>
          <Mark health={isOverdue({ overview, now }) ? "warning" : "good"} />{" "}
          {remaining > 0 ? `It starts in ${duration(remaining)}, at` : "It has been due since"} <Time at={next} />.
        </p>
      ) : (
        <p>
          {!read_at
            ? "The time is unknown."
            : backups.length > 0
              ? "No backup is scheduled."
              : "The first backup is due now."}
        </p>
      )}
      <p class="quiet">
        Differential <code>{schedule}</code> · full <code>{full_schedule}</code> · {time_zone}
      </p>
      <p class="quiet">The retention period is {duration(retention_seconds * 1000)}.</p>
    </Card>
  );
}

function BackupList({ backups }: { backups: Backup[] }) {
  const [all, setAll] = useState(false);
  return (
    <Card title="Backups">
      {backups.length === 0 && <Command line="tamada backup create" />}
      <ol class="events">
        {backups
          .toReversed()
          .slice(0, all ? undefined : SHOWN_AT_FIRST)
          .map((backup) => (
            <li key={backup.label}>
              <Time at={backup.finished_at} />
              <div>
                <code>{backup.label}</code> <span class="tag">{TYPES[backup.type] ?? backup.type}</span>{" "}
                {backup.keep && <span class="tag">kept</span>}
                {backup.note && <p>{backup.note}</p>}
                {backup.page_errors && (
                  <p>
                    <Mark health="critical" /> Some pages have invalid checksums.
                  </p>
                )}
                <p class="quiet">
                  {bytes(backup.database_bytes)}, stored as {bytes(backup.stored_bytes)} · {duration(took(backup))} ·
                  timeline {backup.timeline}
                </p>
              </div>
            </li>
          ))}
      </ol>
      {backups.length > SHOWN_AT_FIRST && (
        <button type="button" onClick={() => setAll(!all)}>
          {all ? "Show fewer" : `Show all ${backups.length}`}
        </button>
      )}
    </Card>
  );
}
