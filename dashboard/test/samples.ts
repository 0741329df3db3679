// Contains the sample responses of the mock agent: a healthy cluster of three nodes, and the same cluster in a failover.
import type * as Api from "../src/api/types.ts";

export const NOW = Date.parse("2027-02-09T14:30:00Z");

const MIB = 2 ** 20;
const GIB = 2 ** 30;
const NAMES = ["db1", "db2", "db3"];

export const ago = (seconds: number) => new Date(NOW - seconds * 1000).toISOString();
const hostOf = (name: string) => `192.0.2.1${name.slice(2)}`;

export const SHOP: Api.Database = {
  name: "shop",
  owner: "shop_owner",
  state: "ready",
  size_bytes: 2 ** 30,
  connections: 4,
  applications: ["web"],
  cluster: "main",
  attachments: [{ application: "web", database: "shop", cluster: "main", prefix: "DATABASE", read_only: false }],
  other_attachments: [],
  dedicated: false,
  copy: false,
};

export const IMPORT: Api.Import = {
  database: "crm",
  source: "legacy.example:5432/crm",
  method: "logical",
  operation: "import-1",
  state: "restoring",
  message: "",
  problems: [],
  progress: { tables: 12, total_tables: 40, bytes: 3 * GIB, total_bytes: 12 * GIB, remaining_seconds: 540 },
  lag_bytes: 48 * MIB,
  retained_wal_bytes: 64 * MIB,
  cleanup: "",
};

const LOGIN = { variable: "DATABASE_URL", read_only: false, clients: [] };

export const SHOP_DETAILS: Api.DatabaseDetails = {
  database: SHOP,
  created_at: ago(86_400),
  adopted: false,
  declared: false,
  logins: [
    { ...LOGIN, role: "shop_a", state: "current" },
    { ...LOGIN, role: "shop_web_a", application: "web", state: "previous", valid_until: ago(-3600) },
  ],
};

function member(name: string): Api.Member {
  const common = { name, host: hostOf(name), port: 5432, pooler_port: 6432, timeline: 3, watchdog: "unavailable" };
  return name === "db1"
    ? { ...common, role: "leader", state: "running", candidate: false, guard: "armed" }
    : {
        ...common,
        role: "replica",
        state: "streaming",
        candidate: true,
        guard: "ready",
        upstream: "db1",
        lag_bytes: 24_576,
      };
}

export const CLUSTER: Api.Overview = {
  scope: "main",
  members: NAMES.map(member),
  leader: "db1",
  since: ago(7200),
  revision: 912,
  ttl: 12,
  last_event: 2,
  health: "good",
  sentence: "db1 is the leader. Failover candidates: db2, db3.",
  etcd_state: { health: "good", sentence: "Reachable voting etcd members: 3 of 3." },
  time: ago(0),
  age_ms: 0,
  needs_password: false,
  etcd: [],
  membership: {
    nodes: NAMES.map((name) => ({ id: name, name, host: hostOf(name), etcd: "voter", leaves: false, cannot_reach: 0 })),
  },
  proxies: NAMES.map((node) => ({
    address: hostOf(node),
    age_ms: 300,
    checks: 9,
    haproxy: { node, routes: true, sessions: 12 },
  })),
  poolers: NAMES.flatMap((member): Api.Pooler[] => [
    { member, access: "read-write", state: "serving", target: "db1", clients: 12, waiting: 0 },
    {
      member,
      access: "read-only",
      state: "serving",
      target: member === "db1" ? "db2" : member,
      clients: 3,
      waiting: 0,
    },
  ]),
  trend: [],
  tamada: { version: "1.0.0", member: "db3" },
};

