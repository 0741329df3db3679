// Shows the members as a tree of the replication topology.
import { type MEMBER_ACTIONS, whyNot } from "./actions";
import type { Member, Overview } from "./api";
import { bytes, Mark } from "./parts";

export type MemberChoice = keyof typeof MEMBER_ACTIONS | "Logs and queries";

interface Props {
  cluster: Overview;
  onChoice: (what: MemberChoice, member: string) => void;
}

/** The list is flat, so that a row keeps its focus when roles change. */
function inOrder(cluster: Overview): Map<Member, number> {
  const depths = new Map<Member, number>();
  function visit(member: Member, depth: number) {
    if (depths.has(member)) return;
    depths.set(member, depth);
    for (const next of cluster.members) if (next.upstream === member.name) visit(next, depth + 1);
  }
  for (const member of [...cluster.members.filter(({ name }) => name === cluster.leader), ...cluster.members])
    visit(member, 0);
  return depths;
}

export function Members({ cluster, onChoice }: Props) {
  return (
    <ul class="members">
      {[...inOrder(cluster)].map(([member, depth]) => (
        <li key={member.name} aria-label={member.name} style={{ "--depth": Math.max(0, depth - 1) }}>
          {depth > 0 && (
            <div class={member.trouble ? "edge broken" : member.waiting ? "edge waiting" : "edge"}>
              {member.trouble ? "not streaming" : member.waiting ? "waiting" : `lag ${bytes(member.lag_bytes ?? 0)}`}
              <small>from {member.upstream}</small>
            </div>
          )}
          <Row cluster={cluster} member={member} onChoice={onChoice} />
        </li>
      ))}
    </ul>
  );
}

function Eligibility({ cluster, member }: { cluster: Overview; member: Member }) {
  const waiting = member.waiting && `${member.waiting.replace(/^it/, "It")}.`;
  if (member.name === cluster.leader) return <p>{member.trouble ? `Problem: ${member.trouble}.` : waiting}</p>;
  if (member.candidate) return <p>{waiting} Eligible for promotion.</p>;
  // A member that restarts for a switchover is briefly not eligible, which is not a problem.
  return <p>{waiting && member.state !== "running" ? waiting : `Not eligible for promotion: ${whyNot(member)}.`}</p>;
}

function Row({ cluster, member, onChoice }: Props & { member: Member }) {
  const leads = member.name === cluster.leader;
  const choices: MemberChoice[] = leads
    ? ["Restart", "Reload", "Logs and queries"]
    : ["Make leader", "Restart", "Reload", "Logs and queries", "Reinitialize"];
  const facts = [
    member.state,
    member.host && `${member.host}:${member.port}`,
    member.timeline && `timeline ${member.timeline}`,
    member.doing,
  ];
  const pending = Object.entries(member.pending_restart_reason ?? {}).map(
    ([name, change]) => `${name} ${change.old_value} → ${change.new_value}`,
  );
  return (
    <div class={leads ? "member row leads" : "member row"}>
      <div>
        <h3>
          <Mark health={member.trouble ? "critical" : member.waiting ? "info" : "good"} /> {member.name}{" "}
          <span class="tag">{member.role.replace("_", " ")}</span>
        </h3>
        <p class="quiet">{facts.filter(Boolean).join(" · ")}</p>
        <Eligibility cluster={cluster} member={member} />
        {member.pending_restart && (
          <p>
            <Mark health="warning" /> A restart is pending. {pending.join(", ")}
          </p>
        )}
      </div>
      {member.role !== "absent" && (
        <div class="buttons">
          {choices.map((what) => (
            <button
              key={what}
              type="button"
              class={what === "Reinitialize" ? "danger" : undefined}
              aria-label={`${what}: ${member.name}`}
              onClick={() => onChoice(what, member.name)}
            >
              {what === "Reinitialize" ? "Reinitialize…" : what}
            </button>
          ))}
        </div>
      )}
    </div>
  );
}
