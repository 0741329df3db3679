// Defines the actions of an operator, each with its preconditions, its impact and the equivalent command.
import { type ClusterEvent, type Config, type Member, type Overview, onMember, type Request } from "./api";

export type Condition = [holds: boolean, ifMet: string, ifNotMet: string];

export interface Action {
  verb: string;
  conditions: Condition[];
  interruption: string;
  command: string[];
  request: Request;
  /** The text that the operator must type to confirm an action that deletes data. */
  confirmation?: string;
}

export function shellWord(word: string): string {
  return /^[\w.,:=/-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

export function shellLine(words: string[]): string {
  return ["tamada", ...words].map(shellWord).join(" ");
}

export function whyNot(member: Member): string {
  return member.trouble ?? member.why_not ?? "its tags forbid a promotion";
}

export function total(event: ClusterEvent): number {
  return Object.values(event.phases).reduce((sum, ms) => sum + ms, 0);
}

const etcdAnswers = (cluster: Overview): Condition => [
  !cluster.tamada.store_failure,
  "etcd is reachable.",
  "etcd is unreachable.",
];
const answers = (member: Member): Condition => [
  member.role !== "absent" && member.state !== "no answer",
  `The agent of ${member.name} is responding.`,
  `The agent of ${member.name} is not responding.`,
];
const leaderIsStable = (cluster: Overview): Condition => [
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
    command: ["switchover", "--leader", leader, "--candidate", member.name, "--force"],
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
    command: ["restart", "--member", member.name, "--force"],
    request: onMember(member.name, "/restart"),
  };
}

function reload(_cluster: Overview, member: Member): Action {
  return {
    verb: "Reload",
    conditions: [answers(member)],
    interruption: "None. The agent and PostgreSQL reload their configuration files.",
    command: ["reload", "--member", member.name, "--force"],
    request: onMember(member.name, "/reload"),
  };
}

function reinit(cluster: Overview, member: Member): Action {
  return {
    verb: "Reinitialize",
    conditions: [answers(member), leaderIsStable(cluster), anotherLeads(cluster, member)],
    interruption: `All data on ${member.name} is deleted and copied again. Until the copy is complete, ${member.name} serves no reads and cannot be promoted.`,
    command: ["reinit", "--member", member.name, "--force"],
    request: onMember(member.name, "/reinitialize"),
    confirmation: cluster.scope,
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
    command: ["pause", "--for", `${minutes}min`, ...(reason ? ["--reason", reason] : [])],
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
    command: ["resume"],
    request: patchOf({ pause: null, tamada: { pause_until: null, pause_reason: null } }),
  };
}

export function configure(cluster: Overview, patch: Config, settings: string[], isValid: boolean): Action {
  return {
    verb: "Apply",
    conditions: [
      etcdAnswers(cluster),
      [isValid, "The text is a JSON object.", "The text is not a JSON object."],
      [settings.length > 0, "At least one setting has changed.", "No setting has changed."],
    ],
    interruption: "None. If a parameter requires a restart, each member shows a pending restart until you restart it.",
    command: ["edit-config", "--force", ...settings.flatMap((setting) => ["-s", setting])],
    request: patchOf(patch),
  };
}
