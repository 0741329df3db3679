// What an operator can do: when it is possible, what it costs, and the same as a command.
import { type ClusterEvent, type Config, type Member, type Overview, onMember, type Request } from "./api";

export interface Action {
  verb: string;
  conditions: [holds: boolean, text: string][];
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

const etcdAnswers = (cluster: Overview): [boolean, string] => [!cluster.tamada.store_failure, "etcd answers"];
const answers = (member: Member): [boolean, string] => [
  member.role !== "absent" && member.state !== "no answer",
  `the agent of ${member.name} answers`,
];

function switchover(cluster: Overview, member: Member, events: ClusterEvent[]): Action {
  const leader = cluster.leader ?? "";
  const last = events.findLast((event) => event.kind === "switchover" && total(event) > 0);
  return {
    verb: "Switch over",
    conditions: [
      etcdAnswers(cluster),
      [
        cluster.members.some(({ name, trouble }) => name === leader && name !== member.name && !trouble),
        "another member leads, and is well",
      ],
      [member.candidate, `${member.name} could take over${member.candidate ? "" : `: ${whyNot(member)}`}`],
    ],
    interruption: `Sessions on the leader end. Nobody can write while it stops, and ${last ? `for ${total(last)} ms after that, as last time` : "until the promotion is done"}.`,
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
        ? "It leads: nobody can write until PostgreSQL is back."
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
    conditions: [answers(member), [Boolean(cluster.leader) && cluster.leader !== member.name, "another member leads"]],
    interruption: "Its data are replaced by a new copy. Until then it serves no reads and cannot take over.",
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
      [Boolean(cluster.leader), "a member leads; a primary without an agent would not be fenced"],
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
      [isValid, "the text is a JSON object"],
      [settings.length > 0, "something differs"],
    ],
    interruption: "None. A parameter that needs a restart waits for one, and is marked on each member.",
    command: ["edit-config", "--force", ...settings.flatMap((setting) => ["-s", setting])],
    request: patchOf(patch),
  };
}
