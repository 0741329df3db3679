// Describes the documents of /v1/topology.
import type { Config, Operation } from "./types";

export type Cost = { currency: string; total: number; items: { name: string; quantity: number; amount: number }[] };
export type TopologyRequest = {
  change: string;
  pool_mode?: string;
  default_pool_size?: number;
  max_client_connections?: number;
  count?: number;
  replication_mode?: string;
  load_balancing?: string;
  failover_seconds?: number;
  maximum_lag_on_failover?: number;
  auto_failback?: boolean;
  preferred_node?: string;
  to_stage?: number;
  keep?: string;
  grace_seconds?: number;
};
export type TopologyPlan = {
  request: TopologyRequest;
  title: string;
  recommended_for?: string;
  from_stage: number;
  to_stage: number;
  adds: string[];
  removes: string[];
  settings: string[];
  memory_bytes: number;
  disk_bytes: number;
  write_interruption: string;
  estimated_seconds: number;
  cost?: Cost;
  cost_difference?: number;
  warnings: string[];
  steps: string[];
};
export type TopologyPlans = { monthly_cost?: Cost; plans: TopologyPlan[] };
export type JoinCommand = { node: string; command: string; expires_at: string };
export type Topology = {
  stage: number;
  endpoint?: string;
  pooling: { enabled: boolean; type: string; endpoint?: string; remove_at?: string };
  routing: {
    enabled: boolean;
    type: string;
    replicas: number;
    nodes: string[];
    load_balancing: string;
    rw_endpoint?: string;
    ro_endpoint?: string;
    stats_endpoint?: string;
  };
  replicas: { count: number; lag_bytes: number[] };
  ha: {
    enabled: boolean;
    etcd_nodes: number;
    patroni_nodes: number;
    current_leader?: string;
    automatic_failover: boolean;
    preferred_node?: string;
  };
  provisioner: boolean;
  operation?: Operation;
  awaited_node?: string;
  checkpoint?: {
    stage: number;
    timestamp: string;
    snapshot_id?: string;
    services_created: object[];
    config_changes: Config[];
    health_check_endpoint: string;
    rollback_available_until: string;
  };
};
