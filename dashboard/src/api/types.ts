// Names the types of the agent's responses.
// dashboard/build generates this file from the agent's OpenAPI document.
import type { components } from "../../target/openapi";

type Schemas = components["schemas"];

export type Member = Schemas["ClusterOverview.MemberOverview"];
/** The overview extends /cluster. TypeScript would use the narrower members of /cluster in array methods. */
export type Overview = Omit<Schemas["ClusterOverview"], "members"> & { members: Member[] };
export type ClusterDocument = Schemas["ClusterDocument"];
export type Pooler = Schemas["ClusterOverview.PoolerOverview"];
export type Health = Overview["health"];
export type ClusterEvent = Schemas["ClusterEvent"];
export type Inspection = Schemas["CommandSchemas.InspectionReport"];
export type BackupOverview = Schemas["BackupOverview"];
export type Backup = Schemas["BackupDocument"];
export type Database = Schemas["DatabaseSummary"];
export type DatabaseDetails = Schemas["DatabaseDetails"];
export type Import = Schemas["ImportStatus"];
export type ImportList = Schemas["ImportStatus.ImportList"];
export type HealthReport = Schemas["HealthReport"];
export type HealthFinding = HealthReport["findings"][number];
export type SiteReport = Schemas["SiteReport"];
/** `unknown` says why the other fields are out of date. */
export type Region = Schemas["RegionStatus"] & { unknown?: string };
export type Maintenance = Schemas["MaintenanceStatus"];
export type Operation = Schemas["OperationDocument"];
export type ClusterInfo = Schemas["ClusterInfo"];
export type MetricHistory = Schemas["MetricHistory"];
export type RunningQueries = Schemas["RunningQueries"];
export type HeaviestQueries = Schemas["HeaviestQueries"];
export type LogExcerpt = Schemas["LogExcerpt"];
export type ConfigPreview = Schemas["ConfigPreview"];
export type ConfigChangeList = Schemas["ConfigChangeList"];
export type MetricSample = MetricHistory["samples"][number];
export type SettingSchema = Schemas["ConfigSchema"]["settings"][number];
export type Topology = Schemas["TopologyDocument"];
export type TopologyRequest = Schemas["TopologyRequest"];
export type TopologyPlan = Schemas["TopologyPlan"];
export type TopologyPlans = Schemas["TopologyService.PossibleChanges"];
export type JoinCommand = Schemas["JoinTokens.JoinInvitation"];
export type Cost = Schemas["MonthlyCost"];
export type Token = Schemas["TokenDocument"];
export type AuditEntry = Schemas["AuditEntry"];
export type Connection = Schemas["ConnectionDocument"];

/** The dynamic configuration is free-form JSON. */
export type Json = string | number | boolean | null | Json[] | Config;
export interface Config {
  [key: string]: Json;
}
