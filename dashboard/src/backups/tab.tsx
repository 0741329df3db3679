// Shows the Backups tab: the backups, the state of WAL archiving and the last test restore.

import { useCallback } from "preact/hooks";
import { shellLine } from "../actions/action";
import { ActionForm } from "../actions/form";
import { ActiveOperations, isActive } from "../actions/operation";
import { type Loaded, useDocument } from "../api/documents";
import type { BackupOverview } from "../api/types";
import { useDashboard, useReadOnlyRegion } from "../shell/context";
import { Allowed } from "../shell/roles";
import { link, type Route } from "../shell/route";
import { Command } from "../ui/copy";
import { bytes, duration } from "../ui/format";
import { Banner, Card, Mark, Notice, Page, Pending, Time, Views } from "../ui/parts";
import { BackupForm, verifyBackup } from "./actions";
import { BackupList } from "./list";
import { FIRST, type Repository, SECOND } from "./repository";
import { Restore } from "./restore";
import { type BackupState, hasDiscardedWal, isOverdue, MAX_LAG_SECONDS, summarize } from "./summary";
import { Timeline } from "./timeline";

const POLL_MS = 5000;

const VIEWS = { "": "First repository", second: "Second repository" };

function useBackups({ path, kinds }: Repository): Loaded<BackupOverview> {
  const { version, operations } = useDashboard();
  const changedAt = operations.findLast((one) => kinds.test(one.kind) && !isActive(one))?.updated_at;
  // The agent reuses a listing for a minute. It then lacks a new backup, or the new timeline after a failover.
  const nextQuery = useCallback(
    ({ recoverable, read_at }: BackupOverview) => {
      const isOutdated = read_at && changedAt && Date.parse(read_at) < Date.parse(changedAt);
      return isOutdated ? "?max_age=3" : recoverable === false ? "?max_age=10" : "";
    },
    [changedAt],
  );
  const { value, error, status } = useDocument<BackupOverview>(path, { everyMs: POLL_MS, version, nextQuery });
  // Patroni responds to an unknown path with its status document.
  if (status === 404 || (value && !Array.isArray(value.backups)))
    return {
      error: `This member runs a release without ${path === FIRST.path ? "backups" : "a second repository"}. Upgrade it, or open the dashboard on another member.`,
    };
  return { value, error: error && `This agent cannot report the backups. ${error}` };
}

export function BackupsTab({ route }: { route: Route }) {
  const { cluster, open } = useDashboard();
  const readOnly = useReadOnlyRegion();
  const first = useBackups(FIRST);
  const second = useBackups(SECOND);
  const hasSecond = Boolean(second.value?.repository);
  // A bookmark can name a second repository that no longer exists.
  const isSecond = route.view === "second" && (hasSecond || !second.value);
  const repository = isSecond ? SECOND : FIRST;
  const [{ value: overview, error }, other] = isSecond ? [second, first] : [first, second];
  const views = (hasSecond || isSecond) && <Views route={route} views={VIEWS} href={(view) => link("backups", view)} />;
  if (!overview?.repository)
    return (
      <Page title="Backups" actions={views}>
        {overview && !error ? <Unconfigured /> : <Pending error={error} />}
      </Page>
    );
  const now = Date.parse(cluster.time);
  const [health, sentence] = error ? (["critical", error] as const) : summarize({ overview, now }, readOnly);
  const otherState = other.value?.repository && !other.error && summarize({ overview: other.value, now }, readOnly);
  const end = overview.window.at(-1)?.to;
  const test = <ActionForm action={(now) => verifyBackup(now, repository)} />;
  const actions = (
    <>
      {views}
      {!readOnly && (
        <Allowed to="operator">
          <button type="button" onClick={() => open("Test a restore", test)}>
            Test a restore
          </button>
          <button
            type="button"
            class="primary"
            onClick={() => open("Back up now", <BackupForm repository={repository} />)}
          >
            Back up now
          </button>
        </Allowed>
      )}
    </>
  );
  return (
    <Page key={repository.path} title="Backups" actions={actions} stale={Boolean(error)}>
      <Banner health={health} sentence={sentence}>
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
      </Banner>
      {otherState && ["warning", "critical"].includes(otherState[0]) && (
        <Notice health={otherState[0]}>
          <a href={link("backups", isSecond ? "" : "second")}>{VIEWS[isSecond ? "" : "second"]}</a>: {otherState[1]}
        </Notice>
      )}
      <ActiveOperations kinds={repository.kinds} />
      {end && (
        <Card title="Restorable window">
          <Timeline overview={overview} now={now} />
        </Card>
      )}
      {!readOnly && (
        <div class="columns narrow">
          <Archiving overview={overview} now={now} />
          <Proof repository={repository} overview={overview} now={now} />
          <Schedule overview={overview} now={now} />
        </div>
      )}
      {overview.read_at && <BackupList repository={repository} backups={overview.backups} />}
      {end && <Restore repository={repository} overview={overview} end={end} now={now} />}
    </Page>
  );
}

function Unconfigured() {
  const readOnly = useReadOnlyRegion();
  if (readOnly)
    return (
      <Banner
        health="warning"
        sentence={`This cluster has no backup repository. Set one up in the region ${readOnly.other}.`}
      />
    );
  return (
    <>
      <Banner health="warning" sentence="This cluster has no backup repository." />
      <Card title="Set up backups">
        <p>
          Replication does not protect against a mistake such as <code>DROP TABLE</code>. With a repository, Tamada
          archives WAL, takes daily backups, and tests them by restoring them. If another tool backs up this cluster,
          you can ignore this page.
        </p>
        <h3>Use a directory that all nodes have mounted</h3>
        <Command line="tamada backup setup --to /mnt/backup" />
        <h3>Use an S3 bucket</h3>
        <Command line="tamada backup setup --to s3://BUCKET/PATH --s3-region REGION" />
        <p class="quiet">Install pgBackRest on every node, and run the command on one node.</p>
      </Card>
    </>
  );
}

function Archiving({ overview, now }: BackupState) {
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

function Proof({ repository, overview: { proof }, now }: BackupState & { repository: Repository }) {
  const ago = (at: string) => `${duration(now - Date.parse(at))} ago`;
  return (
    <Card title="Last test restore">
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
          <Command line={shellLine(["backup", "verify", ...repository.options])} />
        </>
      )}
    </Card>
  );
}

function Schedule({ overview, now }: BackupState) {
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
