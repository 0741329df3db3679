// Lists the options of each change of the topology, and composes the equivalent command.
import type { Overview, TopologyPlan, TopologyRequest } from "../api/types";

export type Choice = [value: string | number | boolean | undefined, text: string];

export interface Option {
  name: keyof TopologyRequest;
  label: string;
  /** The value undefined leaves the choice to the agent. */
  choices: Choice[];
}

const MIB = 2 ** 20;
const UNCHANGED: Choice = [undefined, "Unchanged"];
const numbers = (...values: number[]) => values.map((value): Choice => [value, `${value}`]);

const POOLING: Option[] = [
  {
    name: "pool_mode",
    label: "Pool mode",
    choices: [UNCHANGED, ["transaction", "Transaction"], ["session", "Session"], ["statement", "Statement"]],
  },
  { name: "default_pool_size", label: "Pool size", choices: [UNCHANGED, ...numbers(10, 20, 50, 100)] },
  {
    name: "max_client_connections",
    label: "Maximum clients",
    choices: [UNCHANGED, ...numbers(100, 500, 1000, 5000)],
  },
];
const REPLICATION: Option[] = [
  {
    name: "replication_mode",
    label: "Replication mode",
    choices: [
      UNCHANGED,
      ["off", "Asynchronous"],
      ["on", "Synchronous, one standby"],
      ["strict", "Synchronous, strict"],
      ["quorum", "Synchronous, quorum"],
      ["all", "Synchronous, all standbys"],
    ],
  },
  {
    name: "load_balancing",
    label: "Load balancing of reads",
    choices: [
      UNCHANGED,
      ["round_robin", "Round robin"],
      ["least_connections", "Least connections"],
      ["source", "By client address"],
    ],
  },
];
const FAILOVER: Option[] = [
  {
    name: "failover_seconds",
    label: "Failover time",
    choices: [UNCHANGED, [10, "10 s"], [30, "30 s"], [60, "60 s"]],
  },
  {
    name: "maximum_lag_on_failover",
    label: "Maximum lag on failover",
    choices: [UNCHANGED, [0, "None (synchronous only)"], [MIB, "1 MiB"], [16 * MIB, "16 MiB"], [-1, "Unlimited"]],
  },
  { name: "auto_failback", label: "Automatic failback", choices: [UNCHANGED, [false, "Off"], [true, "On"]] },
];
const GRACE: Option = {
  name: "grace_seconds",
  label: "Keep the pooler for",
  choices: [
    [undefined, "1 hour"],
    [86_400, "24 hours"],
    [0, "No grace period"],
  ],
};

/** @param offered the plan with the default options. */
export function optionsOf(offered: TopologyPlan, request: TopologyRequest, { members, poolers }: Overview): Option[] {
  const nodes: Choice[] = [[undefined, "The current leader"], ...members.map(({ name }): Choice => [name, name])];
  switch (request.change) {
    case "pooling":
      return POOLING;
    case "replicas": {
      const counts = numbers(1, 2, 3, 4, 5).slice(members.length - 1);
      return [{ name: "count", label: "Number of replicas", choices: counts }, ...REPLICATION];
    }
    case "ha":
      return [
        ...REPLICATION,
        ...FAILOVER,
        ...(request.auto_failback
          ? [{ name: "preferred_node", label: "Preferred node", choices: nodes } as const]
          : []),
      ];
    case "shrink":
      return [
        ...(members.length > 1 ? [{ name: "keep", label: "Primary afterward", choices: nodes } as const] : []),
        ...(offered.to_stage === 0 && poolers ? [GRACE] : []),
      ];
    case "remove_pooling":
      return [GRACE];
    default:
      return [];
  }
}

export function withOption(request: TopologyRequest, name: Option["name"], value: Choice[0]): TopologyRequest {
  const changed = { ...request, [name]: value };
  return changed.auto_failback ? changed : { ...changed, preferred_node: undefined };
}

export function commandOf(request: TopologyRequest, { leader }: Overview): string[] {
  const { change, count, auto_failback, maximum_lag_on_failover: lag } = request;
  const seconds = (value?: number) => (value === undefined ? undefined : `${value}s`);
  const flags = Object.entries({
    mode: request.pool_mode,
    "pool-size": request.default_pool_size,
    "max-clients": request.max_client_connections,
    synchronous: request.replication_mode,
    "load-balancing": request.load_balancing?.replace("_", "-"),
    "failover-time": seconds(request.failover_seconds),
    "maximum-lag": lag === -1 ? "unlimited" : lag,
    failback: auto_failback === undefined ? undefined : auto_failback ? (request.preferred_node ?? leader) : "off",
    keep: request.keep,
    grace: seconds(request.grace_seconds),
  }).flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}`, `${value}`]));
  if (request.witness) flags.push("--witness");
  if (change === "rollback") return ["expand", "rollback"];
  // No command removes only the pooling of several nodes with a grace period.
  if (change === "remove_pooling") return request.grace_seconds === 0 ? ["config", "pooling", "off"] : [];
  return change === "shrink" ? [change, ...flags] : ["expand", change, ...(count ? [`${count}`] : []), ...flags];
}
