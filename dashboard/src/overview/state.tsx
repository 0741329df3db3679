// States the condition of the cluster in one sentence, and shows the progress of a change of leader.
import type { Member, Overview, Topology } from "../api/types";
import { STAGES } from "../scale/stages";
import { useDashboard } from "../shell/context";
import { duration, plural } from "../ui/format";
import { Banner, Details, Mark, Time } from "../ui/parts";
import { type Column, Table } from "../ui/table";
import { isFenced } from "./members";

const LATER_PHASES = [
  ["election", "Election"],
  ["promotion", "Promotion"],
  ["reconnection", "Standbys reconnect"],
];

function LeaderChange({ kind, phase }: NonNullable<Overview["leader_change"]>) {
  const first =
    kind === "failover" && phase !== "step_down"
      ? ["lease_expiry", "Lease expires"]
      : ["step_down", "Leader steps down"];
  const phases = [first, ...LATER_PHASES];
  const current = phases.findIndex(([name]) => name === phase);
  return (
    <ol class="stepper" aria-label={`Progress of the ${kind}`}>
      {phases.map(([name, text], index) => (
        <li key={name} class={index < current ? "done" : ""} aria-current={index === current && "step"}>
          <Mark health={index < current ? "good" : index === current ? "busy" : "pending"} /> {text}
        </li>
      ))}
    </ol>
  );
}

export function State({ topology }: { topology?: Topology }) {
  const { cluster, error } = useDashboard();
  const { pause } = cluster.tamada;
  const { since, scheduled_switchover, leader_change } = cluster;
  return (
    <Banner health={error ? "critical" : cluster.health} sentence={error ?? cluster.sentence}>
      {pause && (
        <p>
          Paused
          {pause.until && (
            <>
              {" "}
              until <Time at={pause.until} />
            </>
          )}
          {pause.reason && `: ${pause.reason}`}
        </p>
      )}
      {scheduled_switchover && (
        <p>
          A switchover is scheduled for <Time at={scheduled_switchover.at} />.
        </p>
      )}
      {leader_change && !error ? (
        <LeaderChange {...leader_change} />
      ) : (
        <p class="quiet">
          {topology && `Stage ${topology.stage}: ${STAGES[topology.stage]?.name.toLowerCase()} · `}
          {plural(cluster.members.length, "member")}
          {topology && cluster.members.length > 1 && !topology.ha.automatic_failover && " · automatic failover is off"}
          {since && (
            <>
              {" "}
              · leader since <Time at={since} /> ({duration(Date.parse(cluster.time) - Date.parse(since))})
            </>
          )}
        </p>
      )}
    </Banner>
  );
}

const INTERNALS: Column<Member>[] = [
  { title: "Member", cell: ({ name }) => name },
  { title: "Timeline", cell: ({ timeline }) => timeline },
  {
    title: "Fencing",
    cell: (member) =>
      member.guard && (
        <>
          <Mark health={isFenced(member) ? "good" : "warning"} /> guard {member.guard}, watchdog {member.watchdog}
        </>
      ),
  },
  { title: "Current decision", cell: ({ doing }) => doing },
];

export function Internals() {
  const { cluster } = useDashboard();
  return (
    <Details summary="Internal details">
      <Table label="Internal details" rows={cluster.members} columns={INTERNALS} keyOf={({ name }) => name} />
      <p class="quiet">
        The leader's lease (ttl) is {cluster.ttl} s. This page shows etcd revision {cluster.revision}, read by{" "}
        {cluster.tamada.member} at <Time at={new Date(Date.parse(cluster.time) - cluster.age_ms).toISOString()} />.
      </p>
    </Details>
  );
}