export const FAILING_OVER: Api.Overview = {
  ...CLUSTER,
  leader: undefined,
  since: undefined,
  health: "critical",
  sentence: "Failover in progress: the leader lock is free, and db2 or db3 takes over.",
  leader_change: { kind: "failover", phase: "election", candidates: ["db2", "db3"] },
  etcd_state: { health: "warning", sentence: "Reachable voting etcd members: 2 of 3." },
  members: CLUSTER.members.map((one) =>
    one.name === "db1"
      ? { name: "db1", role: "absent", state: "absent", candidate: false, trouble: "its agent does not answer" }
      : { ...one, state: "running", waiting: "it is waiting for the new primary" },
  ),
  proxies: CLUSTER.proxies
    .slice(1)
    .map((one) => ({ ...one, haproxy: one.haproxy && { ...one.haproxy, routes: false } })),
  poolers: CLUSTER.poolers?.map((one) => (one.member === "db1" ? { ...one, state: "unknown" } : one)),
};

const EVENT = { member: "db1", rule: "", actor: "", episode: 1, phases: {} };
const EVENTS: Api.ClusterEvent[] = [
  {
    ...EVENT,
    seq: 1,
    id: "1",
    time: ago(7200),
    kind: "failover",
    severity: "warning",
    text: "db1 took over from db3",
    reason: "the lease of db3 has expired",
    rule: "E710",
    phases: { detect: 12_000, race: 130, promote: 420, open: 12 },
  },
  {
    ...EVENT,
    seq: 2,
    id: "2",
    time: ago(600),
    kind: "config_changed",
    severity: "info",
    text: "the configuration has changed",
    reason: "ttl from 30 to 12",
    actor: "ann",
  },
];

const step = (description: string, state: string) => ({ description, state, irreversible: false, timeout_seconds: 60 });

export const OPERATION: Api.Operation = {
  id: "3f9a1c07",
  kind: "change-topology",
  actor: "ann",
  parameters: {},
  state: "running",
  cancellable: true,
  started_at: ago(41),
  updated_at: ago(1),
  steps: [step("Take a backup", "done"), step("Add the node db2", "running"), step("Check the health", "pending")],
};

/** The agent has recorded nothing for one minute of this history. */
const METRICS: Api.MetricHistory = {
  member: "db1",
  interval_seconds: 10,
  samples: Array.from({ length: 90 }, (_, index) => {
    const load = 1 + 0.3 * Math.sin(index / 9) + 0.08 * Math.sin(index * 1.7);
    return {
      time: ago(10 * (89 - index)),
      transactions_per_second: 420 * load,
      connections: Math.round(36 * load),
      max_connections: 100,
      database_size_bytes: 48 * GIB + index * 4 * MIB,
      wal_bytes_per_second: 1.5 * MIB * load,
      replication_lag_bytes: { db2: 20_000 * load ** 3, db3: 9000 * (2 - load) },
      disk_used_bytes: 61 * GIB,
      disk_total_bytes: 200 * GIB,
    };
  }).filter((_, index) => index < 20 || index > 25),
};

const SESSION = {
  user: "shop_web_a",
  database: "shop",
  application: "web",
  client_address: "192.0.2.40",
  blocked_by: [],
};
const RUNNING: Api.RunningQueries = {
  member: "db1",
  total: 2,
  queries: [
    { ...SESSION, pid: 4711, state: "idle in transaction", transaction_ms: 93_000, query: "LOCK TABLE orders" },
    {
      ...SESSION,
      pid: 4720,
      state: "active",
      wait_event: "Lock: relation",
      blocked_by: [4711],
      query_ms: 1200,
      transaction_ms: 3400,
      query: "UPDATE orders SET state = 'shipped', shipped_at = now() WHERE id = $1 AND state = 'paid'",
    },
  ],
};

const HEAVIEST: Api.HeaviestQueries = {
  member: "db1",
  queries: [
    "SELECT o.id, o.total, c.name FROM orders o JOIN customers c ON c.id = o.customer_id WHERE o.placed_at > $1",
    "INSERT INTO order_items (order_id, product_id, quantity) VALUES ($1, $2, $3)",
  ].map((query, index) => ({
    ...SESSION,
    query,
    calls: 184_000,
    rows: 920_000,
    total_ms: 460_000 / (1 + index),
    mean_ms: 2.5 / (1 + index),
    time_share: 0.6 / (1 + index),
    cache_hit_ratio: 0.992,
  })),
};

