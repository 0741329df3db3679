// Defines the actions on the cluster and its members.
import { onMember, type Request, startOperation } from "../api/requests";
import type { ClusterEvent, Config, Member, Operation, Overview } from "../api/types";
import type { Action, Condition } from "./action";

export function whyNot(member: Member): string {
  return member.trouble ?? member.why_not ?? "its tags forbid a promotion";
}

export function total(event: ClusterEvent): number {
  return Object.values(event.phases).reduce((sum, ms) => sum + ms, 0);
}

export const etcdAnswers = (cluster: Overview): Condition => [
  !cluster.tamada.store_failure,
  "etcd is reachable.",
  "etcd is unreachable.",
];
const answers = (member: Member): Condition => [
  member.role !== "absent" && member.state !== "no answer",
  `The agent of ${member.name} is responding.`,
  `The agent of ${member.name} is not responding.`,
];
export const leaderIsStable = (cluster: Overview): Condition => [
  !cluster.leader_change,
  "No failover or switchover is in progress.",
  `A ${cluster.leader_change?.kind} is in progress. Wait until it has finished.`,
];
const anotherLeads = (cluster: Overview, member: Member): Condition => [
  cluster.members.some(({ name, trouble }) => name === cluster.leader && name !== member.name && !trouble),
  "Another member is the leader and is healthy.",
  "No other member is a healthy leader.",
];

/** Describes what happens to clients when the primary is stopped as planned. */
function primarySessions(cluster: Overview): string {
  return cluster.poolers
    ? "Clients of the poolers stay connected, and their new transactions wait. Direct connections to the primary are closed."
    : "Connections to the primary are closed.";
}

function switchover(cluster: Overview, member: Member, events: ClusterEvent[]): Action {
  const leader = cluster.leader ?? "";
  const last = events.findLast((event) => event.kind === "switchover" && total(event) > 0);
  return {
    verb: "Switch over",
    conditions: [
      etcdAnswers(cluster),
      leaderIsStable(cluster),
      anotherLeads(cluster, member),
      [
        member.candidate,
        `${member.name} is eligible for promotion.`,
        `${member.name} is not eligible for promotion: ${whyNot(member)}.`,
      ],
    ],
    interruption: `${primarySessions(cluster)} Writes pause until the new primary is promoted.${last ? ` In the last switchover, this took ${total(last)} ms after the old primary had stopped.` : ""}`,
    command: ["switchover", "--leader", leader, "--candidate", member.name, "--yes"],
    request: { method: "POST", path: "/switchover", body: { leader, candidate: member.name } },
  };
}

function restart(cluster: Overview, member: Member): Action {
  return {
    verb: "Restart",
    conditions: [answers(member)],
    interruption:
      member.name === cluster.leader
        ? `${primarySessions(cluster)} Writes pause until PostgreSQL is running again.`
        : `Connections to ${member.name} are closed.${member.role === "replica" ? " Writes are not affected." : " Commits may wait for another standby."}`,
    command: ["restart", "--member", member.name, "--yes"],
    request: onMember(member.name, "/restart"),
  };
}

function reload(_cluster: Overview, member: Member): Action {
  return {
    verb: "Reload",
    conditions: [answers(member)],
    interruption: "None. The agent and PostgreSQL reload their configuration files.",
    command: ["config", "reload", "--member", member.name, "--yes"],
    request: onMember(member.name, "/reload"),
  };
}

function reinit(cluster: Overview, member: Member): Action {
  return {
    verb: "Reinitialize",
    conditions: [answers(member), leaderIsStable(cluster), anotherLeads(cluster, member)],
    interruption: `All data on ${member.name} is deleted and copied again. Until the copy is complete, ${member.name} serves no reads and cannot be promoted.`,
    command: ["node", "reinit", "--member", member.name, "--yes"],
    request: onMember(member.name, "/reinitialize"),
    destructive: true,
    confirmation: ["the cluster's name", cluster.scope],
  };
}

export const MEMBER_ACTIONS = { "Make leader": switchover, Restart: restart, Reload: reload, Reinitialize: reinit };

const patchOf = (body: Config): Request => ({ method: "PATCH", path: "/config", body });

export function pause(cluster: Overview, minutes: number, reason: string): Action {
  const until = new Date(Date.parse(cluster.time) + minutes * 60_000).toISOString().replace(/\.\d+Z/, "+00:00");
  return {
    verb: "Pause",
    conditions: [etcdAnswers(cluster)],
    interruption: "None. Automatic failover is disabled until the pause ends.",
    command: ["cluster", "pause", "--for", `${minutes}min`, ...(reason ? ["--reason", reason] : [])],
    outcome: "Done.",
    request: patchOf({ pause: true, tamada: { pause_until: until, pause_reason: reason || null } }),
  };
}

export function resume(cluster: Overview): Action {
  return {
    verb: "Resume",
    conditions: [
      etcdAnswers(cluster),
      [
        Boolean(cluster.leader),
        "A member is the leader.",
        "No member is the leader, so a primary without an agent would not be fenced.",
      ],
    ],
    interruption: "None.",
    command: ["cluster", "resume"],
    outcome: "Done.",
    request: patchOf({ pause: null, tamada: { pause_until: null, pause_reason: null } }),
  };
}

export function configure(cluster: Overview, patch: Config, settings: string[], conditions: Condition[] = []): Action {
  return {
    verb: "Apply",
    conditions: [
      etcdAnswers(cluster),
      ...conditions,
      [settings.length > 0, "At least one setting has changed.", "No setting has changed."],
    ],
    interruption: "None. No member is restarted automatically.",
    command: ["config", "edit", "--yes", ...settings.flatMap((setting) => ["-s", setting])],
    outcome: "Done.",
    request: patchOf(patch),
  };
}

export function rollingRestart(cluster: Overview, pending: boolean): Action {
  return {
    verb: "Restart",
    conditions: [etcdAnswers(cluster), leaderIsStable(cluster)],
    interruption: `The members are restarted one at a time. If a standby can take over, the leader switches over first. ${primarySessions(cluster)}`,
    command: ["restart", "--rolling", ...(pending ? ["--pending"] : [])],
    request: startOperation("rolling-restart", { pending }),
  };
}

export function cancel({ id, cancellable }: Operation): Action {
  return {
    verb: "Cancel the operation",
    conditions: [[cancellable, "The operation can be cancelled.", "The operation can no longer be cancelled."]],
    interruption: "The current step is stopped, and the steps that can be undone are undone in reverse order.",
    command: ["operation", "cancel", id],
    destructive: true,
    request: { method: "POST", path: `/v1/operations/${encodeURIComponent(id)}/cancel`, body: {} },
  };
}
