// Names the stages of the topology, and shows the current stage and its addresses.
import { useDocument } from "../api/documents";
import type { Topology } from "../api/types";
import { useDashboard, useReadOnlyRegion } from "../shell/context";
import { Facts } from "../ui/parts";

export const STAGES = [
  { name: "Single server", summary: "One PostgreSQL server" },
  { name: "Connection pooling", summary: "PgBouncer shares the server's connections" },
  { name: "Read replicas", summary: "Standbys serve reads, without automatic failover" },
  { name: "High availability", summary: "Three or more nodes, with automatic failover" },
];

/** @param everyMs undefined requests nothing. */
export function useTopology(everyMs?: number) {
  const { version } = useDashboard();
  return useDocument<Topology>(everyMs ? "/v1/topology" : undefined, { everyMs, version });
}

export function Stages({ current }: { current: number }) {
  return (
    <ol class="stages" aria-label="Stages">
      {STAGES.map(({ name, summary }, stage) => (
        <li key={name} class={stage < current ? "done" : ""} aria-current={stage === current && "step"}>
          <small>
            Stage {stage} {stage === current && <span class="tag accent">current</span>}
          </small>
          <strong>{name}</strong>
          <small>{summary}</small>
        </li>
      ))}
    </ol>
  );
}

export function Endpoints({ topology: { endpoint, pooling, routing } }: { topology: Topology }) {
  const endpoints: [string, string?][] = [
    ["HAProxy, read-write", routing.rw_endpoints.join(", ")],
    ["HAProxy, read-only", routing.ro_endpoints.join(", ")],
    ["Pooler", pooling.endpoint],
    [useReadOnlyRegion() ? "Standby leader" : "Current primary", endpoint],
  ];
  return <Facts facts={endpoints.map(([name, address]) => [name, address && <code key={name}>{address}</code>])} />;
}