export const LOG: Api.LogExcerpt = {
  member: "db1",
  source: "postgresql",
  more: true,
  entries: [
    { level: "info", text: "2027-02-09 14:28:00 UTC [61] LOG:  checkpoint starting: time" },
    { level: "warning", text: "2027-02-09 14:28:40 UTC [4702] WARNING:  there is no transaction in progress" },
    { level: "error", text: "2027-02-09 14:29:12 UTC [4711] ERROR:  division by zero\n\tSTATEMENT:  SELECT 1/0" },
  ],
};

const setting = (key: string, type: Api.SettingSchema["type"], description: string, more = {}): Api.SettingSchema => ({
  key,
  type,
  description,
  is_protected: false,
  ...more,
});
const SETTINGS = [
  setting("ttl", "integer", "Sets the length of the leader's lease. See also `loop_wait`.", { default_value: 30 }),
  setting("failsafe_mode", "boolean", "Keeps the primary running without etcd.", { default_value: false }),
  setting("synchronous_mode", "choice", "Makes commits wait for a standby.", { choices: ["off", "on", "quorum"] }),
  setting("slots", "json", "Lists the permanent replication slots."),
  setting("postgresql.parameters", "json", "Sets parameters of PostgreSQL."),
  setting("postgresql.pg_hba", "text_list", "Lists the lines of `pg_hba.conf`."),
  setting("tamada.pooling.pause_budget", "duration", "Limits how long clients wait.", { default_value: 5 }),
];
const CONFIG: Api.Config = {
  ttl: 12,
  failsafe_mode: true,
  postgresql: { parameters: { max_connections: 100, work_mem: "4MB" }, pg_hba: ["local all all peer"] },
};
const HISTORY: Api.ConfigChangeList = {
  changes: [{ time: ago(600), actor: "ann", via: "PATCH /config", settings: [{ key: "ttl", from: "30", to: "12" }] }],
};

export const TOPOLOGY: Api.Topology = {
  stage: 3,
  endpoint: "192.0.2.11:5432",
  pooling: { enabled: true, type: "pgbouncer", endpoint: "192.0.2.11:6432" },
  routing: {
    enabled: true,
    type: "haproxy",
    replicas: 3,
    nodes: NAMES,
    load_balancing: "round_robin",
    rw_endpoint: "192.0.2.11:5000",
    ro_endpoint: "192.0.2.11:5001",
    rw_endpoints: ["192.0.2.11:5000", "192.0.2.12:5000", "192.0.2.13:5000"],
    ro_endpoints: ["192.0.2.11:5001", "192.0.2.12:5001", "192.0.2.13:5001"],
  },
  replicas: { count: 2, lag_bytes: [0, 24_576, 24_576] },
  ha: { enabled: true, etcd_nodes: 3, patroni_nodes: 3, automatic_failover: true },
  provisioner: true,
};

export const costOf = (nodes: number): Api.Cost => ({
  currency: "USD",
  total: 15 * nodes,
  items: [{ name: "PostgreSQL", quantity: nodes, amount: 15 * nodes }],
});

const SHRINK: Api.TopologyPlan = {
  request: { change: "shrink" },
  title: "Disable high availability",
  from_stage: 3,
  to_stage: 2,
  new_nodes: [],
  adds: [],
  removes: ["The node db3"],
  settings: ["Automatic failover is turned off"],
  memory_bytes: -GIB,
  disk_bytes: -48 * GIB,
  write_interruption: "Writes continue.",
  estimated_seconds: 20,
  cost: costOf(2),
  cost_difference: -15,
  warnings: ["Disabling HA will remove automatic failover. Your database will have reduced fault tolerance."],
  steps: ["Remove the node db3", "Check the health"],
};

