// What an operator can do: when it is possible, what it costs, and the same as a command.
import { type ClusterEvent, type Config, type Member, type Overview, onMember, type Request } from "./api";

export type Condition = [holds: boolean, ifMet: string, ifNotMet: string];

export interface Action {
  verb: string;
  conditions: Condition[];
  interruption: string;
  command: string[];
  request: Request;
  /** What has to be typed first, where data are thrown away. */
  confirmation?: string;
}

export function shellLine(words: string[]): string {
  return ["tamada", ...words]
    .map((word) => (/^[\w.,:=/-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(" ");
}

export function whyNot(member: Member): string {
  return member.trouble ?? member.why_not ?? "its tags forbid it";
}

export function total(event: ClusterEvent): number {
  return Object.values(event.phases).reduce((sum, ms) => sum + ms, 0);
}

const etcdAnswers = (cluster: Overview): Condition => [
  !cluster.tamada.store_failure,
  "etcd answers.",
  "etcd does not answer.",
];
const answers = (member: Member): Condition => [
  member.role !== "absent" && member.state !== "no answer",
  `The agent of ${member.name} answers.`,
  `The agent of ${member.name} does not answer.`,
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

/** What happens to clients when the primary is stopped as planned. */
function primarySessions(cluster: Overview): string {
  return cluster.poolers
    ? "Clients of the poolers stay connected, and their new transactions wait. Direct sessions on the leader end."
    : "Sessions on the leader end.";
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
      [member.candidate, `${member.name} could take over.`, `${member.name} could not take over: ${whyNot(member)}.`],
    ],
    interruption: `${primarySessions(cluster)} Writes pause while the leader stops, and ${last ? `for ${total(last)} ms after that, as last time` : "until the promotion is done"}.`,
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
        : `Its sessions end.${member.role === "replica" ? " Writes go on." : " Commits may wait for another standby."}`,
    command: ["restart", cluster.scope, member.name, "--force"],
    request: onMember(member.name, "/restart"),
  };
}

function reload(cluster: Overview, member: Member): Action {
  return {
    verb: "Reload",
    conditions: [answers(member)],
    interruption: "None. Agent and server read their files again.",
    command: ["reload", cluster.scope, member.name, "--force"],
    request: onMember(member.name, "/reload"),
  };
}

function reinit(cluster: Overview, member: Member): Action {
  return {
    verb: "Reinitialize",
    conditions: [answers(member), leaderIsStable(cluster), anotherLeads(cluster, member)],
    interruption: `All data on ${member.name} is deleted and copied again. Until the copy is complete, ${member.name} serves no reads and cannot take over.`,
    command: ["reinit", cluster.scope, member.name, "--force"],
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
    interruption: "None. Until the pause ends, nobody takes over from a primary that fails.",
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
    interruption: "None. A parameter that needs a restart waits for one, and is marked on each member.",
    command: ["edit-config", "--force", ...settings.flatMap((setting) => ["-s", setting])],
    request: patchOf(patch),
  };
}
