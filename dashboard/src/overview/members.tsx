// Shows the members in the database layer of the diagram, each with a menu of actions.

import { MEMBER_ACTIONS, whyNot } from "../actions/cluster";
import { ActionForm } from "../actions/form";
import type { Member } from "../api/types";
import { useDashboard, useReadOnlyRegion } from "../shell/context";
import { Allowed } from "../shell/roles";
import { link } from "../shell/route";
import { bytes, sentence } from "../ui/format";
import { Menu, MenuItem, MenuLink } from "../ui/menu";
import { Mark } from "../ui/parts";

type Choice = keyof typeof MEMBER_ACTIONS;

const ROLES: Record<string, string> = { leader: "primary", replica: "standby", sync_standby: "sync standby" };

export const isFenced = ({ guard, watchdog }: Member) => /armed|ready/.test(`${guard} ${watchdog}`);

function MemberAction({ what, name }: { what: Choice; name: string }) {
  const { cluster, events } = useDashboard();
  const member = cluster.members.find((one) => one.name === name);
  const readOnly = useReadOnlyRegion();
  if (!member) return <p>{name} is no longer a member of the cluster.</p>;
  const action = MEMBER_ACTIONS[what](cluster, member, events);
  const stopsLeader = what === "Make leader" || (what === "Restart" && name === cluster.leader);
  const interruption =
    readOnly && stopsLeader
      ? `Connections to ${cluster.leader} are closed. This region stays read-only, and writes in ${readOnly.other} are not affected.`
      : action.interruption;
  return <ActionForm action={{ ...action, interruption }} />;
}

function MemberMenu({ name, leads }: { name: string; leads: boolean }) {
  const { open } = useDashboard();
  const item = (what: Choice) => (
    <MenuItem
      destructive={what === "Reinitialize"}
      onSelect={() => open(`${what}: ${name}`, <MemberAction what={what} name={name} />)}
    >
      {what}…
    </MenuItem>
  );
  return (
    <Allowed to="operator">
      <Menu label={`Actions: ${name}`}>
        <MenuLink href={link("queries", "", { member: name })}>Show queries</MenuLink>
        <MenuLink href={link("queries", "logs", { member: name })}>Show logs</MenuLink>
        {!leads && item("Make leader")}
        {item("Reload")}
        {item("Restart")}
        <Allowed to="admin">{!leads && item("Reinitialize")}</Allowed>
      </Menu>
    </Allowed>
  );
}

function eligibility(member: Member, leads: boolean): string | undefined {
  const waiting = member.waiting && sentence(member.waiting);
  if (leads) return member.trouble ? `Problem: ${member.trouble}.` : waiting;
  if (member.candidate) return `${waiting ?? ""} Eligible for promotion.`.trim();
  // A member that restarts for a switchover is briefly not eligible, which is not a problem.
  return waiting && member.state !== "running" ? waiting : `Not eligible for promotion: ${whyNot(member)}.`;
}

export function MemberNode({ member }: { member: Member }) {
  const { cluster } = useDashboard();
  const { name, role, state, host, port, upstream, trouble, waiting } = member;
  const leads = name === cluster.leader;
  const streams = !leads && upstream && !trouble && !waiting;
  const pending = Object.entries(member.pending_restart_reason ?? {}).map(
    ([parameter, change]) => `${parameter} ${change.old_value} → ${change.new_value}`,
  );
  const remark = eligibility(member, leads);
  return (
    <li
      class={`node member ${leads ? "leads" : ""} ${trouble ? "troubled" : ""}`}
      aria-label={name}
      data-node={`db ${name}`}
    >
      <div class="row title">
        <h4>
          {name} {role !== "absent" && <span class="tag">{ROLES[role] ?? role.replace("_", " ")}</span>}
        </h4>
        {role !== "absent" && <MemberMenu name={name} leads={leads} />}
      </div>
      <p>
        <Mark health={trouble ? "critical" : waiting ? "busy" : "good"} /> {state}
        {streams && ` from ${upstream}, lag ${bytes(member.lag_bytes ?? 0)}`}
      </p>
      <p class="quiet">
        {host && `${host}:${port}`}
        {member.site && ` in the site ${member.site}`}
      </p>
      {remark && <p class="quiet">{remark}</p>}
      {member.pending_restart && (
        <p>
          <Mark health="warning" /> A restart is pending. {pending.join(", ")}
        </p>
      )}
      {member.guard && !trouble && !isFenced(member) && (
        <p>
          <Mark health="warning" /> Neither the guard nor a watchdog is ready.
        </p>
      )}
    </li>
  );
}
