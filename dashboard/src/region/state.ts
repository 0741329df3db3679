// Reads and judges the link between this region and the other one.
import { useDocument } from "../api/documents";
import type { Health, Region } from "../api/types";

const POLL_MS = 3000;

export const REGION_ROLES: Record<string, string> = {
  primary: "primary",
  standby: "standby",
  stepping_down: "stepping down",
  superseded: "superseded",
};

/** Returns nothing if the cluster has no other region, or if the agent runs an earlier release. */
export function useRegion(version: string): Region | undefined {
  const { value, error, status } = useDocument<Region>("/v1/region", { everyMs: POLL_MS, version });
  if (!value || status === 404 || !Object.hasOwn(REGION_ROLES, value.role)) return undefined;
  return error ? { ...value, unknown: error } : value;
}

export interface RegionSummary {
  health: Health;
  sentence: string;
  /** The text that introduces the command. */
  advice: string;
  command: string;
}

/** The grades and the commands follow those of tamada doctor, but a read-only region is not an outage. */
export function summarizeRegion(region: Region): RegionSummary {
  const { role, name, other, other_role, problem, streaming, unknown } = region;
  const isPrimary = role === "primary";
  const warning = (sentence: string, advice: string, words: string): RegionSummary => ({
    health: "warning",
    sentence,
    advice,
    command: `tamada ${words}`,
  });
  if (unknown)
    return warning(
      `The state of the link between the regions ${name} and ${other} is unknown.`,
      "Only the leader of this region knows it. Ask again on a node:",
      "cluster region",
    );
  if (role === "superseded")
    return warning(
      `The region ${name} is read-only, because ${other} was promoted. It may have commits that ${other} lacks.`,
      "Copy the rows that you need. Then run this on a node of this region, which discards those commits:",
      "cluster region follow",
    );
  if (role === "stepping_down")
    return warning(
      `The region ${name} has stopped accepting writes for a switch to ${other}.`,
      `To see the progress, run this on a node of ${other}:`,
      "operation list",
    );
  if (problem && isPrimary)
    return warning(
      `The region ${name} accepts writes, but cannot reach its standby region ${other}.`,
      `Check ${other} and the network. Only if that region is lost, run this here, so that no WAL is kept for it:`,
      "cluster region remove",
    );
  if (problem)
    return warning(
      `The region ${name} is read-only, and cannot reach the primary region ${other}.`,
      `Check ${other} and the network. If that region is lost, run this here to see what a promotion would lose:`,
      "cluster region promote --dry-run",
    );
  if (isPrimary && other_role === "superseded")
    return warning(
      `The region ${name} accepts writes, but ${other} does not follow it yet.`,
      `Copy the rows that only ${other} has. Then run this on a node of ${other}, which discards them:`,
      "cluster region follow",
    );
  const roles = isPrimary
    ? `The region ${name} accepts writes, and ${other} is its standby region.`
    : `The region ${name} is the read-only standby of ${other}.`;
  if (!streaming)
    return warning(`${roles} The replication has stopped.`, "To find the reason, run this in both regions:", "why");
  const standby = isPrimary ? other : name;
  return {
    health: "good",
    sentence: roles,
    advice: `To move the primary to ${standby} without losing a commit, run this on a node of ${standby}:`,
    command: "tamada cluster region switch",
  };
}
