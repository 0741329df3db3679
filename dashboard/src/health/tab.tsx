// Shows the Health tab: the sites, the checks of each member, and the servers that run replaced binaries.
import { shellLine } from "../actions/action";
import type { HealthFinding } from "../api/types";
import { useDashboard } from "../shell/context";
import { Command } from "../ui/copy";
import { sentence } from "../ui/format";
import { Card, Mark, Page, Pending, Time } from "../ui/parts";
import { TONES, useHealthReport, useMaintenance, useSites } from "./reports";

const ORDER = ["FAIL", "WARN", "OK"];

function Findings({ findings }: { findings: HealthFinding[] }) {
  return (
    <ul class="list findings">
      {[...findings]
        .sort((one, other) => ORDER.indexOf(one.grade) - ORDER.indexOf(other.grade))
        .map(({ check, grade, summary, detail, remedy, command }, index) => (
          <li key={index}>
            <p>
              <Mark health={TONES[grade]} /> <strong>{check}</strong>
            </p>
            <div>
              <p>{summary}</p>
              {detail && <p class="quiet">{detail}</p>}
              {remedy && <p>{sentence(remedy)}</p>}
              {command && <Command line={command} />}
            </div>
          </li>
        ))}
    </ul>
  );
}

function MemberChecks({ member }: { member: string }) {
  const { value, error, status, isPublic } = useHealthReport(member, true);
  const checked = value?.checked_at && (
    <small>
      Checked at <Time at={value.checked_at} />
    </small>
  );
  return (
    <Card title={member} actions={checked}>
      {status === 501 ? <p class="empty">{error}</p> : (error || !value) && <Pending error={error} />}
      {value && !value.checked_at && (
        <p class="quiet">PostgreSQL has not been checked since it last started or stopped.</p>
      )}
      {value && <Findings findings={value.findings} />}
      {isPublic && value?.findings.some(({ grade }) => grade !== "OK") && (
        <p class="quiet">Log in with a password or a token to see names and commands.</p>
      )}
    </Card>
  );
}

function PackageUpdates() {
  const { value, error } = useMaintenance();
  const findings = value?.members.map(({ member, replaced_files, collation_change, problem }): HealthFinding => {
    if (problem) return { check: member, grade: "WARN", summary: `cannot be checked, because ${problem}` };
    if (replaced_files.length === 0) return { check: member, grade: "OK", summary: "runs no replaced binaries" };
    return {
      check: member,
      grade: "WARN",
      summary: "still runs binaries that a package update has replaced",
      detail: replaced_files.join(", "),
      remedy: collation_change
        ? `a restart may change the order of text, because ${collation_change}. Update all nodes, restart them, and then rebuild the indexes`
        : "restart the server",
      command: shellLine(["restart", "--rolling", ...(collation_change ? [] : ["--member", member])]),
    };
  });
  return (
    <Card title="Package updates">
      {(error || !value) && <Pending error={error} />}
      {findings && <Findings findings={findings} />}
      {value?.window ? (
        <p class="quiet">
          The {value.window.open ? "present" : "next"} maintenance window is from <Time at={value.window.start} /> to{" "}
          <Time at={value.window.end} />.
        </p>
      ) : (
        value && <p class="quiet">No maintenance window is configured.</p>
      )}
      {value?.last_run && (
        <p class="quiet">
          Restart in the window of <Time at={value.last_run.window} />: {value.last_run.state}. {value.last_run.message}
        </p>
      )}
    </Card>
  );
}

function Sites() {
  const { value, error } = useSites();
  const findings = value && [
    ...value.sites.map(
      ({ name, nodes, summary, remedy }): HealthFinding => ({
        check: name,
        grade: remedy ? "WARN" : "OK",
        summary,
        detail: nodes.join(", "),
        remedy,
      }),
    ),
    ...value.warnings.map((warning): HealthFinding => ({ check: "layout", grade: "WARN", ...warning })),
  ];
  return (
    <Card title="Sites">
      {(error || !value) && <Pending error={error} />}
      {findings && <Findings findings={findings} />}
    </Card>
  );
}

export function HealthTab() {
  const { members, witnesses = [], leader } = useDashboard().cluster;
  const names = [...members, ...witnesses]
    .map(({ name }) => name)
    .sort((one, other) => Number(other === leader) - Number(one === leader));
  return (
    <Page title="Health">
      {[...members, ...witnesses].some(({ site }) => site) && <Sites />}
      {names.map((name) => (
        <MemberChecks key={name} member={name} />
      ))}
      <PackageUpdates />
    </Page>
  );
}