function expansion(title: string, to_stage: number, nodes: number): Omit<Api.TopologyPlan, "request" | "adds"> {
  const resources = {
    memory_bytes: nodes * GIB + 16 * MIB,
    disk_bytes: nodes * 2 * GIB,
    estimated_seconds: 10 + 30 * nodes,
  };
  const cost = { cost: costOf(1 + nodes), cost_difference: 15 * nodes };
  return { ...SHRINK, ...resources, ...cost, title, from_stage: 0, to_stage, removes: [], warnings: [] };
}

export const HIGH_AVAILABILITY: Api.TopologyPlan = {
  ...expansion("Enable high availability", 3, 2),
  request: { change: "ha" },
  recommended_for: "production workloads",
  adds: ["A PostgreSQL standby on db2, db3", "2 voting etcd members", "HAProxy on db1, db2, db3"],
};

export const EXPANSIONS: Api.TopologyPlan[] = [
  {
    ...expansion("Add connection pooling", 1, 0),
    request: { change: "pooling" },
    recommended_for: "50 or more concurrent connections",
    adds: ["PgBouncer on db1"],
  },
  {
    ...expansion("Add a read replica", 2, 1),
    request: { change: "replicas", count: 1 },
    recommended_for: "read-heavy workloads",
    adds: ["A PostgreSQL standby on db2", "HAProxy on db1"],
  },
  HIGH_AVAILABILITY,
];

function clusterInfo(name: string, port: number, state: string): Api.ClusterInfo {
  const members = NAMES.map((name) => ({ name, host: hostOf(name), state: "running" }));
  const plan = port === 5432 ? undefined : { name: "small", memory_mb: 1024, cpu_weight: 100 };
  return { name, state, version: 17, plan, limits_enforced: true, port, members, followers: [] };
}

export const HEALTH: Api.HealthReport = {
  member: "db1",
  checked_at: ago(1),
  findings: [
    { check: "transaction ID age", grade: "OK", summary: "120,000,000, which is 5% of the wraparound limit" },
    { check: "checksums", grade: "OK", summary: "no failures" },
  ],
};

export const PRIMARY_REGION: Api.Region = {
  role: "primary",
  name: "east",
  other: "west",
  other_role: "standby",
  other_writable: false,
  contact_age_seconds: 1,
  streaming: true,
  lag_bytes: 3 * MIB,
};

export const STANDBY_REGION: Api.Region = {
  ...PRIMARY_REGION,
  role: "standby",
  name: "west",
  other: "east",
  other_role: "primary",
  other_writable: true,
  last_commit_at: ago(2),
};

/** The cluster of a read-only region. No member passes the check of /primary there. */
export const STANDBY_CLUSTER: Api.Overview = {
  ...CLUSTER,
  members: CLUSTER.members.map((one) => (one.name === "db1" ? { ...one, role: "standby_leader" } : one)),
  proxies: CLUSTER.proxies.map((one) => ({ ...one, haproxy: one.haproxy && { ...one.haproxy, routes: false } })),
};

/** The responses to GET requests, by path. */
export const DOCUMENTS: Record<string, object> = {
  "/ui/overview": CLUSTER,
  "/events": EVENTS,
  "/config": CONFIG,
  "/v1/clusters": { clusters: [clusterInfo("main", 5432, "running"), clusterInfo("billing", 20_000, "degraded")] },
  "/v1/config/history": HISTORY,
  "/v1/config/schema": { settings: SETTINGS },
  "/v1/databases": { databases: [SHOP] },
  "/v1/health": HEALTH,
  "/v1/health/details": HEALTH,
  "/v1/imports": { imports: [] },
  "/v1/logs": LOG,
  "/v1/maintenance": { members: [{ member: "db1", replaced_files: [], updating: false }] },
  "/v1/metrics/history": METRICS,
  "/v1/operations": { operations: [] },
  "/v1/queries/heaviest": HEAVIEST,
  "/v1/queries/running": RUNNING,
  "/v1/region": { role: "none", name: "", other: "", other_writable: false, streaming: false },
  "/v1/topology": TOPOLOGY,
  "/v1/topology/plans": { monthly_cost: costOf(3), plans: [SHRINK] },
};
