// Reads the results of the health checks, and reports their problems on the Overview tab.
import { useDocument, withQuery } from "../api/documents";
import type { Health, HealthFinding, HealthReport, Maintenance, SiteReport } from "../api/types";
import { useDashboard } from "../shell/context";
import { link } from "../shell/route";
import { Notice } from "../ui/parts";

const POLL_MS = 10_000;

export const TONES: Record<HealthFinding["grade"], Health> = { OK: "good", WARN: "warning", FAIL: "critical" };

/** Names and commands need a login. An API without a password refuses them to everybody. */
export function useHealthReport(member: string, withNames: boolean) {
  const { login, version } = useDashboard();
  const options = { everyMs: POLL_MS, version };
  const path = withNames && login ? withQuery("/v1/health/details", { member }) : undefined;
  const details = useDocument<HealthReport>(path, { ...options, login });
  const isPublic = !path || details.status === 403;
  const summary = useDocument<HealthReport>(isPublic ? withQuery("/v1/health", { member }) : undefined, options);
  return { ...(isPublic ? summary : details), isPublic };
}

export function useMaintenance() {
  return useDocument<Maintenance>("/v1/maintenance", { everyMs: POLL_MS, version: useDashboard().version });
}

export function useSites() {
  return useDocument<SiteReport>("/v1/sites", { everyMs: POLL_MS, version: useDashboard().version });
}

function MemberNotice({ member, needsRestart }: { member: string; needsRestart: boolean }) {
  const { value, error } = useHealthReport(member, false);
  const problems = (error ? [] : (value?.findings ?? [])).filter(({ grade }) => grade !== "OK");
  const subjects = new Set([...problems.map(({ check }) => check), ...(needsRestart ? ["replaced binaries"] : [])]);
  if (subjects.size === 0) return null;
  return (
    <Notice health={problems.some(({ grade }) => grade === "FAIL") ? "critical" : "warning"}>
      <strong>{member}</strong> needs attention: {[...subjects].join(", ")}.{" "}
      <a href={link("health")}>Show the remedies</a>
    </Notice>
  );
}

export function HealthNotices() {
  const servers = useMaintenance().value?.members ?? [];
  // A request for a failed member would occupy one of the browser's six connections.
  const members = useDashboard().cluster.members.filter(({ trouble }) => !trouble);
  return (
    <>
      {members.map(({ name }) => (
        <MemberNotice
          key={name}
          member={name}
          needsRestart={servers.some(({ member, replaced_files }) => member === name && replaced_files.length > 0)}
        />
      ))}
    </>
  );
}
